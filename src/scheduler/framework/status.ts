/** The reason that a node was rejected. The pod's failure message counts these reasons, whose text matches upstream. */
export interface NodeStatus {
  readonly plugin: string
  /** `unresolvable` means that preemption would not help. `error` fails the whole cycle. */
  readonly code: 'unschedulable' | 'unresolvable' | 'error'
  readonly reasons: readonly string[]
}

/** Stands for the plugin in a rejection by an extender. */
export const byExtender = 'Extender'

export function unschedulable(plugin: string, ...reasons: string[]): NodeStatus {
  return { plugin, code: 'unschedulable', reasons }
}

export function unresolvable(plugin: string, ...reasons: string[]): NodeStatus {
  return { plugin, code: 'unresolvable', reasons }
}

export function failed(plugin: string, message: string): NodeStatus {
  return { plugin, code: 'error', reasons: [message] }
}

export function isStatus(value: unknown): value is NodeStatus {
  return typeof value === 'object' && value !== null && 'reasons' in value
}
