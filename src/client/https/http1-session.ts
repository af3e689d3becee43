/** A pool of HTTP/1.1 connections, for plain HTTP and for front ends without HTTP/2. Each watch occupies one connection. */
import { Agent, type ClientRequest, type IncomingMessage, type OutgoingHttpHeaders, request as httpRequest } from 'node:http'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { messageOf } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { ConnectionError, NotSent, TimedOut, type TransportRequest, type TransportResponse, type TransportStream } from '../client.js'
import { type Dial, forwardingProxy, type Route } from './dial.js'
import { pathPrefix, plainHeaders, responseTimeoutMs, type Session } from './session.js'
import { proxyHeaders } from './tunnel.js'

/** Shorter than the 5 s after which common servers close an idle connection: a write must not race with that. */
const idleMs = 4_000
/** HTTP/1.1 has no ping, so TCP keep-alive detects a dead peer under a quiet watch. */
const tcpKeepAliveMs = 15_000

export class Http1Session implements Session {
  readonly #route: Route
  readonly #dial: Dial
  readonly #agent = new Agent({ keepAlive: true, keepAliveMsecs: tcpKeepAliveMs, timeout: idleMs })
  /** The connection on which the protocol was negotiated, until a request takes it. */
  #first: Socket | undefined
  #isDestroyed = false

  constructor(first: Socket, route: Route, dial: Dial) {
    this.#first = first
    this.#route = route
    this.#dial = dial
    const createConnection = (_: unknown, done: (error: Error | null, socket?: Socket) => void) =>
      void this.#connect().then(
        (socket) => done(null, socket),
        (error) => done(new NotSent(`${route.url.origin}: ${messageOf(error)}`)),
      )
    Object.assign(this.#agent, { createConnection })
  }

  request(request: TransportRequest, headers: OutgoingHttpHeaders): Promise<TransportResponse> {
    return this.#exchange(request, headers, buffer)
  }

  stream(request: TransportRequest, headers: OutgoingHttpHeaders): Promise<TransportStream> {
    return this.#exchange(request, headers, async (response) => bodyOf(response, request.signal))
  }

  isOpen(): boolean {
    return !this.#isDestroyed
  }

  /** The other idle connections are probably as dead as the one that failed. */
  recover(): boolean {
    this.close()
    return true
  }

  /** Busy connections close when they have been idle for `idleMs`, and do not keep the process alive meanwhile. */
  close(): void {
    this.#first?.destroy()
    for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy()
  }

  destroy(): void {
    this.#isDestroyed = true
    this.#first?.destroy()
    this.#agent.destroy()
  }

  async #connect(): Promise<Socket> {
    const first = this.#first
    this.#first = undefined
    const socket = first && !first.destroyed ? first : await this.#dial(['http/1.1'])
    if (!this.#isDestroyed) return socket.setKeepAlive(true, tcpKeepAliveMs)
    socket.destroy()
    throw new Error('the client has been closed')
  }

  #open({ method, path, body }: TransportRequest, headers: OutgoingHttpHeaders): ClientRequest {
    const { url } = this.#route
    const proxy = forwardingProxy(this.#route)
    headers.host = url.host
    // Node sends the body of a DELETE without any framing unless it is given the length.
    if (body) headers['content-length'] = body.length
    if (proxy) Object.assign(headers, proxyHeaders(proxy))
    try {
      return httpRequest({ agent: this.#agent, method, path: (proxy ? url.origin : '') + pathPrefix(url) + path, headers })
    } catch (error) {
      throw new NotSent(messageOf(error))
    }
  }

  /** The signal and the time limit apply until `read` has finished. */
  async #exchange<Body>(request: TransportRequest, headers: OutgoingHttpHeaders, read: (response: IncomingMessage) => Promise<Body>) {
    const { signal, timeoutMs = scaled(responseTimeoutMs) } = request
    signal?.throwIfAborted()
    const outgoing = this.#open(request, headers)
    let fail: (error: unknown) => void = () => undefined
    const onAbort = () => fail(signal?.reason)
    const cancelTimer = this.#route.clock.timer(timeoutMs, () => fail(new TimedOut(`no response within ${timeoutMs} ms`)))
    signal?.addEventListener('abort', onAbort, { once: true })
    try {
      return await new Promise<{ status: number; headers: Record<string, string>; body: Body }>((resolve, reject) => {
        fail = reject
        const onLoss = (error: unknown) => reject(lossOf(error))
        outgoing.on('error', onLoss).end(request.body)
        outgoing.once('response', (response) => {
          const head = { status: response.statusCode ?? 0, headers: plainHeaders(response.headers) }
          read(response).then((body) => resolve({ ...head, body }), onLoss)
        })
      })
    } catch (error) {
      outgoing.destroy()
      throw error
    } finally {
      cancelTimer()
      signal?.removeEventListener('abort', onAbort)
    }
  }
}

const lossOf = (error: unknown): ConnectionError => (error instanceof ConnectionError ? error : new ConnectionError(messageOf(error)))

async function* bodyOf(response: IncomingMessage, signal: AbortSignal | undefined): AsyncIterable<Uint8Array> {
  const cancel = () => void response.destroy()
  if (signal?.aborted) cancel()
  else signal?.addEventListener('abort', cancel, { once: true })
  try {
    for await (const chunk of response) yield chunk as Buffer
  } catch (error) {
    if (!signal?.aborted) throw lossOf(error)
  } finally {
    signal?.removeEventListener('abort', cancel)
  }
}
