/** The role of a node that does not hold the virtual IP. While the holder renews the Lease, it only reads that Lease. */
import type { Health } from './health.js'
import { type ElectionNode, steadiness } from './node.js'
import { shouldTake } from './rules.js'

/** The first checks follow each other quickly, because the start of a cluster waits for the address. */
const firstWaitMs = 100
const waitGrowth = 1.1

/** How this node's last time as the holder ended. */
export interface LastTerm {
  /** Whether another host was known to have the address. */
  readonly hasSuccessor: boolean
  /** Whether this node took the address because its holder rejected new clients, and soon lost it again. */
  readonly wasOverruled: boolean
}

export interface Takeover {
  /** The MAC address of a failed holder that still has the address. */
  readonly displaced: string | undefined
  /** Whether the reason is that the holder rejects new clients. */
  readonly isForRejection: boolean
}

export class Standby {
  readonly #node: ElectionNode
  readonly #steadyMs: (value: string) => number
  readonly #steadyRejectionMs: (value: boolean) => number
  readonly #yieldedAtMs: number
  /** When the address last moved to another host, which then needs time to show that it works. */
  #movedAtMs: number
  #occupant: string | undefined
  /** Whether `#occupant` was found during the current failure. */
  #isLooking = false
  /** Two nodes can each reject the other's certificates. They would take turns forever, so each tries once until a holder has worked. */
  #isOverruled: boolean

  constructor(node: ElectionNode, { hasSuccessor, wasOverruled }: LastTerm) {
    this.#node = node
    this.#steadyMs = steadiness(node)
    this.#steadyRejectionMs = steadiness(node)
    this.#isOverruled = wasOverruled
    this.#yieldedAtMs = hasSuccessor ? node.clock.monotonic() : Number.NEGATIVE_INFINITY
    this.#movedAtMs = this.#yieldedAtMs
  }

  /** Resolves when this node must take the address. */
  async untilNeeded(): Promise<Takeover> {
    const { clock, random, times, signal } = this.#node
    for (let waitMs = firstWaitMs; ; waitMs = Math.min(waitMs * waitGrowth, times.retryPeriodMs)) {
      const nextAtMs = clock.monotonic() + waitMs * (0.5 + random.next() / 2)
      const intended = await this.#decide()
      const takeover = intended && (await this.#confirm(intended))
      if (takeover) return takeover
      await clock.sleep(Math.max(0, nextAtMs - clock.monotonic()), signal)
    }
  }

  async #decide(): Promise<Takeover | undefined> {
    const { clock, lease, times } = this.#node
    await lease.read(times)
    if (clock.monotonic() - lease.otherAtMs < 2 * times.retryPeriodMs) {
      this.#isOverruled = false
      this.#steadyRejectionMs(false)
      this.#rest()
      return undefined
    }
    const [holder, own, acceptsMore] = await Promise.all([
      this.#node.holder.health(times),
      this.#node.own.health(times),
      this.#acceptsMore(),
    ])
    // A server that is still starting would fail the check, and that result would delay the start of a cluster.
    if (own === 'ready') this.#node.newClient.own.refresh(times)
    if (this.#hasProvedBetter(own === 'ready' && acceptsMore && !this.#isOverruled)) return { displaced: undefined, isForRejection: true }
    return (await this.#hasFailed(holder, own)) ? { displaced: this.#occupant, isForRejection: false } : undefined
  }

  /** Returns whether this node's API server accepts a new client that the holder rejects. Both see the same credentials and clock. */
  async #acceptsMore(): Promise<boolean> {
    const { newClient, times } = this.#node
    const { own, holder } = newClient
    const isOnlyOwn = () => own.verdict(times) === 'accepted' && holder.verdict(times) === 'rejected'
    if (isOnlyOwn()) await Promise.all([own.repeat(times), holder.repeat(times)])
    if (own.verdict(times) === 'accepted') holder.refresh(times)
    if (holder.verdict(times) === 'accepted') this.#isOverruled = false
    return isOnlyOwn()
  }

  #hasProvedBetter(isBetter: boolean): boolean {
    const { newClient, times } = this.#node
    const steadyMs = this.#steadyRejectionMs(isBetter)
    // An older result could be from before the address moved, or from before a certificate that all nodes use expired.
    const isCurrent = Math.max(newClient.own.ageMs, newClient.holder.ageMs) <= times.retryPeriodMs
    return isBetter && isCurrent && steadyMs >= times.leaseDurationMs
  }

  async #hasFailed(holder: Health, own: Health): Promise<boolean> {
    const { clock, newClient, times } = this.#node
    if (clock.monotonic() - this.#aliveAtMs() < times.retryPeriodMs || (own !== 'ready' && own !== 'unready')) return this.#rest()
    await this.#findOccupant()
    const isVacant = this.#occupant === undefined
    const [nowMs, aliveAtMs] = [clock.monotonic(), this.#aliveAtMs()]
    const quietMs = nowMs - Math.max(aliveAtMs, this.#movedAtMs)
    const trustsSuccessor = aliveAtMs < this.#yieldedAtMs && nowMs - this.#yieldedAtMs < times.trustMs
    const rejectsClients = newClient.own.verdict(times) === 'rejected'
    const steadyMs = this.#steadyMs(`${own} ${isVacant}`)
    return shouldTake({ own, rejectsClients, holder, isVacant, quietMs, trustsSuccessor, steadyMs }, times)
  }

  #rest(): false {
    this.#steadyMs('resting')
    this.#isLooking = false
    return false
  }

  /** Returns when the holder last showed a sign of life. A holder that has released the Lease has none. */
  #aliveAtMs(): number {
    const { lease, holder } = this.#node
    const atMs = Math.max(lease.otherAtMs, holder.readyAtMs)
    return atMs < lease.releasedAtMs ? Number.NEGATIVE_INFINITY : atMs
  }

  async #findOccupant(): Promise<void> {
    const { address, clock } = this.#node
    const found = await address.findOccupant()
    const isNew = this.#isLooking ? found !== this.#occupant : this.#aliveAtMs() === Number.NEGATIVE_INFINITY
    if (found !== undefined && isNew) this.#movedAtMs = clock.monotonic()
    this.#occupant = found
    this.#isLooking = true
  }

  /** Keeps two standbys from taking over together: through the Lease if it can be written, and otherwise through a random delay. */
  async #confirm(intended: Takeover): Promise<Takeover | undefined> {
    const { clock, random, lease, times, signal } = this.#node
    await lease.claim(times)
    if (lease.isOwn(times)) return intended
    await clock.sleep(random.next() * times.retryPeriodMs, signal)
    return this.#decide()
  }
}
