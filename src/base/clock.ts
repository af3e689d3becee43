/**
 * A Clock is a source of time and timers. Components receive one instead of calling `Date.now` or `setTimeout`, so that a test can control
 * the cluster's time.
 */
export interface Clock {
  /** Returns the time in milliseconds since the Unix epoch. */
  now(): number
  /** Returns the milliseconds since an arbitrary starting point. It never decreases, so use it for durations and timeouts. */
  monotonic(): number
  /** Resolves after `ms` milliseconds. If the signal is aborted first, it rejects with the signal's reason. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>
  /** Calls `fn` once after `ms` milliseconds, and never synchronously. Returns a function that cancels the timer. */
  timer(ms: number, fn: () => void): Cancel
  /**
   * Returns the delay to use for work that repeats about every `ms` milliseconds. The delay is within half a second of `ms`, and ends at a
   * point in the second that all periodic work on the host shares. An idle process then wakes once for all of that work, which saves CPU.
   * An interval under one second is returned unchanged.
   */
  roughly(ms: number): number
}

/** Cancels a timer. It is safe to call more than once. */
export type Cancel = () => void

/** `sleep` in terms of `timer`, shared by every clock. */
export function sleepWith(clock: Pick<Clock, 'timer'>, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason)
    const onAbort = () => {
      cancel()
      reject(signal?.reason)
    }
    const cancel = clock.timer(ms, () => {
      signal?.removeEventListener('abort', onAbort)
      resolve()
    })
    signal?.addEventListener('abort', onAbort, { once: true })
  })
}

/** Kubernetes' metav1.Time: RFC 3339 in whole seconds, UTC. */
export function timestamp(ms: number): string {
  const at = Math.floor(ms / 1000)
  if (at !== lastSecond.at) lastSecond = { at, text: `${new Date(ms).toISOString().slice(0, 19)}Z` }
  return lastSecond.text
}

/** Caches the formatted timestamp, because many calls fall in the same second. */
let lastSecond = { at: Number.NaN, text: '' }

/** The day in UTC: "2026-01-01". */
export function dateOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10)
}

/** Kubernetes' metav1.MicroTime: RFC 3339 with six decimals, UTC. */
export function microTimestamp(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 23)}000Z`
}

/** Returns the time for a file name, which sorts by age and is valid on every system: "2026-01-01T12-00-00-000Z". */
export function fileTimestamp(ms: number): string {
  return new Date(ms).toISOString().replaceAll(/[:.]/g, '-')
}
