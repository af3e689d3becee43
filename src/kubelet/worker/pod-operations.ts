import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'
import type { PodWorkersOptions } from './options.js'
import { podText } from './pod-events.js'
import { recordStartFailure, type PodRecord, scheduleSync } from './pod-record.js'
import { startFailed } from './start-failures.js'

/** Runs the asynchronous work of pods, with at most one operation for each key of a pod, and syncs the pod when an operation ends. */
export class PodOperations {
  readonly #options: PodWorkersOptions
  readonly #wake: (uid: string) => void

  constructor(options: PodWorkersOptions, wake: (uid: string) => void) {
    this.#options = options
    this.#wake = wake
  }

  /** Starts an asynchronous operation, unless one with the same key is in progress. */
  start<T>(record: PodRecord, key: string, run: () => Promise<T>, failed: (error: unknown) => void, succeeded?: (result: T) => void): void {
    const busy = (record.busy ??= new Set())
    if (busy.has(key)) return
    busy.add(key)
    const finish = () => {
      busy.delete(key)
      if (busy.size === 0) record.busy = undefined
      this.#wake(record.uid)
    }
    const running = run()
    this.#options.observer?.begun(record, key, running)
    running.then(
      (result) => {
        succeeded?.(result)
        finish()
      },
      (error: unknown) => {
        failed(error)
        finish()
      },
    )
  }

  /** Runs an operation that blocks the pod's progress, and retries it until it succeeds. */
  retryUntilDone(record: PodRecord, key: string, reason: string, run: () => Promise<void>): void {
    const { clock, logger } = this.#options
    const failure = record.startFailures?.get(key)
    if (failure && failure.retryAtMs > clock.now()) return scheduleSync(record, failure.retryAtMs)
    const failed = (error: unknown) => {
      const message = messageOf(error)
      logger.warn(warning('A pod cleanup step failed, will retry', retried), { pod: podText(record.pod), reason, error: message })
      recordStartFailure(record, key, startFailed(failure, { reason, message }, clock.now()))
    }
    this.start(record, key, run, failed, () => void record.startFailures?.delete(key))
  }
}
