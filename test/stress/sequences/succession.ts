/** Follows a restore or recovery on one host until its repair, so that the ledger always describes the cluster that must serve. */
import { poll } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { checkOneCluster, hasSwitched, type Switch } from './check-servers.js'
import type { Rewind } from './ledger.js'
import type { Observer } from './observer.js'
import type { State } from './state.js'
import { Violation } from './violation.js'

const switching = { clock: realClock(), timeoutMs: 45_000, intervalMs: 500, callsMin: 3 }

/** Returns the switch away from the cluster that serves now. Its last write must be newer than the data of the other cluster. */
export async function switchFromCurrent(observer: Observer, state: State): Promise<Switch> {
  const write = observer.ledger.witness?.name ?? ''
  const samples = await observer.sample(state, write)
  return { write, former: samples.filter(({ status }) => status === 200).map(({ node }) => node) }
}

export class Succession {
  /** The host of the new cluster. */
  readonly node: string
  readonly #observer: Observer
  #rewind: Rewind
  #pending: Switch | undefined
  /** Until this time, clients could reach only the old cluster. */
  #reachableAt: number

  /** Records the rewind. With `pending`, the old cluster has kept its quorum, and may acknowledge writes until `settle`. */
  constructor(observer: Observer, node: string, rewind: Rewind, pending: Switch | undefined) {
    this.#observer = observer
    this.node = node
    this.#pending = pending
    this.#reachableAt = rewind.command.from
    this.#rewind = pending ? { ...rewind, kind: 'takeover', command: { from: rewind.command.from, to: Infinity } } : rewind
    observer.ledger.rewinds.push(this.#rewind)
  }

  get isPending(): boolean {
    return this.#pending !== undefined
  }

  /** Call it before each step that starts with the node still isolated. */
  noteIsolation(): void {
    if (this.#pending) this.#reachableAt = performance.now()
  }

  /** Follows an `unfence`: the old cluster has all its writes again, and those of the new one are discarded. */
  revert(pending: Switch): void {
    const from = this.#reachableAt
    this.#pending = pending
    this.#correct({ kind: 'unfence', state: { from, to: from }, command: { from, to: Infinity } })
  }

  /** Waits until only the chosen cluster serves. Call it when the two clusters can reach each other. */
  async settle(state: State): Promise<void> {
    const pending = this.#pending
    if (!pending) return
    const samples = await poll(
      switching,
      () => this.#observer.sample(state, pending.write),
      (each) => hasSwitched(each, pending),
    )
    if (!hasSwitched(samples, pending)) {
      if (samples.some(({ status }) => status === 200)) checkOneCluster(samples, pending.write)
      const reads = samples.map(({ node, status }) => `${status} on ${node}`).join(', ')
      throw new Violation('convergence', `the chosen cluster did not take over. Reading ${pending.write} of the other one returns ${reads}`)
    }
    this.#pending = undefined
    this.#correct({ ...this.#rewind, command: { from: this.#rewind.command.from, to: performance.now() } })
    this.#observer.expectHandover()
  }

  #correct(rewind: Rewind): void {
    this.#observer.ledger.replace(this.#rewind, rewind)
    this.#rewind = rewind
  }
}
