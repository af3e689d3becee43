import type { Random } from '../../base/random.js'

/** Shorter than client-go's 0.8 s, because a component often starts together with its API server. */
const delayMsMin = 100
const delayMsMax = 30_000
/** The backoff resets after this long without a failure. */
const resetAfterMs = 120_000
/** The first retry after a working watch waits just long enough to spread out the reconnects. */
const firstDelayMsMax = 100

/** How long a reflector waits between tries: 0.1 s to 30 s, doubling, with jitter. */
export class ReflectorBackoff {
  readonly #random: Random
  #failures = 0
  #lastAtMs = 0

  constructor(random: Random) {
    this.#random = random
  }

  /** Returns the next delay. `worked` is true if the failed attempt had received data. */
  next(nowMs: number, worked: boolean): number {
    if (nowMs - this.#lastAtMs > resetAfterMs) this.#failures = 0
    this.#lastAtMs = nowMs
    if (worked && this.#failures === 0) {
      this.#failures = 1
      return this.#random.next() * firstDelayMsMax
    }
    const base = Math.min(delayMsMax, delayMsMin * 2 ** Math.max(0, this.#failures - 1))
    this.#failures++
    return Math.min(delayMsMax, base * (1 + this.#random.next()))
  }

  /** Resets the backoff after a successful list or watch. */
  succeeded(): void {
    this.#failures = 0
  }
}
