/** A client transport that calls the API server directly. Requests pass through the same handlers as those over HTTPS. */
import { tooLarge } from '../api/status.js'
import { ConnectionError, type Transport, type TransportRequest, type TransportResponse, type TransportStream } from '../client/client.js'
import type { Credentials, UserInfo } from './authn/authenticator.js'
import type { ApiRequest, ByteSink, Headers, Responder } from './handler.js'

export interface Handle {
  (request: ApiRequest, responder: Responder): void
}

/** The caller's identity, either as a trusted user or as verified certificates. */
export type Caller =
  | { readonly user: UserInfo; readonly isNested?: true }
  | Pick<Credentials, 'certificate' | 'frontProxyCertificate' | 'untrustedCertificate'>

/** If `caller` is a function, it is called for each request. */
export function inProcessTransport(handle: Handle, caller: Caller | (() => Caller), options: { maxRequestBytes: number }): Transport {
  let closed = false
  const send = (request: TransportRequest, responder: Responder, disconnect: () => void) => {
    if (closed) throw new ConnectionError('the API server has been stopped')
    handle(apiRequest(request, typeof caller === 'function' ? caller() : caller, options.maxRequestBytes, disconnect), responder)
  }
  return {
    request: (request) =>
      new Promise<TransportResponse>((resolve, reject) => {
        const respond = (status: number, headers: Headers, chunks: readonly Uint8Array[]) =>
          resolve({ status, headers: flat(headers), body: chunks.length === 1 ? (chunks[0] as Uint8Array) : Buffer.concat(chunks) })
        // Proxied responses are always streamed, so collect the body.
        const stream = (status: number, headers: Headers) =>
          new BufferingSink((body) => resolve({ status, headers: flat(headers), body }), request.signal)
        try {
          send(request, { respond, stream }, () => reject(connectionLost()))
        } catch (error) {
          reject(error as Error)
        }
      }),
    stream: (request) =>
      new Promise<TransportStream>((resolve, reject) => {
        const respond = (status: number, headers: Headers, chunks: readonly Uint8Array[]) =>
          resolve({ status, headers: flat(headers), body: once(Buffer.concat(chunks)) })
        let pipe: Pipe | undefined
        let failure: Error | undefined
        const disconnect = () => {
          failure = connectionLost()
          reject(failure)
          pipe?.fail(failure)
        }
        const stream = (status: number, headers: Headers): ByteSink => {
          pipe = new Pipe(request.signal)
          if (failure) pipe.fail(failure)
          resolve({ status, headers: flat(headers), body: pipe })
          return pipe
        }
        try {
          send(request, { respond, stream }, disconnect)
        } catch (error) {
          reject(error as Error)
        }
      }),
    async close() {
      closed = true
    },
  }
}

const connectionLost = (): Error => new ConnectionError('the connection to the API server was lost')

/** The signal for requests that cannot be canceled. */
const never = new AbortController().signal

function apiRequest(request: TransportRequest, caller: Caller, maxRequestBytes: number, disconnect: () => void): ApiRequest {
  const question = request.path.indexOf('?')
  const path = decodeURIComponent(question < 0 ? request.path : request.path.slice(0, question))
  const headers = request.headers ?? {}
  const body = request.body ?? new Uint8Array(0)
  const headerValues = (name: string) => (headers[name] === undefined ? [] : [headers[name]])
  return {
    method: request.method,
    path,
    query: new URLSearchParams(question < 0 ? '' : request.path.slice(question + 1)),
    credentials: {
      header: (name) => headers[name],
      headerNames: () => Object.keys(headers),
      headerValues,
      ...('user' in caller ? {} : caller),
    },
    headerValues,
    async body() {
      if (body.length > maxRequestBytes) throw tooLarge(`limit is ${maxRequestBytes}`)
      return body
    },
    user: 'user' in caller ? caller.user : undefined,
    isNested: 'user' in caller ? caller.isNested : undefined,
    signal: request.signal ?? never,
    disconnect,
  }
}

function flat(headers: Headers): Record<string, string> {
  const joined: Record<string, string> = {}
  for (const name in headers) {
    const value = headers[name] as Headers[string]
    joined[name] = typeof value === 'string' ? value : value.join(', ')
  }
  return joined
}

async function* once(chunk: Uint8Array): AsyncIterable<Uint8Array> {
  yield chunk
}

/** Collects a streamed response into one buffer. */
class BufferingSink implements ByteSink {
  readonly #chunks: Uint8Array[] = []
  readonly #done: (body: Uint8Array) => void
  readonly #signal: AbortSignal | undefined

  constructor(done: (body: Uint8Array) => void, signal: AbortSignal | undefined) {
    this.#done = done
    this.#signal = signal
  }

  write(chunk: Uint8Array): boolean {
    this.#chunks.push(chunk)
    return true
  }

  drained(): Promise<void> {
    return Promise.resolve()
  }

  end(): void {
    this.#done(Buffer.concat(this.#chunks))
  }

  onClose(fn: () => void): void {
    this.#signal?.addEventListener('abort', fn, { once: true })
  }
}

/** The buffered bytes at which a pipe applies backpressure. */
const pipeBytesMax = 4 * 2 ** 20

/** Connects the server's sink to the client's stream. */
class Pipe implements ByteSink, AsyncIterable<Uint8Array> {
  readonly #closers = new Set<() => void>()
  #chunks: Uint8Array[] = []
  #bytes = 0
  #ended = false
  #gone = false
  #failure: Error | undefined
  #wakeReader: (() => void) | undefined
  #wakeWriters: (() => void)[] = []
  readonly #signal: AbortSignal | undefined
  readonly #onAbort = () => this.#close()

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal
    if (signal?.aborted) this.#close()
    else signal?.addEventListener('abort', this.#onAbort, { once: true })
  }

  write(chunk: Uint8Array): boolean {
    if (this.#gone || this.#ended) return true
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
    this.#wakeReader?.()
    return this.#bytes < pipeBytesMax
  }

  drained(): Promise<void> {
    if (this.#bytes < pipeBytesMax || this.#gone) return Promise.resolve()
    return new Promise((resolve) => this.#wakeWriters.push(resolve))
  }

  end(): void {
    this.#ended = true
    this.#wakeReader?.()
    this.#runClosers()
  }

  /** Makes the reader throw. */
  fail(error: Error): void {
    this.#failure = error
    this.#close()
  }

  onClose(fn: () => void): void {
    if (this.#gone || this.#ended) fn()
    else this.#closers.add(fn)
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    try {
      while (!this.#gone) {
        const chunks = this.#chunks
        this.#chunks = []
        this.#bytes = 0
        for (const wake of this.#wakeWriters.splice(0)) wake()
        yield* chunks
        if (this.#chunks.length > 0) continue
        if (this.#ended) return
        await new Promise<void>((resolve) => {
          this.#wakeReader = resolve
          if (this.#chunks.length > 0 || this.#ended || this.#gone) resolve()
        })
        this.#wakeReader = undefined
      }
      if (this.#failure) throw this.#failure
    } finally {
      this.#close()
    }
  }

  #close(): void {
    if (this.#gone) return
    this.#gone = true
    // The signal can outlive the stream, because an informer uses one signal for all its watches.
    this.#signal?.removeEventListener('abort', this.#onAbort)
    this.#chunks = []
    this.#wakeReader?.()
    for (const wake of this.#wakeWriters.splice(0)) wake()
    this.#runClosers()
  }

  #runClosers(): void {
    for (const closer of [...this.#closers]) closer()
    this.#closers.clear()
  }
}
