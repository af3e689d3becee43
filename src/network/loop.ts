/**
 * A reconcile loop that runs one sync at a time. It runs after a trigger, retries with backoff after a failure, and also runs periodically,
 * because other programs can change the kernel's state.
 */
import type { Cancel, Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'

export interface LoopOptions {
  readonly name: string
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
  /** The interval of periodic runs. */
  readonly everyMs: number
  /** The delay after a trigger, which batches bursts of triggers. */
  readonly delayMs: number
  run(why: 'cause' | 'period'): Promise<void>
}

const retryMsMin = 500
const retryMsMax = 30_000

export class Loop {
  readonly #options: LoopOptions
  #cancel: Cancel | undefined
  #isRunning = false
  #isWanted = false
  #failures = 0
  #isHastened = false
  #lastError: string | undefined
  readonly #waiting: (() => void)[] = []

  constructor(options: LoopOptions) {
    this.#options = options
    options.signal.addEventListener('abort', () => this.#cancel?.(), { once: true })
  }

  /** The error of the last run, or undefined if it succeeded. */
  get error(): string | undefined {
    return this.#lastError
  }

  /** True if no run is requested or in progress. */
  get isIdle(): boolean {
    return !this.#isRunning && !this.#isWanted
  }

  trigger(): void {
    if (this.#isRunning) this.#isWanted = true
    else if (this.#failures > 0) {
      // The trigger may have fixed the cause, so retry early. Use the minimum retry delay, however many triggers arrive.
      if (!this.#isHastened) this.#schedule(Math.min(retryMsMin, this.#retryMs()), 'cause')
      this.#isHastened = true
    } else if (!this.#isWanted) {
      this.#isWanted = true
      this.#schedule(this.#options.delayMs, 'cause')
    }
  }

  /** Resolves when the current run, if any, has finished. */
  idle(): Promise<void> {
    return this.#isRunning ? new Promise((resolve) => this.#waiting.push(resolve)) : Promise.resolve()
  }

  #schedule(ms: number, why: 'cause' | 'period'): void {
    this.#cancel?.()
    if (!this.#options.signal.aborted) this.#cancel = this.#options.clock.timer(ms, () => void this.#once(why))
  }

  async #once(why: 'cause' | 'period'): Promise<void> {
    this.#isRunning = true
    this.#isWanted = false
    this.#isHastened = false
    try {
      await this.#options.run(why)
      this.#failures = 0
      this.#lastError = undefined
    } catch (error) {
      this.#failures++
      this.#lastError = messageOf(error)
      if (!this.#options.signal.aborted)
        this.#options.logger.error('Failed to sync the pod network', { what: this.#options.name, error: messageOf(error) })
    }
    this.#isRunning = false
    for (const resolve of this.#waiting.splice(0)) resolve()
    if (this.#lastError !== undefined) {
      this.#isWanted = true
      this.#schedule(this.#retryMs(), 'cause')
    } else if (this.#isWanted) this.#schedule(this.#options.delayMs, 'cause')
    else this.#schedule(this.#options.everyMs, 'period')
  }

  #retryMs(): number {
    return Math.min(retryMsMax, retryMsMin * 2 ** Math.max(0, this.#failures - 1))
  }
}
