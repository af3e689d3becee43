/** The role of a node that does not hold the virtual IP. While the holder renews the Lease, it only reads that Lease. */
import { type ElectionNode, steadiness } from './node.js'
import { shouldTake } from './rules.js'

/** The first checks follow each other quickly, because the start of a cluster waits for the address. */
const firstWaitMs = 100
const waitGrowth = 1.1

export class Standby {
  readonly #node: ElectionNode
  readonly #steadyMs: (value: string) => number
  readonly #yieldedAtMs: number
  /** When the address last moved to another host, which then needs time to show that it works. */
  #movedAtMs: number
  #occupant: string | undefined
  /** Whether `#occupant` was found during the current failure. */
  #isLooking = false

  constructor(node: ElectionNode, { hasSuccessor }: { hasSuccessor: boolean }) {
    this.#node = node
    this.#steadyMs = steadiness(node)
    this.#yieldedAtMs = hasSuccessor ? node.clock.monotonic() : Number.NEGATIVE_INFINITY
    this.#movedAtMs = this.#yieldedAtMs
  }

  /** Resolves when this node must take the address, with the MAC address of the host that still has it. */
  async untilNeeded(): Promise<string | undefined> {
    const { clock, random, times, signal } = this.#node
    for (let waitMs = firstWaitMs; ; waitMs = Math.min(waitMs * waitGrowth, times.retryPeriodMs)) {
      const nextAtMs = clock.monotonic() + waitMs * (0.5 + random.next() / 2)
      if ((await this.#isNeeded()) && (await this.#isFirst())) return this.#occupant
      await clock.sleep(Math.max(0, nextAtMs - clock.monotonic()), signal)
    }
  }

  async #isNeeded(): Promise<boolean> {
    const { clock, lease, times } = this.#node
    await lease.read(times)
    if (clock.monotonic() - lease.otherAtMs < 2 * times.retryPeriodMs) return this.#rest()
    const [holder, own] = await Promise.all([this.#node.holder.health(times), this.#node.own.health(times)])
    if (clock.monotonic() - this.#aliveAtMs() < times.retryPeriodMs || (own !== 'ready' && own !== 'unready')) return this.#rest()
    await this.#findOccupant()
    const isVacant = this.#occupant === undefined
    const [nowMs, aliveAtMs] = [clock.monotonic(), this.#aliveAtMs()]
    const quietMs = nowMs - Math.max(aliveAtMs, this.#movedAtMs)
    const trustsSuccessor = aliveAtMs < this.#yieldedAtMs && nowMs - this.#yieldedAtMs < times.trustMs
    return shouldTake({ own, holder, isVacant, quietMs, trustsSuccessor, steadyMs: this.#steadyMs(`${own} ${isVacant}`) }, times)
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
  async #isFirst(): Promise<boolean> {
    const { clock, random, lease, times, signal } = this.#node
    await lease.claim(times)
    if (lease.isOwn(times)) return true
    await clock.sleep(random.next() * times.retryPeriodMs, signal)
    return this.#isNeeded()
  }
}
