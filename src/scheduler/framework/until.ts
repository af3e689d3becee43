import type { Cancel, Clock } from '../../base/clock.js'

export interface Wait {
  readonly clock: Clock
  /** Aborting it ends the wait. */
  readonly signal: AbortSignal
  readonly timeoutMs: number
  /** The wait adds its check to this set. The owner calls the checks whenever the condition may have changed. */
  readonly listeners: Set<() => void>
  timedOut(): Error
}

/** Resolves when `isDone` returns true. Rejects if it throws, on timeout, or on abort. */
export function until(isDone: () => boolean, { clock, signal, timeoutMs, listeners, timedOut }: Wait): Promise<void> {
  return new Promise((resolve, reject) => {
    let cancel: Cancel = () => undefined
    const finish = (error?: Error) => {
      cancel()
      listeners.delete(check)
      signal.removeEventListener('abort', onAbort)
      if (error) reject(error)
      else resolve()
    }
    const onAbort = () => finish(new Error('the scheduler was stopped'))
    const check = () => {
      try {
        if (isDone()) finish()
      } catch (error) {
        finish(error as Error)
      }
    }
    cancel = clock.timer(timeoutMs, () => finish(timedOut()))
    signal.addEventListener('abort', onAbort, { once: true })
    listeners.add(check)
    check()
  })
}
