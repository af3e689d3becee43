/**
 * Limits concurrent requests and queues the rest in order. As in client-go, a 429 or 5xx response with Retry-After is retried up to ten
 * times. Streams are exempt, because watches are long-running.
 */
import type { Clock } from '../base/clock.js'
import type { Transport, TransportRequest, TransportResponse } from './client.js'

export interface RetryingTransportOptions {
  readonly clock: Clock
  /** The maximum number of concurrent requests. */
  readonly inFlightMax?: number | undefined
  /** The longest total wait between the attempts of one request. A response that asks for more is returned. Defaults to a minute. */
  readonly waitMsMax?: number
}

/** A third of the API server's default limit on concurrent writes, which several components share. */
const inFlightDefault = 64
const triesMax = 10

export function retryingTransport(inner: Transport, options: RetryingTransportOptions): Transport {
  const { clock, inFlightMax = inFlightDefault, waitMsMax = 60_000 } = options
  const slots = new RequestSlots(inFlightMax)
  const once = async (request: TransportRequest): Promise<TransportResponse> => {
    const waiting = slots.enter(request.signal)
    if (waiting) await waiting
    try {
      return await inner.request(request)
    } finally {
      slots.leave()
    }
  }
  return {
    async request(request) {
      let waitedMs = 0
      for (let tries = 1; ; tries++) {
        const response = await once(request)
        const waitMs = retryAfterMs(response)
        if (waitMs === undefined || tries > triesMax || waitedMs + waitMs > waitMsMax) return response
        waitedMs += waitMs
        await clock.sleep(waitMs, request.signal)
      }
    },
    stream: (request) => inner.stream(request),
    close: () => inner.close(),
  }
}

function retryAfterMs({ status, headers }: TransportResponse): number | undefined {
  if (status !== 429 && status < 500) return undefined
  const seconds = Number(headers['retry-after'] || Number.NaN)
  return seconds >= 0 ? seconds * 1000 : undefined
}

/** Admits a fixed number of requests at a time, in the order of their arrival. */
export class RequestSlots {
  #free: number
  #queue: (() => void)[] = []
  #head = 0

  constructor(count: number) {
    this.#free = count
  }

  /** Returns undefined if a slot is free. Otherwise returns a promise for a slot, which rejects on abort. */
  enter(signal: AbortSignal | undefined): Promise<void> | undefined {
    if (this.#free > 0) {
      this.#free--
      return undefined
    }
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        isGone = true
        reject(signal?.reason as Error)
      }
      let isGone = false
      if (signal?.aborted) return onAbort()
      signal?.addEventListener('abort', onAbort, { once: true })
      this.#queue.push(() => {
        signal?.removeEventListener('abort', onAbort)
        // An aborted waiter passes its slot to the next one.
        if (isGone) this.leave()
        else resolve()
      })
    })
  }

  leave(): void {
    if (this.#head === this.#queue.length) {
      this.#free++
      return
    }
    const next = this.#queue[this.#head++]
    if (this.#head > 256 && this.#head * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#head)
      this.#head = 0
    }
    next?.()
  }
}
