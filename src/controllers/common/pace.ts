import type { Clock } from '../../base/clock.js'
import type { View } from '../controller.js'

/** Reconciling this many objects takes about a millisecond. */
const objectsPerMs = 10

/**
 * Rate-limits the reconciles of owners with many pods. After a reconcile of n pods, pod events wait for n/10 ms, so a burst of n events
 * costs O(n) instead of O(n²). Owners with few pods never wait.
 */
export class Pace {
  readonly #clock: Clock
  readonly #nextMs = new Map<string, number>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns how long to delay the next reconcile of `key`. */
  delayMs(key: string): number {
    return Math.max(0, (this.#nextMs.get(key) ?? 0) - this.#clock.monotonic())
  }

  /** Records that `key` is being reconciled with this many objects. */
  ran(key: string, objects: number): void {
    if (objects < objectsPerMs) this.#nextMs.delete(key)
    else this.#nextMs.set(key, this.#clock.monotonic() + Math.floor(objects / objectsPerMs))
  }

  forget(key: string): void {
    this.#nextMs.delete(key)
  }
}

/** Returns the keys to reconcile now, and enqueues the others with their delay. */
export function paced(keys: readonly string[], view: View, pace: Pace): readonly string[] {
  return keys.filter((key) => {
    const wait = pace.delayMs(key)
    if (wait > 0) view.enqueue(key, wait)
    return wait === 0
  })
}
