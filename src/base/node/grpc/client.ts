/**
 * The gRPC client for container runtimes, plugins and probes, built on @grpc/grpc-js. It sends raw message bytes. It connects
 * on first use and again after a failure, without backoff, and it never retries a call. The etcd client uses the faster `channel.ts`.
 */
import type { Socket } from 'node:net'
import type { Client, ServiceError } from '@grpc/grpc-js'
import type { Clock } from '../../clock.js'
import { type DialTarget, dialText } from '../dial-text.js'
import { GrpcError, grpcCode } from './status.js'

type Library = typeof import('./library.js')

export type GrpcClientOptions = { readonly clock: Clock } & (
  | { readonly socketPath: string }
  | {
      readonly address: { readonly host: string; readonly port: number }
      /** Uses TLS and accepts any certificate, which is safe only for a probe. */
      readonly unverifiedTls?: boolean
    }
)

/** Every method fails with a GrpcError. */
export class GrpcClient {
  readonly #clock: Clock
  readonly #target: DialTarget
  readonly #unverifiedTls: boolean
  readonly #sockets = new Set<Socket>()
  #client: Client | undefined
  #isClosed = false

  constructor(options: GrpcClientOptions) {
    this.#clock = options.clock
    this.#target = 'address' in options ? options.address : { socketPath: options.socketPath }
    this.#unverifiedTls = 'address' in options && options.unverifiedTls === true
  }

  async call(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const library = await import('./library.js')
    // The library's own deadlines use the wall clock, so this method sets the header and the timer itself.
    const metadata = new library.Metadata()
    metadata.set('grpc-timeout', timeoutHeader(timeoutMs))
    return new Promise((resolve, reject) => {
      const client = this.#current(library)
      const call = client.makeUnaryRequest(path, library.asBuffer, library.asBuffer, request, metadata, (error, response) => {
        cancelTimer()
        if (error) reject(this.#errorOf(error))
        else resolve(response as Buffer)
      })
      const cancelTimer = this.#clock.timer(timeoutMs, () => {
        reject(new GrpcError(grpcCode.deadlineExceeded, 'context deadline exceeded'))
        call.cancel()
      })
    })
  }

  /**
   * Yields the messages of a stream that should never end, such as ListAndWatch. Any end is an error, even one with the status OK:
   * the library drops an incomplete last message silently, so the stream may have been cut off.
   */
  async *stream(path: string, request: Uint8Array): AsyncIterable<Uint8Array> {
    const library = await import('./library.js')
    const call = this.#current(library).makeServerStreamRequest(path, library.asBuffer, library.asBuffer, request)
    // Canceling the call emits an error after the iteration has stopped listening.
    call.on('error', () => undefined)
    try {
      yield* call
    } catch (error) {
      throw this.#errorOf(error as ServiceError)
    } finally {
      call.cancel()
    }
    throw new GrpcError(grpcCode.unavailable, 'the server ended the stream')
  }

  /** Resolves once the client is connected. `lost` resolves when that connection ends. */
  async connection(): Promise<{ readonly lost: Promise<void> }> {
    const library = await import('./library.js')
    const { IDLE, CONNECTING, READY } = library.connectivityState
    const channel = this.#current(library).getChannel()
    for (;;) {
      const state = channel.getConnectivityState(true)
      if (state !== IDLE && state !== CONNECTING && state !== READY)
        throw new GrpcError(grpcCode.unavailable, 'cannot connect to the server')
      const changed = new Promise<void>((resolve) => channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => resolve()))
      if (state === READY) return { lost: changed }
      await changed
    }
  }

  /** Closes the connection and fails the calls that are in flight. */
  close(): void {
    this.#isClosed = true
    this.#client?.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** After a failed connection attempt, a library client rejects calls until its backoff ends. A new client connects immediately. */
  #current({ connectivityState, createClient }: Library): Client {
    if (this.#isClosed) throw new GrpcError(grpcCode.cancelled, 'the client was closed')
    if (this.#client && this.#client.getChannel().getConnectivityState(false) !== connectivityState.TRANSIENT_FAILURE) return this.#client
    this.#client?.close()
    this.#client = createClient(this.#target, this.#unverifiedTls, (socket) => {
      this.#sockets.add(socket)
      socket.once('close', () => this.#sockets.delete(socket))
      if (this.#isClosed) socket.destroy()
    })
    return this.#client
  }

  /** Rewords the library's own failures. Users search for grpc-go's messages, and callers take Unimplemented as the server's response. */
  #errorOf({ code, details }: ServiceError): GrpcError {
    if (details === 'No message received' || details === 'Too many responses received')
      return new GrpcError(grpcCode.internal, 'the response is not exactly one complete message')
    const dialCode = /^No connection established\. Last error: Error: connect (E[A-Z]+) /.exec(details)?.[1]
    if (dialCode) {
      const reason = dialText(Object.assign(new Error(details), { code: dialCode, syscall: 'connect' }), this.#target)
      return new GrpcError(code, `connection error: desc = ${JSON.stringify(`transport: Error while dialing: ${reason}`)}`)
    }
    return new GrpcError(code, details.replace(/^Received (message larger than max \(\d+) vs /, 'grpc: received $1 vs. '))
  }
}

/** The protocol allows at most eight digits and no fraction. A server resets the stream for any other value. */
function timeoutHeader(timeoutMs: number): string {
  return `${Math.min(Math.max(Math.ceil(timeoutMs), 1), 99_999_999)}m`
}
