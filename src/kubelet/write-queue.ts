import type { Cancel, Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { StatusError } from '../api/status.js'

interface WriteTask {
  /** The log message for a failure, in the Kubernetes kubelet's words where it has some. */
  readonly failure: string
  run(): Promise<void>
}

/**
 * Runs API writes in order, with a concurrency limit and at most one in flight per key. A new task replaces a waiting task with the same
 * key, because tasks read their data when they run. Transient errors are retried with backoff. Other errors are logged and dropped.
 */
export class WriteQueue {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #inFlightMax: number
  readonly #waiting = new Map<string, WriteTask>()
  readonly #busy = new Set<string>()
  readonly #failures = new Map<string, number>()
  readonly #retries = new Map<string, { readonly task: WriteTask; readonly cancel: Cancel }>()
  #idle: (() => void)[] = []
  #stopped = false

  constructor(options: { clock: Clock; logger: Logger; inFlightMax?: number }) {
    this.#clock = options.clock
    this.#logger = options.logger
    this.#inFlightMax = options.inFlightMax ?? 64
  }

  put(key: string, failure: string, run: WriteTask['run']): void {
    if (this.#stopped) return
    this.#retries.get(key)?.cancel()
    this.#retries.delete(key)
    this.#waiting.set(key, { failure, run })
    this.#pump()
  }

  /** Drops the waiting task for a key. A running task continues. */
  drop(key: string): void {
    this.#retries.get(key)?.cancel()
    this.#retries.delete(key)
    this.#failures.delete(key)
    this.#waiting.delete(key)
  }

  /** Ends the backoff of the tasks that have failed. */
  retryNow(): void {
    for (const [key, { task }] of [...this.#retries]) this.put(key, task.failure, task.run)
  }

  /** Resolves when no task is running or queued. Retries in backoff do not count. */
  idle(): Promise<void> {
    if (this.#busy.size === 0 && this.#waiting.size === 0) return Promise.resolve()
    return new Promise((resolve) => this.#idle.push(resolve))
  }

  stop(): void {
    this.#stopped = true
    for (const { cancel } of this.#retries.values()) cancel()
    this.#retries.clear()
    this.#waiting.clear()
  }

  #pump(): void {
    if (this.#busy.size >= this.#inFlightMax) return
    for (const [key, task] of this.#waiting) {
      if (this.#busy.has(key)) continue
      this.#waiting.delete(key)
      this.#busy.add(key)
      void this.#run(key, task)
      if (this.#busy.size >= this.#inFlightMax) return
    }
  }

  async #run(key: string, task: WriteTask): Promise<void> {
    try {
      await task.run()
      this.#failures.delete(key)
    } catch (error) {
      this.#failed(key, task, error)
    }
    this.#busy.delete(key)
    this.#pump()
    if (this.#busy.size > 0 || this.#waiting.size > 0) return
    for (const resolve of this.#idle.splice(0)) resolve()
  }

  #failed(key: string, task: WriteTask, error: unknown): void {
    if (this.#stopped) return
    if (!isTransient(error)) {
      this.#failures.delete(key)
      this.#logger.error(task.failure, { key, error: messageOf(error) })
      return
    }
    const failures = (this.#failures.get(key) ?? 0) + 1
    this.#failures.set(key, failures)
    const retryAfterMs = error instanceof StatusError ? (error.status.details?.retryAfterSeconds ?? 0) * 1000 : 0
    const delayMs = Math.max(retryAfterMs, Math.min(200 * 2 ** Math.min(failures - 1, 10), 5_000))
    if (failures === 1 || failures % 10 === 0) this.#logger.info(`${task.failure}, will retry`, { key, failures, error: messageOf(error) })
    if (this.#waiting.has(key)) return
    this.#retries.set(key, { task, cancel: this.#clock.timer(delayMs, () => this.put(key, task.failure, task.run)) })
  }
}

const endMs = 1_000

/** Stops the queues and waits only briefly for running writes, because the API server may be unreachable. */
export async function endWrites(clock: Clock, queues: readonly WriteQueue[]): Promise<void> {
  for (const queue of queues) queue.stop()
  const late = new AbortController()
  await Promise.race([Promise.all(queues.map((queue) => queue.idle())), clock.sleep(endMs, late.signal).catch(() => undefined)])
  late.abort()
}

/** Returns whether a retry may succeed. This includes 401 and 403, because permissions may still be being set up. */
function isTransient(error: unknown): boolean {
  if (!(error instanceof StatusError)) return true
  return error.code >= 500 || error.code === 429 || error.code === 401 || error.code === 403
}
