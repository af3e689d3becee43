import type { Clock } from '../../base/clock.js'
import { Engine } from '../../storage/engine/engine.js'
import { MemoryBackend } from '../../storage/memory/memory-backend.js'
import type { LeaseId } from '../../storage/store.js'

const shortLeaseSeconds = 60
const yearSeconds = 365 * 86_400

/** An in-memory store whose short leases expire by the routine clock. They hold the API servers' addresses, which are renewed by it. */
export class TestStore extends Engine {
  readonly #routineClock: Clock | undefined

  constructor(clock: Clock, routineClock: Clock | undefined) {
    super(new MemoryBackend(), clock, {})
    this.#routineClock = routineClock
  }

  override async grantLease(ttlSeconds: number): Promise<LeaseId> {
    if (!this.#routineClock || ttlSeconds > shortLeaseSeconds) return super.grantLease(ttlSeconds)
    const id = await super.grantLease(yearSeconds)
    this.#routineClock.timer(ttlSeconds * 1000, () => void this.revokeLease(id).catch(() => undefined))
    return id
  }
}
