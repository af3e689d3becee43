import type { Clock } from '../../base/clock.js'

/** A write that has run for this long lets other requests run before its next step. */
const turnMs = 25
/** A waiting request needs a few turns of the event loop to be read, admitted and answered. */
const pauseTurns = 4

/**
 * Splits a long write into turns. Each step of a write (parse, decode, field tracking, admission, validation, encoding) is synchronous
 * and linear in the size of the object. For the largest objects the steps together take seconds.
 *
 * Use it as `if (pacer.isDue()) await pacer.pause()`, so that an ordinary write does not pay for a promise.
 */
export class Pacer {
  readonly #clock: Clock
  readonly #defer: (fn: () => void) => void
  #sinceMs: number

  constructor({ clock, defer }: { readonly clock: Clock; readonly defer: (fn: () => void) => void }) {
    this.#clock = clock
    this.#defer = defer
    this.#sinceMs = clock.monotonic()
  }

  isDue(): boolean {
    return this.#clock.monotonic() - this.#sinceMs >= turnMs
  }

  async pause(): Promise<void> {
    for (let turn = 0; turn < pauseTurns; turn++) await new Promise<void>(this.#defer)
    this.#sinceMs = this.#clock.monotonic()
  }
}
