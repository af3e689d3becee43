/** What a cluster is for: what is asked, and what it means when it is not said. */
import { QuorateError } from '../base/errors.js'

export const survivals = ['none', 'machine', 'two-machines', 'zone'] as const
export type Survival = (typeof survivals)[number]

export const etcdChoices = ['auto', 'stacked', 'external'] as const
export type EtcdChoice = (typeof etcdChoices)[number]

export interface Requirements {
  readonly workers: number
  /** In all. undefined: as many as upstream reckons with for so many nodes. */
  readonly pods?: number
  /** Failure domains: what fails together is one. */
  readonly zones: number
  /** What may be lost while the API and the pods go on. */
  readonly survive: Survival
  readonly etcd: EtcdChoice
  /** HOST or HOST:PORT; undefined: not known yet. */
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
    throw refusal(
      `--zones ${zones}: the number of zones must be from 1 to ${zonesMax}`,
      'Count each group of hosts that can fail together, such as a rack, room or site, as one zone.',
    )
}

/** For wishes that cannot be had: the arithmetic, and what can be had instead. */
export function refusal(message: string, remedy: string): QuorateError {
  return new QuorateError('BadUsage', message, { remedy })
}
