/** Assigns hosts to zones. */
import type { Topology } from './topology.js'
import { nameRange } from './words.js'

export const roles = ['control plane', 'etcd', 'worker'] as const
export type Role = (typeof roles)[number]

/** The hosts of one role in one zone. */
export interface MachineGroup {
  readonly names: string
  readonly role: Role
  readonly zone: string
  readonly count: number
}

export const namePrefix: Readonly<Record<Role, string>> = { 'control plane': 'cp', etcd: 'etcd', worker: 'worker' }

/** Divides `count` evenly among the zones. The first zones get the remainder. */
export function spread(count: number, zones: number): number[] {
  return Array.from({ length: zones }, (_, at) => Math.floor(count / zones) + (at < count % zones ? 1 : 0))
}

export function zoneName(at: number): string {
  return `zone-${String.fromCharCode('a'.charCodeAt(0) + at)}`
}

export function placeMachines({ controlPlanes, etcd }: Topology, { workers, zones }: { workers: number; zones: number }): MachineGroup[] {
  return [
    ...placed('control plane', controlPlanes, zones),
    ...placed('etcd', etcd.kind === 'external' ? etcd.members : 0, zones),
    ...placed('worker', workers, zones),
  ]
}

function placed(role: Role, total: number, zones: number): MachineGroup[] {
  let last = 0
  return spread(total, zones).flatMap((count, at) => {
    if (count === 0) return []
    const first = last + 1
    last += count
    return [{ names: nameRange(namePrefix[role], first, last), role, zone: zoneName(at), count }]
  })
}
