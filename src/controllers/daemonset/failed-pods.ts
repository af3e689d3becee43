import type { Clock } from '../../base/clock.js'

const firstMs = 1000
const longestMs = 15 * 60_000

interface Entry {
  waitMs: number
  atMs: number
}

/**
 * Backs off the replacement of failed pods on each node, from 1 s up to 15 min. A kubelet that rejects a pod will likely reject the next
 * one too. The backoff resets after 30 min without a failure.
 */
export class FailedPodsBackoff {
  readonly #clock: Clock
  readonly #entries = new Map<string, Entry>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns the remaining backoff. If it is 0, the caller may replace the pod, and the next backoff doubles. */
  waitMs(key: string): number {
    const now = this.#clock.monotonic()
    const entry = this.#entries.get(key)
    if (!entry || now - entry.atMs > 2 * longestMs) {
      this.#forgetOld(now)
      this.#entries.set(key, { waitMs: firstMs, atMs: now })
      return 0
    }
    const left = entry.atMs + entry.waitMs - now
    if (left > 0) return left
    entry.waitMs = Math.min(2 * entry.waitMs, longestMs)
    entry.atMs = now
    return 0
  }

  /** Drops expired entries, so that the map does not grow with every node that ever existed. */
  #forgetOld(now: number): void {
    if (this.#entries.size % 1000 !== 999) return
    for (const [key, entry] of this.#entries) if (now - entry.atMs > 2 * longestMs) this.#entries.delete(key)
  }
}
