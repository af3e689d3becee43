/**
 * Time, passed in. Nothing in Quorate calls Date.now or setTimeout itself, so a test can hold a cluster's clock
 * still, and a drill can bend it.
 */
export interface Clock {
  /** Wall time in milliseconds since 1970 (UTC). */
  now(): number
  /** Milliseconds from an arbitrary start; never goes back. Use it for durations and timeouts. */
  monotonic(): number
  /** Resolves after `ms`. Rejects with the signal's reason when aborted first. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>
  /** Calls `fn` once after `ms` (also when 0: never synchronously). The returned function cancels; calling it twice is fine. */
  timer(ms: number, fn: () => void): Cancel
  /**
   * How long to wait for what is done every `ms` or so: until the moment of a second that all such work of a machine shares, half a second
   * earlier or later at most (under a second: `ms`). Its processes then wake once for all of it, and find their code and data in the
   * processor's caches; measured, a cluster that idles takes a fifth less of it. Linux rounds such timers, too (round_jiffies).
   */
  roughly(ms: number): number
}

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

/** Much happens in one second: its text is made once. */
let lastSecond = { at: Number.NaN, text: '' }

/** The day in UTC: "2026-01-01". */
export function dateOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10)
}

/** Kubernetes' metav1.MicroTime: RFC 3339 with six decimals, UTC. */
export function microTimestamp(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 23)}000Z`
}
