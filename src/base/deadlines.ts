import type { Cancel, Clock } from './clock.js'

interface Deadline {
  readonly atMs: number
  fn: (() => void) | undefined
}

/** A timer that is this late shows that the process was suspended or blocked. */
const stallMs = 1_000
/** After such a stall, responses get this long to be read before any deadline fires. */
const catchUpMs = 2_000

/** Manages many timeouts of equal length that are usually canceled, such as request timeouts. One timer tracks the oldest. */
export class Deadlines {
  readonly #clock: Pick<Clock, 'monotonic' | 'timer'>
  readonly #afterMs: number
  /** The oldest first. */
  readonly #open = new Set<Deadline>()
  #cancelTimer: Cancel | undefined
  #isClosed = false

  constructor(clock: Pick<Clock, 'monotonic' | 'timer'>, afterMs: number) {
    this.#clock = clock
    this.#afterMs = afterMs
  }

  add(fn: () => void): Cancel {
    const deadline: Deadline = { atMs: this.#clock.monotonic() + this.#afterMs, fn }
    this.#open.add(deadline)
    this.#cancelTimer ??= this.#lookAfter(this.#afterMs)
    return () => {
      this.#open.delete(deadline)
      // V8 leaves copies of a set's entries in the old generation, which would keep the whole request until a full garbage collection.
      deadline.fn = undefined
      if (this.#isClosed) this.close()
    }
  }

  /** Releases the timer as soon as no deadline is pending, so that the process can exit. Pending deadlines still fire. */
  close(): void {
    this.#isClosed = true
    if (this.#open.size > 0) return
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  #lookAfter(ms: number, isCatchingUp = false): Cancel {
    const dueMs = this.#clock.monotonic() + ms
    return this.#clock.timer(ms, () => {
      const nowMs = this.#clock.monotonic()
      if (nowMs - dueMs > stallMs && !isCatchingUp) {
        this.#cancelTimer = this.#lookAfter(catchUpMs, true)
        return
      }
      for (const deadline of this.#open) {
        if (deadline.atMs > nowMs) break
        this.#open.delete(deadline)
        deadline.fn?.()
      }
      const [oldest] = this.#open
      this.#cancelTimer?.()
      this.#cancelTimer = oldest && this.#lookAfter(oldest.atMs - nowMs)
    })
  }
}
