import type { Cancel, Clock } from './clock.js'

interface Deadline {
  readonly atMs: number
  readonly fn: () => void
}

/** Timers of one length that are nearly all cancelled, as the time limits of requests are: one timer of the clock looks at the oldest. */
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
    const deadline = { atMs: this.#clock.monotonic() + this.#afterMs, fn }
    this.#open.add(deadline)
    this.#cancelTimer ??= this.#lookAfter(this.#afterMs)
    return () => {
      this.#open.delete(deadline)
      if (this.#isClosed) this.close()
    }
  }

  /** From now on no timer outlasts the last deadline, so that none keeps a process from ending. Open ones still hold. */
  close(): void {
    this.#isClosed = true
    if (this.#open.size > 0) return
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  #lookAfter(ms: number): Cancel {
    return this.#clock.timer(ms, () => {
      const nowMs = this.#clock.monotonic()
      for (const deadline of this.#open) {
        if (deadline.atMs > nowMs) break
        this.#open.delete(deadline)
        deadline.fn()
      }
      const [oldest] = this.#open
      this.#cancelTimer?.()
      this.#cancelTimer = oldest && this.#lookAfter(oldest.atMs - nowMs)
    })
  }
}
