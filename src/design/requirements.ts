/** The requirements for a cluster, and their defaults. */
import { QuorateError } from '../base/errors.js'

export const survivals = ['none', 'machine', 'two-machines', 'zone'] as const
export type Survival = (typeof survivals)[number]

export const etcdChoices = ['auto', 'stacked', 'external'] as const
export type EtcdChoice = (typeof etcdChoices)[number]

export interface Requirements {
  readonly workers: number
  /** The total number of pods. Defaults to `usualPodsPerNode` for each node that runs pods. */
  readonly pods?: number
  /** The number of failure domains. Hosts that can fail together count as one. */
  readonly zones: number
  /** The failure that the API and the pods must tolerate. */
  readonly survive: Survival
  readonly etcd: EtcdChoice
  /** HOST or HOST:PORT, if it is already known. */
  readonly endpoint?: string
  /** One CIDR, or one of each family with a comma between. */
  readonly podCidr?: string
  readonly serviceCidr?: string
}

export const defaultRequirements = { workers: 3, zones: 1, survive: 'machine', etcd: 'auto' } as const satisfies Requirements

/** Zones are named by letters. */
const zonesMax = 26

export function checkZones(zones: number): void {
  if (zones < 1 || zones > zonesMax)
    throw requirementError(
      `--zones ${zones}: the number of zones must be from 1 to ${zonesMax}`,
      'Count each group of hosts that can fail together, such as a rack, room or site, as one zone.',
    )
}

/** Returns the error for a requirement that is invalid or cannot be met. */
export function requirementError(message: string, remedy: string): QuorateError {
  return new QuorateError('BadUsage', message, { remedy })
}
