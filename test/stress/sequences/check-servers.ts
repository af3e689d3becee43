/** Checks that the API servers belong to one cluster, and that one of them has the virtual IP. */
import { Violation } from './violation.js'

export interface ServerSample {
  readonly node: string
  /** The HTTP status of a consistent read of an acknowledged write from the node's own API server, or 0 without a response. */
  readonly status: number
  readonly holdsAddress: boolean
}

export function checkOneCluster(samples: readonly ServerSample[], write: string): void {
  const names = (wanted: number): string => samples.flatMap(({ node, status }) => (status === wanted ? node : [])).join(', ')
  const [having, lacking] = [names(200), names(404)]
  if (lacking && having) throw new Violation('two clusters', `${write} exists on ${having}, but not on ${lacking}`)
  if (lacking) throw new Violation('writes', `${write} was acknowledged, but does not exist on ${lacking}`)
}

/** A change from one cluster to another. */
export interface Switch {
  /** A write that only the first cluster has. */
  readonly write: string
  /** The API servers that used the first cluster. */
  readonly former: readonly string[]
}

/** Returns whether only the second cluster serves. A former server that is silent may still serve, so each must have responded. */
export function hasSwitched(samples: readonly ServerSample[], { former }: Switch): boolean {
  const statuses = samples.map(({ status }) => status)
  const hasLeft = (name: string): boolean => samples.some(({ node, status }) => node === name && [404, 503].includes(status))
  return statuses.includes(404) && !statuses.includes(200) && former.every(hasLeft)
}

/** A handover has two holders or none for a moment, so only a state that lasts is a violation. Use a new object after each fault. */
export class HolderCheck {
  readonly #limitMs: number
  #current: { readonly problem: string | undefined; readonly since: number } | undefined

  constructor(limitMs: number) {
    this.#limitMs = limitMs
  }

  /** Takes the samples of the nodes that clients can reach. */
  add(samples: readonly ServerSample[], at: number): void {
    const problem = holderProblem(samples)
    if (!this.#current || this.#current.problem !== problem) this.#current = { problem, since: at }
    const lastedMs = at - this.#current.since
    if (problem && lastedMs > this.#limitMs) throw new Violation('virtual IP', `${problem}, for ${Math.round(lastedMs / 1000)} s`)
  }
}

export function holderProblem(samples: readonly ServerSample[]): string | undefined {
  const holders = samples.filter(({ holdsAddress }) => holdsAddress)
  if (holders.length > 1) return `${holders.map(({ node }) => node).join(' and ')} hold the address`
  return holders.length === 0 && samples.some(({ status }) => status === 200)
    ? 'no node holds the address, although an API server responds'
    : undefined
}
