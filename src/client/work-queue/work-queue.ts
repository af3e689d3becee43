/**
 * A FIFO queue of keys, like client-go's rate-limited work queue. A key is queued at most once and is never processed concurrently. A key
 * that is added during processing is queued again after `done`.
 */
import type { Clock } from '../../base/clock.js'
import { TokenBucket } from '../token-bucket.js'
import { Delays } from './delays.js'

/** client-go's default retry limits: 5 ms doubling to 1000 s per key, and 10 per second overall with a burst of 100. */
const retriesDefault: RetryDelays = { firstMs: 5, longestMs: 1_000_000 }
const retriesPerSecond = 10
const retriesBurst = 100

/** Receives queue events for metrics. */
export interface QueueObserver {
  added(depth: number): void
  taken(waitedMs: number, depth: number): void
  done(workedMs: number): void
  retried(): void
}

/** The bounds of the retry delay, which doubles with each consecutive failure. */
export interface RetryDelays {
  readonly firstMs: number
  readonly longestMs: number
}

export interface WorkQueueOptions {
  readonly clock: Clock
  readonly retries?: RetryDelays
  /** Called when a key becomes ready. It runs inside `add`, so it must return quickly. */
  onReady?(): void
  readonly observer?: QueueObserver
}

export class WorkQueue {
  readonly #clock: Clock
  readonly #onReady: (() => void) | undefined
  readonly #observer: QueueObserver | undefined
  readonly #delays: Delays
  readonly #retryDelays: RetryDelays
  readonly #retries: TokenBucket
  readonly #failures = new Map<string, number>()
  /** The keys that need processing, with the time they were added. */
  readonly #dirty = new Map<string, number>()
  /** The keys being processed, with the time they were taken. */
  readonly #working = new Map<string, number>()
  #ready: string[] = []
  /** The index of the first key in `ready`. It avoids `shift`, which takes linear time. */
  #head = 0
  #closed = false

  constructor({ clock, retries = retriesDefault, onReady, observer }: WorkQueueOptions) {
    this.#retryDelays = retries
    this.#clock = clock
    this.#onReady = onReady
    this.#observer = observer
    this.#delays = new Delays(clock, (key) => this.add(key))
    this.#retries = new TokenBucket({ perSecond: retriesPerSecond, burst: retriesBurst }, clock.monotonic())
  }

  /** The number of keys that are ready. */
  get depth(): number {
    return this.#ready.length - this.#head
  }

  /** The number of keys that wait for a delay. */
  get delayed(): number {
    return this.#delays.size
  }

  /** Returns the monotonic start time of each key being processed. */
  working(): Iterable<number> {
    return this.#working.values()
  }

  add(key: string): void {
    if (this.#closed || this.#dirty.has(key)) return
    this.#dirty.set(key, this.#clock.monotonic())
    if (this.#working.has(key)) return
    this.#push(key)
  }

  /** Adds the key after a delay. If the key is already delayed, the earlier time wins. */
  addAfter(key: string, ms: number): void {
    if (this.#closed) return
    if (ms <= 0) this.add(key)
    else this.#delays.add(key, ms)
  }

  /** Requeues a failed key with exponential backoff. */
  retry(key: string): void {
    if (this.#closed) return
    const failures = this.#failures.get(key) ?? 0
    this.#failures.set(key, failures + 1)
    this.#observer?.retried()
    const own = Math.min(this.#retryDelays.longestMs, this.#retryDelays.firstMs * 2 ** failures)
    this.addAfter(key, Math.max(own, this.#retries.reserve(this.#clock.monotonic())))
  }

  /** Resets the key's backoff. */
  forget(key: string): void {
    this.#failures.delete(key)
  }

  failures(key: string): number {
    return this.#failures.get(key) ?? 0
  }

  /** Returns the next key, or undefined if none is ready. The caller must then call `done`. */
  take(): string | undefined {
    if (this.#closed || this.#head === this.#ready.length) return undefined
    const key = this.#ready[this.#head++] as string
    if (this.#head > 1024 && this.#head * 2 > this.#ready.length) {
      this.#ready = this.#ready.slice(this.#head)
      this.#head = 0
    }
    const nowMs = this.#clock.monotonic()
    this.#observer?.taken(nowMs - (this.#dirty.get(key) ?? nowMs), this.depth)
    this.#dirty.delete(key)
    this.#working.set(key, nowMs)
    return key
  }

  done(key: string): void {
    const sinceMs = this.#working.get(key)
    if (sinceMs === undefined) return
    this.#working.delete(key)
    this.#observer?.done(this.#clock.monotonic() - sinceMs)
    if (this.#dirty.has(key) && !this.#closed) this.#push(key)
  }

  /** Drops all keys and ignores new ones. */
  close(): void {
    this.#closed = true
    this.#delays.clear()
    this.#dirty.clear()
    this.#failures.clear()
    this.#ready = []
    this.#head = 0
  }

  #push(key: string): void {
    this.#ready.push(key)
    this.#observer?.added(this.depth)
    this.#onReady?.()
  }
}
