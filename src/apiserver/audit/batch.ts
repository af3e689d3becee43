/**
 * Implements --audit-*-mode=batch. Events wait in a bounded buffer and are sent in throttled batches. Overflow is dropped and counted, so
 * that a slow backend cannot slow down the API server.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import type { AuditEvent, AuditSink } from './event.js'

export interface BatchOptions {
  readonly bufferSize: number
  readonly maxBatchSize: number
  readonly maxWaitMs: number
  /** Limits the batches per second. If it is undefined, batches are not throttled. */
  readonly throttle?: { readonly qps: number; readonly burst: number }
  readonly clock: Clock
  /** Called with the number of dropped events and the reason. */
  dropped(count: number, why: string): void
  /** Resolves when the backend has accepted the events. */
  send(events: readonly AuditEvent[]): Promise<void>
}

export function batchSink(options: BatchOptions): AuditSink {
  return new BatchSink(options)
}

class BatchSink implements AuditSink {
  readonly #options: BatchOptions
  #waiting: AuditEvent[] = []
  #cancelWait: Cancel | undefined
  #sending: Promise<void> | undefined
  /** The balance of the token bucket at `#tokensAtMs`. */
  #tokens: number
  #tokensAtMs: number

  constructor(options: BatchOptions) {
    this.#options = options
    this.#tokens = options.throttle?.burst ?? 0
    this.#tokensAtMs = options.clock.monotonic()
  }

  write(events: readonly AuditEvent[]): boolean {
    const { bufferSize, maxBatchSize, maxWaitMs, clock, dropped } = this.#options
    for (const event of events) {
      if (this.#waiting.length < bufferSize) this.#waiting.push(event)
      else dropped(1, 'audit buffer queue blocked')
    }
    if (this.#waiting.length >= maxBatchSize) this.#flush()
    else this.#cancelWait ??= clock.timer(maxWaitMs, () => this.#flush())
    return true
  }

  async close(): Promise<void> {
    this.#flush()
    await this.#sending
  }

  #flush(): void {
    this.#cancelWait?.()
    this.#cancelWait = undefined
    this.#sending ??= this.#sendAll().finally(() => {
      this.#sending = undefined
    })
  }

  async #sendAll(): Promise<void> {
    const { maxBatchSize, send, dropped } = this.#options
    while (this.#waiting.length > 0) {
      await this.#permitted()
      const batch = this.#waiting.splice(0, maxBatchSize)
      await send(batch).catch((error: unknown) => dropped(batch.length, error instanceof Error ? error.message : String(error)))
    }
  }

  async #permitted(): Promise<void> {
    const { throttle, clock } = this.#options
    if (!throttle) return
    const now = clock.monotonic()
    this.#tokens = Math.min(throttle.burst, this.#tokens + ((now - this.#tokensAtMs) / 1000) * throttle.qps)
    this.#tokensAtMs = now
    this.#tokens--
    if (this.#tokens < 0) await clock.sleep((-this.#tokens / throttle.qps) * 1000)
  }
}
