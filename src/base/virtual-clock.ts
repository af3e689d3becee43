import { type Clock, sleepWith } from './clock.js'
import { Heap } from './heap.js'

interface Due {
  readonly at: number
  readonly order: number
  fn: (() => void) | undefined
}

/** The time to which each clock is being advanced. It is not a member, because every member of the class is public. */
const targets = new WeakMap<VirtualClock, number>()

/** Returns the time at which the current or last call of `advance` ends. */
export function advanceTarget(clock: VirtualClock): number {
  return targets.get(clock) ?? clock.now()
}

/**
 * A VirtualClock moves only when you call `advance`. Timers that are due at the same time fire in the order in which they were set.
 *
 * @example
 * const cluster = await startCluster({ clock: new VirtualClock() })
 * await cluster.advance('5m')
 */
export class VirtualClock implements Clock {
  #nowMs: number
  readonly #startMs: number
  #order = 0
  readonly #due = new Heap<Due>((a, b) => a.at - b.at || a.order - b.order)

  /** Creates a clock that shows `startMs`, in milliseconds since the Unix epoch. Defaults to midnight UTC on January 1, 2026. */
  constructor(startMs = Date.UTC(2026, 0, 1)) {
    this.#nowMs = startMs
    this.#startMs = startMs
  }

  /** Returns the virtual time in milliseconds since the Unix epoch. */
  now(): number {
    return this.#nowMs
  }

  /** Returns the milliseconds by which the clock has advanced since it was created. */
  monotonic(): number {
    return this.#nowMs - this.#startMs
  }

  /** Resolves when the clock has advanced by `ms`. If the signal is aborted first, it rejects with the signal's reason. */
  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return sleepWith(this, ms, signal)
  }

  /** Calls `fn` once when the clock has advanced by `ms`. Returns a function that cancels the timer. */
  timer(ms: number, fn: () => void): () => void {
    const due: Due = { at: this.#nowMs + Math.max(0, ms), order: this.#order++, fn }
    this.#due.push(due)
    return () => {
      due.fn = undefined
    }
  }

  /** Returns `ms` unchanged, so that tests can rely on exact intervals. */
  roughly(ms: number): number {
    return ms
  }

  /** Returns the time at which the next timer is due, in milliseconds since the Unix epoch, or undefined if no timer is set. */
  nextDue(): number | undefined {
    this.#dropCancelled()
    return this.#due.peek()?.at
  }

  /**
   * Moves the clock forward by `ms` and fires the timers that become due. Pending promise callbacks and immediates run before each step
   * forward.
   */
  async advance(ms: number): Promise<void> {
    const target = this.#nowMs + ms
    targets.set(this, Math.max(target, advanceTarget(this)))
    await settle()
    for (let due = this.nextDue(); due !== undefined && due <= target; due = this.nextDue()) {
      this.#nowMs = Math.max(this.#nowMs, due)
      while (this.nextDue() === due) this.#due.pop()?.fn?.()
      await settle()
    }
    // Another call may have advanced the clock past this one's target meanwhile.
    this.#nowMs = Math.max(this.#nowMs, target)
  }

  #dropCancelled(): void {
    while (this.#due.size > 0 && this.#due.peek()?.fn === undefined) this.#due.pop()
  }
}

/** Lets everything that is ready run: a few turns of the event loop. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 4; turn++) await new Promise<void>((resolve) => setImmediate(resolve))
}
