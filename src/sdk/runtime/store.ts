import type { Clock } from '../../base/clock.js'
import { Engine } from '../../storage/engine/engine.js'
import { MemoryBackend } from '../../storage/memory/memory-backend.js'
import type { Change, CommitResult, LeaseId, RangeOptions, RangeResult } from '../../storage/store.js'

const shortLeaseSeconds = 60
const yearSeconds = 365 * 86_400
/** The default of --etcd-compaction-interval. */
const compactionIntervalMs = 300_000

/** An in-memory store whose short leases expire by the routine clock. They hold the API servers' addresses, which are renewed by it. */
export class TestStore extends Engine {
  readonly #routineClock: Clock | undefined
  /** The time of the last compaction, and the revision that was current then. */
  #last: { readonly atMs: number; readonly revision: number }

  constructor(clock: Clock, routineClock: Clock | undefined) {
    super(new MemoryBackend(), clock, {})
    this.#routineClock = routineClock
    this.#last = { atMs: clock.monotonic(), revision: 0 }
  }

  override commit(change: Change): Promise<CommitResult> {
    void this.#compactIfDue()
    return super.commit(change)
  }

  override range(prefix: string, options?: RangeOptions): Promise<RangeResult> {
    return this.#compactIfDue()?.then(() => super.range(prefix, options)) ?? super.range(prefix, options)
  }

  override async grantLease(ttlSeconds: number): Promise<LeaseId> {
    if (!this.#routineClock || ttlSeconds > shortLeaseSeconds) return super.grantLease(ttlSeconds)
    const id = await super.grantLease(yearSeconds)
    this.#routineClock.timer(ttlSeconds * 1000, () => void this.revokeLease(id).catch(() => undefined))
    return id
  }

  /**
   * Catches up on the periodic compactions, each of which discards the history before the previous one. A timer would wake the routine work
   * of an idle cluster every five minutes, which slows down `advance` and changes the outcome of a seed.
   */
  #compactIfDue(): Promise<void> | undefined {
    const missed = Math.floor((this.clock.monotonic() - this.#last.atMs) / compactionIntervalMs)
    if (missed < 1) return undefined
    const revision = missed === 1 ? this.#last.revision : this.durableRevision
    this.#last = { atMs: this.#last.atMs + missed * compactionIntervalMs, revision: this.durableRevision }
    // That revision may have been compacted already.
    return this.compact(revision).catch(() => undefined)
  }
}
