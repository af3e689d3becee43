/**
 * Quorate's own gRPC server, for the etcd API and the kubelet's sockets. Its methods exchange raw message bytes. It limits the size of a
 * message, and stops writing to a stream that the client does not read. bench/grpc.bench.ts compares it with @grpc/grpc-js.
 */
import { createSecureServer, createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2'
import { unzipSync } from 'node:zlib'
import { messageOf } from '../../errors.js'
import { type Decompress, frameMessage, MessageError, MessageReader } from './framing.js'
import { type HttpOne, serveHttpOne, sharedPlaintextServer } from './http-one.js'
import { type GrpcServer, type ListenAddress, listen, messageBytesMax } from './listen.js'
import { grpcCode, RpcHandlerError } from './status.js'

/** The server's end of one call. */
export interface Call {
  /** False when the peer reads too slowly: wait for `onDrain`. */
  send(bytes: Uint8Array): boolean
  end(error?: RpcHandlerError): void
  onDrain: () => void
}

export interface CallHandlers {
  message(bytes: Buffer): void
  /** The peer has sent its last message. */
  finished?(): void
  /** Called when the call ends, for any reason. */
  closed(): void
}

export type Method =
  | { readonly unary: (request: Buffer) => Promise<Uint8Array> }
  /** One request and many responses. */
  | { readonly serverStream: (request: Buffer) => AsyncIterable<Uint8Array> }
  | { readonly stream: (call: Call) => CallHandlers }

export type Methods = ReadonlyMap<string, Method>

const windowBytes = 4 * 2 ** 20

/** `httpOne` serves HTTP/1.1 on the same port. Without it, such connections are rejected. */
export function serveGrpc(methods: Methods, address: ListenAddress, httpOne?: HttpOne): Promise<GrpcServer> {
  const settings = { initialWindowSize: windowBytes, maxConcurrentStreams: 2 ** 31 - 1 }
  const tls = 'path' in address ? undefined : address.tls
  const server: Http2Server = tls
    ? createSecureServer({
        ...tls,
        settings,
        minVersion: 'TLSv1.2',
        requestCert: Boolean(tls.ca),
        rejectUnauthorized: Boolean(tls.ca),
        allowHTTP1: httpOne !== undefined,
      })
    : createServer({ settings })
  const listener = !httpOne ? server : tls ? serveHttpOne(server, httpOne) : sharedPlaintextServer(server, httpOne)
  server.on('session', (session) => {
    // Node closes the session automatically. Without a listener, the error would terminate the process.
    session.on('error', () => undefined)
  })
  server.on('stream', (stream, headers) => {
    stream.on('error', () => undefined)
    stream.session?.setLocalWindowSize(windowBytes * 2)
    const path = String(headers[':path'])
    if (headers[':method'] !== 'POST' || !String(headers['content-type']).startsWith('application/grpc')) {
      if (!isOver(stream)) stream.respond({ ':status': 415 }, { endStream: true })
      return
    }
    const method = methods.get(path)
    const isZipped = ['gzip', 'deflate'].includes(String(headers['grpc-encoding']))
    if (method) serve(stream, method, isZipped ? unzip : undefined)
    else
      respondWithStatus(
        stream,
        new RpcHandlerError(
          grpcCode.unimplemented,
          `unknown method ${path.slice(path.lastIndexOf('/') + 1)} for service ${path.slice(1, path.lastIndexOf('/'))}`,
        ),
      )
  })
  return listen(listener, address)
}

/** Serves synchronous unary methods on a socket. If a handler throws, the client receives Unknown and the error's message. */
export function serveUnary(handlers: ReadonlyMap<string, (request: Uint8Array) => Uint8Array>, socketPath: string): Promise<GrpcServer> {
  const methods = new Map<string, Method>()
  for (const [path, handler] of handlers) methods.set(path, { unary: async (request) => handler(request) })
  return serveGrpc(methods, { path: socketPath })
}

function unzip(message: Buffer): Buffer {
  try {
    return unzipSync(message, { maxOutputLength: messageBytesMax })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') throw error
    throw new MessageError(`received message larger than max (${messageBytesMax}) after decompression`)
  }
}

function serve(stream: ServerHttp2Stream, method: Method, decompress: Decompress | undefined): void {
  const call = new StreamCall(stream)
  const handlers = 'stream' in method ? method.stream(call) : single(method, call)
  const reader = new MessageReader(messageBytesMax, decompress)
  stream.on('data', (chunk: Buffer) => {
    try {
      for (const bytes of reader.push(chunk)) handlers.message(bytes)
    } catch (error) {
      call.end(
        error instanceof MessageError
          ? new RpcHandlerError(grpcCode.resourceExhausted, `grpc: ${error.message}`)
          : error instanceof RpcHandlerError
            ? error
            : new RpcHandlerError(grpcCode.internal, messageOf(error)),
      )
    }
  })
  stream.once('end', () => handlers.finished?.())
  stream.once('close', () => handlers.closed())
}

/** Returns the handlers for a call with one request. */
function single(method: Exclude<Method, { stream: unknown }>, call: StreamCall): CallHandlers {
  let request: Buffer | undefined
  const answer = async (bytes: Buffer) => {
    if ('unary' in method) call.send(await method.unary(bytes))
    else for await (const each of method.serverStream(bytes)) if (!call.send(each)) await call.drained()
  }
  return {
    message(bytes) {
      if (request) throw new RpcHandlerError(grpcCode.internal, 'more than one request message')
      request = bytes
      answer(bytes).then(
        () => call.end(),
        (error: unknown) => call.end(error instanceof RpcHandlerError ? error : new RpcHandlerError(grpcCode.unknown, messageOf(error))),
      )
    },
    finished() {
      if (!request) call.end(new RpcHandlerError(grpcCode.internal, 'no request message'))
    },
    closed() {},
  }
}

class StreamCall implements Call {
  readonly #stream: ServerHttp2Stream
  #ended = false
  onDrain: () => void = () => undefined

  constructor(stream: ServerHttp2Stream) {
    this.#stream = stream
    stream.on('drain', () => this.onDrain())
  }

  send(bytes: Uint8Array): boolean {
    if (this.#ended || isOver(this.#stream)) return true
    this.#respond()
    return this.#stream.write(frameMessage(bytes))
  }

  end(error?: RpcHandlerError): void {
    if (this.#ended || isOver(this.#stream)) return
    this.#ended = true
    if (error && !this.#stream.headersSent) return respondWithStatus(this.#stream, error)
    this.#respond()
    this.#stream.once('wantTrailers', () => this.#stream.sendTrailers(statusOf(error)))
    this.#stream.end()
  }

  /** Resolves when the stream accepts writes again, or when the call ends. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#stream.destroyed || !this.#stream.writableNeedDrain) return resolve()
      this.#stream.once('drain', resolve)
      this.#stream.once('close', resolve)
    })
  }

  #respond(): void {
    if (!this.#stream.headersSent) this.#stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
  }
}

/** True as soon as the client cancels the call. Node destroys the stream a little later, but a response on it throws immediately. */
function isOver(stream: ServerHttp2Stream): boolean {
  return stream.closed || stream.destroyed
}

/** Sends a response that has only a status. */
function respondWithStatus(stream: ServerHttp2Stream, error: RpcHandlerError): void {
  if (isOver(stream)) return
  stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...statusOf(error) }, { endStream: true })
}

function statusOf(error: RpcHandlerError | undefined): Record<string, string> {
  if (!error) return { 'grpc-status': '0' }
  // Only these characters need escaping, and @grpc/grpc-js does not decode escapes of others, such as the colon.
  const message = error.message.replaceAll(/[^ -$&-~]+/g, encodeURIComponent)
  return { 'grpc-status': String(error.code), 'grpc-message': message }
}
