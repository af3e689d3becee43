/** Repeats a check until it passes or a deadline has passed. A check that throws ends the polling with its error. */
import type { Clock } from './clock.js'
import { delayScale, scaled } from './timeout-scale.js'
import { untilAborted } from './until-aborted.js'

export interface PollOptions {
  readonly clock: Pick<Clock, 'monotonic' | 'sleep'>
  /** The limit on a machine of normal speed. It is multiplied by the timeout scale. */
  readonly timeoutMs: number
  /** It is longer on a slow machine, where frequent checks would take the CPU from the work that they wait for. */
  readonly intervalMs: number
  /** Aborting it rejects immediately, even during a check. */
  readonly signal?: AbortSignal
  /** The number of checks to make even if slow ones use up the time. Defaults to 1. */
  readonly callsMin?: number
}

/** Calls `read` until `isDone` accepts its result or the time is up, and returns the last result. */
export async function poll<T>(options: PollOptions, read: () => T | Promise<T>, isDone: (value: T) => boolean): Promise<T> {
  const { clock, timeoutMs, intervalMs, signal, callsMin = 1 } = options
  const deadline = clock.monotonic() + scaled(timeoutMs)
  for (let calls = 1; ; calls++) {
    const value = await (signal ? untilAborted(Promise.resolve(read()), signal) : read())
    if (isDone(value) || (calls >= callsMin && clock.monotonic() >= deadline)) return value
    await clock.sleep(intervalMs * delayScale(), signal)
  }
}

/** Calls `act` until it succeeds. Throws its last error when the time is up, or when `isTransient` rejects that error. */
export async function retry<T>(
  options: PollOptions,
  act: () => Promise<T>,
  isTransient: (error: unknown) => boolean = () => true,
): Promise<T> {
  const [last] = await poll(
    options,
    () => Promise.allSettled([act()]),
    ([result]) => result.status === 'fulfilled' || !isTransient(result.reason),
  )
  if (last.status === 'rejected') throw last.reason
  return last.value
}

/** Returns whether the condition became true in time. */
export function pollUntil(options: PollOptions, condition: () => boolean | Promise<boolean>): Promise<boolean> {
  return poll(options, condition, (isMet) => isMet)
}
