import type { Batch } from '../store.js'

/** The queue limit. A slower reader is detached from its lane, and resumes after it has drained the queue. */
const batchesMax = 20_000

/** One watch. Its lane adds batches to a queue, and its reader takes them. */
export class Subscriber {
  readonly prefix: string
  /** The first revision that the subscriber has not received. */
  next: number
  lane: { remove(subscriber: Subscriber): void } | undefined
  /** True if the subscriber was detached because its reader is slow. It must be attached again. */
  behind = false
  #queue: Batch[] = []
  #error: Error | undefined
  #wake: (() => void) | undefined

  constructor(prefix: string, from: number) {
    this.prefix = prefix
    this.next = from
  }

  get empty(): boolean {
    return this.#queue.length === 0
  }

  offer(batch: Batch): void {
    if (this.behind) return
    if (this.#queue.length >= batchesMax) {
      this.behind = true
      this.lane?.remove(this)
      return
    }
    const last = this.#queue[this.#queue.length - 1]
    // The new batch supersedes an unread progress batch.
    if (last && last.events.length === 0) this.#queue.pop()
    this.#queue.push(batch)
    this.next = batch.revision + 1
    this.wake()
  }

  /** Returns the queued batches. Once the queue is empty, it throws the error that ended the watch. */
  take(): Batch[] {
    if (this.#queue.length === 0 && this.#error) throw this.#error
    const batches = this.#queue
    this.#queue = []
    return batches
  }

  fail(error: Error): void {
    this.#error ??= error
    this.wake()
  }

  wake(): void {
    this.#wake?.()
    this.#wake = undefined
  }

  readable(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (this.#queue.length > 0 || this.#error || this.behind || signal.aborted) resolve()
      else this.#wake = resolve
    })
  }
}
