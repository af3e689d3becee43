import type { Clock } from '../../base/clock.js'
import type { Steps } from '../../base/steps.js'

interface PacerDeps {
  readonly clock: Clock
  readonly defer: (fn: () => void) => void
}

/** A large write pauses only after this much work. On a busy server every pause delays it by several long turns. */
const turnMs = 50
/** A write is large if its body or the object that it changes has this many bytes. */
const largeBytes = 256 * 1024
/** A waiting request needs a few turns of the event loop to be read, admitted and answered. */
const pauseTurns = 3

/**
 * Lets other requests run between the steps of a large write. Each step (parse, decode, field tracking, admission, validation, encoding)
 * is synchronous and linear in the size of the object. For the largest objects the steps together take seconds.
 *
 * Small writes never pause, so their order does not depend on the load of the machine. Use it as
 * `if (pacer.isDue()) await pacer.pause()`, so that they do not pay for a promise either.
 */
export class Pacer {
  readonly #deps: PacerDeps
  /** When the current turn began. Undefined while the write is not known to be large. */
  #sinceMs: number | undefined

  constructor(deps: PacerDeps) {
    this.#deps = deps
  }

  /** Takes note of data that the write works on, and returns it. */
  measure(bytes: Uint8Array): Uint8Array {
    if (bytes.length >= largeBytes) this.#sinceMs ??= this.#deps.clock.monotonic()
    return bytes
  }

  isDue(): boolean {
    return this.#sinceMs !== undefined && this.#deps.clock.monotonic() - this.#sinceMs >= turnMs
  }

  /** Runs the steps and pauses between them when a pause is due. The result is a promise only if it paused. */
  run<T>(steps: Steps<T>): T | Promise<T> {
    for (;;) {
      const next = steps.next()
      if (next.done) return next.value
      if (this.isDue()) return this.pause().then(() => this.run(steps))
    }
  }

  /** Calls each function with the state, and pauses before and after each one when a pause is due. */
  async runInOrder<State>(steps: readonly ((state: State) => void | Promise<void>)[], state: State): Promise<void> {
    for (const step of steps) {
      if (this.isDue()) await this.pause()
      const pending = step(state)
      if (pending) await pending
    }
    if (this.isDue()) await this.pause()
  }

  async pause(): Promise<void> {
    for (let turn = 0; turn < pauseTurns; turn++) await new Promise<void>(this.#deps.defer)
    this.#sinceMs = this.#deps.clock.monotonic()
  }
}
