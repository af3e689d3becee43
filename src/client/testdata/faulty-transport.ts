/** A transport that simulates network failures and server restarts by breaking streams and replacing responses. */
import { ConnectionError, type Transport, type TransportRequest, type TransportResponse, type TransportStream } from '../client.js'

const encoder = new TextEncoder()

/** The response to a write with a stale resource version. */
export const conflict: TransportResponse = {
  status: 409,
  headers: {},
  body: encoder.encode(JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'Conflict', code: 409 })),
}

export class FaultyTransport implements Transport {
  readonly #inner: Transport
  readonly #cuts = new Set<() => void>()
  /** The path of every request. */
  readonly paths: string[] = []
  /** While true nothing gets through. */
  down = false
  /** Returns a response in place of the server's, or undefined to forward the request. */
  intercept: (request: TransportRequest) => TransportResponse | undefined = () => undefined

  constructor(inner: Transport) {
    this.#inner = inner
  }

  async request(request: TransportRequest): Promise<TransportResponse> {
    this.#check(request)
    return this.intercept(request) ?? this.#inner.request(request)
  }

  async stream(request: TransportRequest): Promise<TransportStream> {
    this.#check(request)
    const instead = this.intercept(request)
    if (instead) return { ...instead, body: once(instead.body) }
    const cut = new AbortController()
    const signal = request.signal ? AbortSignal.any([request.signal, cut.signal]) : cut.signal
    const stream = await this.#inner.stream({ ...request, signal })
    const onCut = () => cut.abort()
    this.#cuts.add(onCut)
    return { ...stream, body: untilCut(stream.body, cut.signal, () => this.#cuts.delete(onCut)) }
  }

  /** Breaks every open stream. */
  cut(): void {
    for (const cut of this.#cuts) cut()
  }

  close(): Promise<void> {
    return this.#inner.close()
  }

  #check(request: TransportRequest): void {
    this.paths.push(request.path)
    if (this.down) throw new ConnectionError('connect ECONNREFUSED')
  }
}

/** Returns a JSON response for `intercept`. */
export function answer(status: number, body: unknown): TransportResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: encoder.encode(`${JSON.stringify(body)}\n`) }
}

async function* untilCut(body: AsyncIterable<Uint8Array>, cut: AbortSignal, done: () => void): AsyncIterable<Uint8Array> {
  try {
    yield* body
    if (cut.aborted) throw new ConnectionError('read ECONNRESET')
  } finally {
    done()
  }
}

async function* once(chunk: Uint8Array): AsyncIterable<Uint8Array> {
  yield chunk
}
