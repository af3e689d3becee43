/** Holds back the watch events of chosen resources, so that a test decides what an informer sees together. */
import type { Transport } from '../client.js'

const decoder = new TextDecoder()
const encoder = new TextEncoder()
const expiry = `${JSON.stringify({ type: 'ERROR', object: { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'Expired', code: 410 } })}\n`

interface Feed {
  readonly held: string[]
  readonly ready: string[]
  wake(): void
}

export class HeldWatches {
  readonly #holding = new Set<string>()
  /** The latest watch of each resource. */
  readonly #feeds = new Map<string, Feed>()

  wrap(inner: Transport): Transport {
    return {
      request: (request) => inner.request(request),
      close: () => inner.close(),
      stream: async (request) => {
        const stream = await inner.stream(request)
        return { ...stream, body: this.#feed(/(\w+)\?/.exec(request.path)?.[1] ?? '', stream.body) }
      },
    }
  }

  hold(resource: string): void {
    this.#holding.add(resource)
  }

  /** Delivers the held events in one chunk. With a `count`, it delivers only that many and keeps holding. */
  release(resource: string, count?: number): void {
    if (count === undefined) this.#holding.delete(resource)
    const feed = this.#feeds.get(resource)
    feed?.ready.push(...feed.held.splice(0, count ?? feed.held.length))
    feed?.wake()
  }

  /** Replaces the held events with 410 Expired, so that the informer lists again. */
  expire(resource: string): void {
    this.#feeds.get(resource)?.held.splice(0, Number.POSITIVE_INFINITY, expiry)
    this.release(resource)
  }

  async *#feed(resource: string, body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const feed: Feed = { held: [], ready: [], wake: () => undefined }
    this.#feeds.set(resource, feed)
    let isOpen = true
    const read = async (): Promise<void> => {
      for await (const chunk of body) {
        feed[this.#holding.has(resource) ? 'held' : 'ready'].push(...decoder.decode(chunk).split(/(?<=\n)/))
        feed.wake()
      }
    }
    const close = (): void => {
      isOpen = false
      feed.wake()
    }
    read().then(close, close)
    while (isOpen || feed.ready.length > 0) {
      if (feed.ready.length > 0) yield encoder.encode(feed.ready.splice(0).join(''))
      else await new Promise<void>((resolve) => (feed.wake = resolve))
    }
  }
}
