import type { Cancel, Clock } from './clock.js'
import { TransientMap } from './transient-map.js'

interface Deadline {
  readonly atMs: number
  readonly fn: () => void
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
  readonly #open = new TransientMap<number, Deadline>()
  #nextId = 0
  #cancelTimer: Cancel | undefined
  #isClosed = false

  constructor(clock: Pick<Clock, 'monotonic' | 'timer'>, afterMs: number) {
    this.#clock = clock
    this.#afterMs = afterMs
  }

  add(fn: () => void): Cancel {
    const id = this.#nextId++
    this.#open.set(id, { atMs: this.#clock.monotonic() + this.#afterMs, fn })
    this.#cancelTimer ??= this.#lookAfter(this.#afterMs)
    return () => {
      this.#open.take(id)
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
      for (const [id, { atMs, fn }] of this.#open.entries()) {
        if (atMs > nowMs) break
        this.#open.take(id)
        fn()
      }
      const [oldest] = this.#open.entries()
      this.#cancelTimer?.()
      this.#cancelTimer = oldest && this.#lookAfter(oldest[1].atMs - nowMs)
    })
  }
}
