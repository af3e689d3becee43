/**
 * Quorate's own gRPC client, for etcd. It sends raw message bytes to one endpoint, connects on first use and again after a failure, and
 * never retries a call. Every failure is an RpcError that reports whether the request may have been applied.
 * bench/grpc.bench.ts compares it with @grpc/grpc-js, which all other callers use (`client.ts`).
 */
import { constants, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2'
import type { Cancel, Clock } from '../../clock.js'
import { messageOf } from '../../errors.js'
import { scaled } from '../../timeout-scale.js'
import { connectHttp2 } from '../http2-connect.js'
import { keepAlive } from '../http2-keep-alive.js'
import { partialChainTrust } from '../trust.js'
import { frameMessage, MessageReader } from './framing.js'
import { grpcCode } from './status.js'

export interface ChannelTls {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
}

export interface ChannelOptions {
  /** http://host:port or https://host:port. */
  readonly url: string
  readonly tls?: ChannelTls
  readonly clock: Clock
  /** Defaults to 2 seconds, which suits a caller that can try other members. */
  readonly connectTimeoutMs?: number
}

/** The status that the server returned, or a failure of the channel with a matching gRPC code. */
export class RpcError extends Error {
  override readonly name = 'RpcError'
  constructor(
    readonly code: number,
    message: string,
    /** False only when the request was never handed to the peer. */
    readonly sent: boolean,
  ) {
    super(message)
  }
}

export interface UnaryOptions {
  readonly metadata?: Readonly<Record<string, string>>
  /** Cancels the call. The outcome of the request is then unknown. */
  readonly signal?: AbortSignal | undefined
  /** Receives a function that cancels the call in the same way. For a call that is rarely canceled, it is much cheaper than a signal. */
  readonly onStart?: ((cancel: Cancel) => void) | undefined
}

export interface StreamHandlers {
  message(bytes: Buffer): void
  /** Called once. The error is undefined if the server ended the stream with the status OK. */
  end(error: RpcError | undefined): void
}

export interface Stream {
  send(bytes: Uint8Array): void
  /** Stops sending. Responses continue to arrive. */
  end(): void
  close(): void
}

const defaultConnectMs = 2_000
const windowBytes = 16 * 2 ** 20
/** etcd closes connections that are pinged more often than every 5 s. */
const pings = { pingEveryMs: 6_000, pingTimeoutMs: 2_000 }

export class Channel {
  readonly url: string
  readonly #options: ChannelOptions
  #session: Promise<ClientHttp2Session> | undefined
  #closed = false

  constructor(options: ChannelOptions) {
    this.#options = options
    this.url = options.url
  }

  async unary(path: string, request: Uint8Array, timeoutMs: number, options: UnaryOptions = {}): Promise<Buffer> {
    const { metadata = {}, signal, onStart } = options
    const session = await this.#connected()
    return new Promise((resolve, reject) => {
      let answer: Buffer | undefined
      let ended = false
      const finish = (error: RpcError | undefined) => {
        if (ended) return
        ended = true
        cancel()
        signal?.removeEventListener('abort', onAbort)
        if (error) reject(error)
        else if (answer === undefined) reject(new RpcError(grpcCode.internal, 'the response has no message', true))
        else resolve(answer)
      }
      const stream = openStream(session, path, metadata, { message: (bytes) => (answer = bytes), end: finish })
      const giveUp = (error: RpcError) => {
        if (ended) return
        finish(error)
        stream.close(constants.NGHTTP2_CANCEL)
      }
      const onAbort = () => giveUp(new RpcError(grpcCode.cancelled, 'the call was canceled', true))
      signal?.addEventListener('abort', onAbort)
      const cancel = this.#options.clock.timer(timeoutMs, () =>
        // If this process was busy for that long, the response may have arrived already. Read it first.
        setImmediate(() => giveUp(new RpcError(grpcCode.deadlineExceeded, `no response within ${Math.round(timeoutMs)} ms`, true))),
      )
      stream.end(frameMessage(request))
      onStart?.(onAbort)
    })
  }

  async stream(path: string, metadata: Readonly<Record<string, string>>, handlers: StreamHandlers): Promise<Stream> {
    const session = await this.#connected()
    const stream = openStream(session, path, metadata, handlers)
    return {
      send: (bytes) => void (stream.writable && stream.write(frameMessage(bytes))),
      end: () => void stream.end(),
      close: () => stream.close(constants.NGHTTP2_CANCEL),
    }
  }

  /** Drops the connection and its calls. The next call reconnects. */
  reset(): void {
    const session = this.#session
    this.#session = undefined
    session?.then(
      // Node's HTTP/2 crashes if a session is destroyed inside one of its own callbacks.
      (each) => setImmediate(() => each.destroy()),
      () => undefined,
    )
  }

  close(): void {
    this.#closed = true
    this.reset()
  }

  #connected(): Promise<ClientHttp2Session> {
    if (this.#closed) return Promise.reject(new RpcError(grpcCode.cancelled, 'the channel was closed', false))
    if (this.#session) return this.#session
    const session = openSession(this.#options, () => {
      if (this.#session === session) this.#session = undefined
    })
    this.#session = session
    session.catch(() => {
      if (this.#session === session) this.#session = undefined
    })
    return session
  }
}

function openSession(
  { url, tls, clock, connectTimeoutMs = scaled(defaultConnectMs) }: ChannelOptions,
  onClose: () => void,
): Promise<ClientHttp2Session> {
  return new Promise((resolve, reject) => {
    const { session, giveUp } = connectHttp2(url, {
      ...(url.startsWith('https:') ? { ...tls, ...partialChainTrust, minVersion: 'TLSv1.2' as const } : {}),
      settings: { initialWindowSize: windowBytes, enablePush: false },
    })
    let cause = 'the connection was closed'
    let cancelPing: Cancel = () => undefined
    const cancelConnect = clock.timer(connectTimeoutMs, () => {
      giveUp(`no connection within ${connectTimeoutMs} ms`)
    })
    session.once('connect', () => {
      cancelConnect()
      if (session.destroyed) return
      session.setLocalWindowSize(windowBytes)
      cancelPing = keepAlive(session, clock, pings)
      resolve(session)
    })
    session.on('error', (error) => {
      cause = error.message
    })
    // After GOAWAY, the peer finishes the calls in flight, but new calls need a new connection.
    session.once('goaway', onClose)
    session.once('close', () => {
      cancelConnect()
      cancelPing()
      onClose()
      reject(new RpcError(grpcCode.unavailable, `${url}: ${cause}`, false))
    })
  })
}

function openStream(
  session: ClientHttp2Session,
  path: string,
  metadata: Readonly<Record<string, string>>,
  handlers: StreamHandlers,
): ClientHttp2Stream {
  let stream: ClientHttp2Stream
  try {
    stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      'user-agent': 'quorate',
      ...metadata,
    })
  } catch (error) {
    // The session has closed, or started to close, since the caller got it.
    throw new RpcError(grpcCode.unavailable, messageOf(error), false)
  }
  const reader = new MessageReader()
  let status: IncomingHttpHeaders = {}
  let failure: Error | undefined
  stream.on('response', (headers) => {
    // A response without messages may have its status here.
    if (headers['grpc-status'] !== undefined || headers[':status'] !== 200) status = headers
  })
  stream.on('trailers', (headers) => {
    status = headers
  })
  stream.on('data', (chunk: Buffer) => {
    try {
      for (const bytes of reader.push(chunk)) handlers.message(bytes)
    } catch (error) {
      stream.destroy(error as Error)
    }
  })
  stream.on('error', (error) => {
    failure = error
  })
  stream.once('close', () => handlers.end(errorOfStatus(status, failure, stream)))
  return stream
}

function errorOfStatus(status: IncomingHttpHeaders, failure: Error | undefined, stream: ClientHttp2Stream): RpcError | undefined {
  const grpc = status['grpc-status']
  if (grpc === '0') return undefined
  if (typeof grpc === 'string') return new RpcError(Number(grpc), messageText(status['grpc-message']), true)
  if (status[':status'] !== undefined)
    return new RpcError(grpcCode.unavailable, `expected a gRPC response, but received HTTP ${status[':status']}`, true)
  const refused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM
  return new RpcError(grpcCode.unavailable, failure?.message ?? 'the connection was lost', !refused)
}

/** grpc-message is percent-encoded. */
function messageText(text: string | string[] | undefined): string {
  try {
    return decodeURIComponent(String(text ?? ''))
  } catch {
    return String(text)
  }
}
