/** Waiting with a time limit. */
import type { Clock } from '../base/clock.js'
import { poll as pollWith } from '../base/poll.js'
import { scaled } from '../base/timeout-scale.js'
import { untilAborted } from '../base/until-aborted.js'

export interface Waiter {
  readonly clock: Clock
  readonly signal?: AbortSignal
}

const intervalMs = 250

/**
 * Calls `read` until `isDone` accepts its result, or until the time is up and it has been called `callsMin` times. Returns the last result.
 * Throws if the signal is aborted.
 */
export function poll<T>(
  { clock, signal }: Waiter,
  ms: number,
  read: () => Promise<T>,
  isDone: (value: T) => boolean,
  callsMin = 1,
): Promise<T> {
  return pollWith({ clock, signal, timeoutMs: ms, intervalMs, callsMin }, read, isDone)
}

/** Runs `work` with a signal that is also aborted when the time is up, and stops waiting for it then. */
export async function withTimeLimit<T>({ clock, signal }: Waiter, ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const late = new AbortController()
  const cancel = clock.timer(scaled(ms), () => late.abort(new Error(`timed out after ${scaled(ms) / 1000} s`)))
  const either = signal ? AbortSignal.any([signal, late.signal]) : late.signal
  try {
    return await untilAborted(work(either), either)
  } finally {
    cancel()
  }
}
