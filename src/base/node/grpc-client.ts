/**
 * gRPC in clear text, mostly to a server of this machine on a Unix socket (a container runtime, a plugin): unary calls of raw message bytes, each with a
 * deadline and a bound on its answer, and streams of answers. It connects on first use and again after a loss; it retries nothing.
 */
import { connect, constants, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2'
import { connect as connectSocket } from 'node:net'
import type { Clock } from '../clock.js'
import { messageOf } from '../errors.js'
import { dialText } from './dial-text.js'
import { frameMessage, MessageError, MessageReader } from './grpc-framing.js'

export interface GrpcClientOptions {
  /** A Unix socket, or an address. */
  readonly socketPath?: string
  readonly address?: { readonly host: string; readonly port: number }
  readonly clock: Clock
  /** Upstream's bound on what a runtime may answer: 16 MiB. */
  readonly answerBytesMax?: number
}

/** What the server answered, or this client's own verdict, in gRPC's terms. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError'
  readonly code: number
  readonly description: string

  constructor(code: number, description: string) {
    super(`rpc error: code = ${grpcCodeNames[code] ?? `Code(${code})`} desc = ${description}`)
    this.code = code
    this.description = description
  }
}

export const grpcCode = { deadlineExceeded: 4, notFound: 5, unimplemented: 12, internal: 13, unavailable: 14 } as const

const grpcCodeNames = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
]

const headBytes = 5
const windowBytes = 4 * 2 ** 20

export class GrpcClient {
  readonly #options: GrpcClientOptions
  #session: ClientHttp2Session | undefined
  #closed = false

  constructor(options: GrpcClientOptions) {
    this.#options = options
  }

  async call(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { clock, answerBytesMax = 16 * 2 ** 20 } = this.#options
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      let size = 0
      let status: IncomingHttpHeaders = {}
      let failure: GrpcError | undefined
      const stream = this.#connected().request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
        'user-agent': 'quorate',
        'grpc-timeout': timeoutHeader(timeoutMs),
      })
      const give = (error: GrpcError) => {
        failure ??= error
        stream.close(constants.NGHTTP2_CANCEL)
      }
      const cancel = clock.timer(timeoutMs, () => give(new GrpcError(grpcCode.deadlineExceeded, 'context deadline exceeded')))
      stream.on('response', (headers) => {
        if (headers['grpc-status'] !== undefined || headers[':status'] !== 200) status = headers
      })
      stream.on('trailers', (headers) => {
        status = headers
      })
      stream.on('data', (chunk: Buffer) => {
        size += chunk.length
        if (size > answerBytesMax + headBytes)
          give(new GrpcError(8, `grpc: received message larger than max (${size} vs. ${answerBytesMax})`))
        else chunks.push(chunk)
      })
      stream.on('error', (error) => {
        failure ??= this.#unreached(error)
      })
      stream.once('close', () => {
        cancel()
        const error = failure ?? verdict(status)
        if (error) return reject(error)
        try {
          resolve(onlyMessage(Buffer.concat(chunks)))
        } catch (cause) {
          reject(new GrpcError(grpcCode.internal, messageOf(cause)))
        }
      })
      stream.end(frameMessage(request))
    })
  }

  /** The messages that a server sends for one request, until it ends; throws a GrpcError when it does not end well. */
  async *stream(path: string, request: Uint8Array): AsyncIterable<Uint8Array> {
    const { answerBytesMax = 16 * 2 ** 20 } = this.#options
    const stream = this.#connected().request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      'user-agent': 'quorate',
    })
    let status: IncomingHttpHeaders = {}
    stream.on('response', (headers) => {
      if (headers['grpc-status'] !== undefined || headers[':status'] !== 200) status = headers
    })
    stream.on('trailers', (headers) => {
      status = headers
    })
    stream.end(frameMessage(request))
    const reader = new MessageReader(answerBytesMax)
    try {
      for await (const chunk of stream as AsyncIterable<Buffer>) yield* reader.push(chunk)
    } catch (error) {
      if (error instanceof MessageError) throw new GrpcError(grpcCode.internal, error.message)
      throw this.#unreached(error as Error)
    } finally {
      stream.close(constants.NGHTTP2_CANCEL)
    }
    const error = verdict(status)
    if (error) throw error
    if (reader.hasPartialMessage) throw new GrpcError(grpcCode.internal, 'the stream ended inside a message')
  }

  /** Connects where there is no connection. Resolves with when it ends; rejects when there can be none. */
  async connection(): Promise<{ readonly lost: Promise<void> }> {
    const session = this.#connected()
    const lost = new Promise<void>((resolve) => session.once('close', resolve))
    if (session.connecting)
      await new Promise<void>((resolve, reject) => {
        session.once('connect', () => resolve())
        session.once('error', (error: Error) => reject(this.#unreached(error)))
        session.once('close', () => reject(new GrpcError(grpcCode.unavailable, 'the connection was lost')))
      })
    return { lost }
  }

  /** A stream that waited for the connection names what became of that as its cause. */
  #unreached({ message, cause }: Error): GrpcError {
    const { socketPath = '', address } = this.#options
    const why = cause instanceof Error ? `transport: Error while dialing: ${dialText(cause, address ?? { socketPath })}` : message
    return new GrpcError(grpcCode.unavailable, `connection error: desc = ${JSON.stringify(why)}`)
  }

  close(): void {
    this.#closed = true
    this.#session?.destroy()
    this.#session = undefined
  }

  #connected(): ClientHttp2Session {
    if (this.#closed) throw new GrpcError(1, 'the client was closed')
    if (this.#session && !this.#session.closed && !this.#session.destroyed) return this.#session
    const session = connect('http://localhost', {
      createConnection: () => {
        const { socketPath = '', address } = this.#options
        return address ? connectSocket(address) : connectSocket(socketPath)
      },
      settings: { initialWindowSize: windowBytes, enablePush: false },
    })
    const forget = () => {
      if (this.#session === session) this.#session = undefined
    }
    session.on('error', forget)
    session.once('goaway', forget)
    session.once('close', forget)
    session.once('connect', () => {
      if (!session.destroyed) session.setLocalWindowSize(windowBytes)
    })
    // What waits for an answer keeps the process; an idle connection does not.
    session.unref()
    this.#session = session
    return session
  }
}

/** Eight digits at most, and no fraction: a server resets the stream over any other (gRPC over HTTP/2). */
function timeoutHeader(timeoutMs: number): string {
  return `${Math.min(Math.max(Math.ceil(timeoutMs), 1), 99_999_999)}m`
}

/** Returns the message of a unary response. Throws MessageError unless there is exactly one. */
function onlyMessage(bytes: Buffer): Buffer {
  const reader = new MessageReader()
  const [message, extra] = reader.push(bytes)
  if (!message || extra || reader.hasPartialMessage) throw new MessageError('the response is not exactly one complete message')
  return message
}

function verdict(status: IncomingHttpHeaders): GrpcError | undefined {
  const grpc = status['grpc-status']
  if (grpc === '0') return undefined
  if (typeof grpc === 'string') return new GrpcError(Number(grpc), messageText(String(status['grpc-message'] ?? '')))
  return new GrpcError(grpcCode.unavailable, 'the connection was lost')
}

/** grpc-message is percent-encoded. */
function messageText(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
