import type { Wait } from '../base/node/backpressure.js'

const queuedBytesMax = 256 * 1024

/** An asynchronous queue of the data that arrives on one stream channel. */
export class Incoming<T> implements AsyncIterable<T> {
  readonly #items: T[] = []
  #queuedBytes = 0
  #wake: () => void = () => undefined
  #room: Promise<void> | undefined
  #resolveRoom: () => void = () => undefined
  #ended = false

  /** Asks the source to wait while the queue is full. */
  push(item: T): Wait {
    if (this.#ended) return
    this.#items.push(item)
    this.#queuedBytes += bytesOf(item)
    this.#wake()
    if (this.#queuedBytes < queuedBytesMax) return
    this.#room ??= new Promise((resolve) => {
      this.#resolveRoom = resolve
    })
    return this.#room
  }

  /** Releases a waiting source and drops what it pushes later. The queued items can still be read. */
  end(): void {
    this.#ended = true
    this.#wake()
    this.#release()
  }

  #release(): void {
    this.#room = undefined
    this.#resolveRoom()
  }

  async *[Symbol.asyncIterator](): AsyncIterator<T> {
    for (;;) {
      while (this.#items.length > 0) {
        const item = this.#items.shift() as T
        this.#queuedBytes -= bytesOf(item)
        if (this.#queuedBytes < queuedBytesMax) this.#release()
        yield item
      }
      if (this.#ended) return
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }
}

function bytesOf(item: unknown): number {
  return item instanceof Uint8Array ? item.length : 0
}
