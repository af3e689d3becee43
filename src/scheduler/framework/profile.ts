/** A scheduling profile: the plugins, their order and their score weights for one schedulerName. */
import { messageOf, QuorateError } from '../../base/errors.js'
import type { PodInfo } from '../cache/pod-info.js'
import type { EventKind, Hint } from './events.js'
import { always, type Filter, type Plugin, type Snapshot } from './plugin.js'
import { isStatus, type NodeStatus } from './status.js'

export interface WeightedPlugin {
  readonly plugin: Plugin
  readonly weight: number
}

export interface ProfileOptions {
  readonly schedulerName: string
  readonly preEnqueue: readonly Plugin[]
  readonly filter: readonly Plugin[]
  /** The filters for a deferred resize. Empty if the profile does not evaluate resizes. */
  readonly resizeFilter: readonly Plugin[]
  readonly score: readonly WeightedPlugin[]
  readonly reserve: readonly Plugin[]
  readonly preBind: readonly Plugin[]
  /** These plugins run before preemption. */
  readonly postFilter: readonly Plugin[]
  /** Undefined if preemption is disabled. */
  readonly preemption: PreemptionOptions | undefined
  readonly percentageOfNodesToScore?: number
}

export interface PreemptionOptions {
  readonly minCandidateNodesPercentage: number
  readonly minCandidateNodesAbsolute: number
}

/** The filters for one cycle, or the PreFilter status that rejected the pod. */
export type Prepared = { readonly filters: readonly Filter[]; readonly only: readonly OnlyNodes[] } | { readonly rejected: NodeStatus }

export interface OnlyNodes {
  readonly plugin: string
  readonly slots: ReadonlySet<number>
}

export class Profile {
  readonly hints: ReadonlyMap<string, ReadonlyMap<EventKind, Hint>>

  constructor(readonly options: ProfileOptions) {
    const all = new Map<string, ReadonlyMap<EventKind, Hint>>()
    for (const { name, events } of [...options.preEnqueue, ...options.filter, ...options.resizeFilter, ...options.reserve])
      if (events) all.set(name, withTaints(events))
    this.hints = all
  }

  get schedulerName(): string {
    return this.options.schedulerName
  }

  preEnqueue(pod: PodInfo): NodeStatus | undefined {
    // No plugin gates the resize of a running pod.
    if (pod.nodeName) return undefined
    for (const plugin of this.options.preEnqueue) {
      const status = plugin.preEnqueue?.(pod)
      if (status) return status
    }
    return undefined
  }

  prepare(pod: PodInfo, snapshot: Snapshot): Prepared {
    const filters: Filter[] = []
    const only: OnlyNodes[] = []
    for (const plugin of this.options.filter) {
      const state = plugin.preFilter?.(pod, snapshot)
      if (state === undefined || state === 'skip') continue
      if (isStatus(state)) return { rejected: state }
      if (state.only) only.push({ plugin: plugin.name, slots: state.only })
      filters.push(state)
    }
    return { filters, only }
  }

  /** Adds every plugin's weighted scores; `scratch` and `total` have at least the length of `slots`. */
  score(pod: PodInfo, slots: Int32Array, snapshot: Snapshot, buffers: { total: Float64Array; scratch: Float64Array }): void {
    const { total, scratch } = buffers
    total.fill(0, 0, slots.length)
    for (const { plugin, weight } of this.options.score) {
      if (!plugin.score?.(pod, slots, snapshot, scratch)) continue
      for (let i = 0; i < slots.length; i++) total[i] = (total[i] as number) + weight * (scratch[i] as number)
    }
  }

  /** Runs the Reserve plugins, and undoes all reservations if one fails. */
  reserve(pod: PodInfo, slot: number, snapshot: Snapshot): NodeStatus | undefined {
    const node = snapshot.nodes.names[slot] as string
    for (const [i, plugin] of this.options.reserve.entries()) {
      const status = plugin.reserve?.(pod, slot, snapshot)
      if (!status) continue
      for (const done of this.options.reserve.slice(0, i + 1).reverse()) done.unreserve?.(pod, node)
      return status
    }
    return undefined
  }

  unreserve(pod: PodInfo, node: string): void {
    for (const plugin of [...this.options.reserve].reverse()) plugin.unreserve?.(pod, node)
  }

  /** Runs the PreBind plugins. Returns undefined in the common case that none has work to do. */
  preBind(pod: PodInfo, node: string, signal: AbortSignal): Promise<void> | undefined {
    const waits = this.options.preBind.flatMap((plugin) => {
      const wait = plugin.preBind?.(pod, node, signal)
      return wait ? [wait.catch((error: unknown) => Promise.reject(preBindError(plugin.name, error)))] : []
    })
    return waits.length === 0 ? undefined : Promise.all(waits).then(() => undefined)
  }
}

function preBindError(plugin: string, error: unknown): QuorateError {
  return new QuorateError('PreBindFailed', `running PreBind plugin "${plugin}": ${messageOf(error)}`, { cause: error })
}

/** As upstream, a plugin that waits for new nodes also gets taint changes, because a new node is often tainted until it is ready. */
function withTaints(events: ReadonlyMap<EventKind, Hint>): ReadonlyMap<EventKind, Hint> {
  if (!events.has('NodeAdd') || events.has('NodeUpdateNodeTaint')) return events
  return new Map([...events, ['NodeUpdateNodeTaint', always]])
}
