/**
 * A clock for the work that a cluster repeats every few seconds although nothing has changed: heartbeats, Lease renewals and periodic
 * checks. While a virtual clock advances through a period in which nothing else is due, this clock's timers and monotonic time stand
 * still, as those of a suspended laptop do. All routine work pauses together, so no heartbeat is late for the controller that checks it.
 */
import { type Cancel, type Clock, sleepWith } from '../../base/clock.js'
import { advanceTarget, type VirtualClock } from '../../base/virtual-clock.js'

/** Every reaction that routine work triggers, such as a failed node turning NotReady, comes sooner than this after its cause. */
const idleAfterMs = 180_000
/** Routine work resumes this long before any other timer fires or `advance` returns, so that every observer sees recent heartbeats. */
const warmUpMs = 30_000
/** The odd millisecond keeps the check apart from the routine timers, whose requests set timers of their own. */
const checkEveryMs = 10_001

interface Timer {
  readonly dueMs: number
  readonly fn: () => void
  cancel: Cancel
}

export class RoutineClock implements Clock {
  readonly #base: VirtualClock
  readonly #timers = new Set<Timer>()
  #skippedMs = 0
  #activeAtMs = 0
  #suspension: { readonly sinceMs: number; readonly cancel: Cancel } | undefined

  constructor(base: VirtualClock) {
    this.#base = base
    this.noteActivity()
    this.#checkRegularly()
  }

  now(): number {
    return this.#base.now()
  }

  monotonic(): number {
    return (this.#suspension?.sinceMs ?? this.#base.monotonic()) - this.#skippedMs
  }

  roughly(ms: number): number {
    return ms
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return sleepWith(this, ms, signal)
  }

  timer(ms: number, fn: () => void): Cancel {
    const timer: Timer = { dueMs: this.monotonic() + ms, fn, cancel: () => undefined }
    this.#timers.add(timer)
    if (!this.#suspension) this.#arm(timer)
    return () => {
      this.#timers.delete(timer)
      timer.cancel()
    }
  }

  /** Keeps routine work running for a while, because something in the cluster has changed. */
  noteActivity(): void {
    this.#resume()
    this.#activeAtMs = this.monotonic()
  }

  /** Cancels all timers, so that a stopped cluster leaves none on the test's clock. */
  stop(): void {
    this.#suspension?.cancel()
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }

  #arm(timer: Timer): void {
    timer.cancel = this.#base.timer(timer.dueMs - this.monotonic(), () => {
      this.#timers.delete(timer)
      timer.fn()
    })
  }

  #checkRegularly(): void {
    this.timer(checkEveryMs, () => {
      this.#checkRegularly()
      if (this.monotonic() - this.#activeAtMs >= idleAfterMs) this.#suspend()
    })
  }

  #suspend(): void {
    // Without the routine timers, the next one that is due belongs to real work.
    for (const timer of this.#timers) timer.cancel()
    const untilMs = Math.min(advanceTarget(this.#base), this.#base.nextDue() ?? Number.POSITIVE_INFINITY) - warmUpMs
    const cancel = this.#base.timer(untilMs - this.#base.now(), () => this.#resume())
    this.#suspension = { sinceMs: this.#base.monotonic(), cancel }
  }

  #resume(): void {
    if (!this.#suspension) return
    this.#suspension.cancel()
    this.#skippedMs += this.#base.monotonic() - this.#suspension.sinceMs
    this.#suspension = undefined
    for (const timer of this.#timers) this.#arm(timer)
  }
}
