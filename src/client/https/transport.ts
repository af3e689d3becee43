/**
 * Connects to an API server over HTTP/2 if the server offers it, and HTTP/1.1 otherwise. One session, opened on demand, carries all
 * requests and watches.
 *
 * When the session is lost, requests in flight fail with a ConnectionError. A request is retried once if it is a GET or is known not to
 * have been processed.
 */
import { setMaxListeners } from 'node:events'
import type { OutgoingHttpHeaders } from 'node:http'
import type { TLSSocket } from 'node:tls'
import type { Clock } from '../../base/clock.js'
import {
  ConnectionError,
  NotSent,
  TimedOut,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  type TransportStream,
} from '../client.js'
import { dialer, type Route, type TlsOptions } from './dial.js'
import { Http1Session } from './http1-session.js'
import { openHttp2Session } from './http2-session.js'
import { withProgressTimeouts } from './progress-timeouts.js'
import type { Session } from './session.js'

export type { TlsOptions } from './dial.js'

export interface HttpsTransportOptions {
  /** https://HOST:PORT or http://HOST:PORT, with an optional path prefix. */
  readonly url: string
  /** A function is called for each request. If it returns a different object, a new session opens and the old one closes when idle. */
  readonly tls?: TlsOptions | (() => TlsOptions)
  /** The host to dial instead of the URL's. */
  readonly dialHost?: string
  /** An http, https or socks5 proxy. The environment's proxy variables are never consulted here. */
  readonly proxy?: URL
  /** Returns the bearer token. It is called for each request. */
  token?(): string | undefined
  /** Headers for every request, such as impersonation headers. An array is sent as repeated headers. */
  readonly headers?: Readonly<Record<string, string | readonly string[]>>
  readonly clock: Clock
  /** If true, timeouts measure a lack of progress, and a request that times out is not retried. Never set it for leader election. */
  readonly mayBeSlow?: boolean
}

/** One object, because a different one would start a new session for each request. */
const defaultTls: TlsOptions = {}

export function httpsTransport(options: HttpsTransportOptions): Transport {
  return new HttpsTransport(options)
}

class HttpsTransport implements Transport {
  readonly #options: HttpsTransportOptions
  readonly #url: URL
  #session: Promise<Session> | undefined
  /** Sessions that get no new requests, but may still have a connection. */
  readonly #abandoned = new Set<Session>()
  /** The TLS options of the current session. */
  #tls: TlsOptions | undefined
  readonly #closing = new AbortController()

  constructor(options: HttpsTransportOptions) {
    this.#options = options
    // Over HTTP/1.1, every concurrent request has a handshake that listens to the signal.
    setMaxListeners(0, this.#closing.signal)
    this.#url = new URL(options.url)
    if (!['https:', 'http:'].includes(this.#url.protocol)) throw new TypeError(`${options.url}: only https and http servers are supported`)
  }

  request(request: TransportRequest): Promise<TransportResponse> {
    return this.#exchange(request, (session) => session.request(request, this.#headers(request)))
  }

  stream(request: TransportRequest): Promise<TransportStream> {
    return this.#exchange(request, (session) => session.stream(request, this.#headers(request)))
  }

  async close(): Promise<void> {
    this.#closing.abort()
    for (const abandoned of this.#abandoned) abandoned.destroy()
    const session = this.#session
    this.#session = undefined
    await session?.then(
      (open) => open.destroy(),
      () => undefined,
    )
  }

  async #exchange<R>(request: TransportRequest, send: (session: Session) => Promise<R>): Promise<R> {
    const session = await this.#connected(request.signal)
    try {
      return await send(session)
    } catch (error) {
      if (error instanceof TimedOut && this.#options.mayBeSlow) throw error
      const harmless = error instanceof NotSent || (error instanceof ConnectionError && request.method === 'GET')
      if (!harmless || this.#closing.signal.aborted || request.signal?.aborted) throw error
      if (!session.recover()) this.#abandon(session)
    }
    return send(await this.#connected(request.signal))
  }

  #headers(request: TransportRequest): OutgoingHttpHeaders {
    const token = this.#options.token?.()
    const headers = { ...this.#options.headers, ...request.headers } as OutgoingHttpHeaders
    if (token) headers.authorization = `Bearer ${token}`
    return headers
  }

  async #connected(signal: AbortSignal | undefined): Promise<Session> {
    for (;;) {
      signal?.throwIfAborted()
      if (this.#closing.signal.aborted) throw new ConnectionError('the client has been closed')
      const { tls = defaultTls } = this.#options
      const wanted = typeof tls === 'function' ? tls() : tls
      if (wanted !== this.#tls) this.#retire(wanted)
      this.#session ??= this.#connect()
      const session = await this.#session
      if (session.isOpen()) return session
      this.#drop(session)
    }
  }

  #connect(): Promise<Session> {
    const { dialHost, proxy, clock, mayBeSlow } = this.#options
    const forget = () => {
      if (this.#session === opening) this.#session = undefined
      opening.then(
        (ended) => this.#abandoned.delete(ended),
        () => undefined,
      )
    }
    const route = { url: this.#url, dialHost, proxy, tls: this.#tls ?? defaultTls, clock, mayBeSlow, signal: this.#closing.signal }
    const opening = openSession(route, forget).catch((error: Error) => {
      forget()
      throw new NotSent(`${this.#url.origin}: ${error.message}`)
    })
    return opening
  }

  /** Closes the session gracefully after the credentials have changed. */
  #retire(tls: TlsOptions): void {
    const session = this.#session
    this.#tls = tls
    this.#session = undefined
    session?.then(
      (open) => open.close(),
      () => undefined,
    )
  }

  /** After a timeout, the session is still open, and its connection would keep the process running. */
  #abandon(session: Session): void {
    this.#drop(session)
    if (!session.isOpen()) return
    this.#abandoned.add(session)
    session.close()
  }

  /** Stops using the session for new requests. Requests in flight continue. */
  #drop(session: Session): void {
    const current = this.#session
    void current?.then(
      (each) => {
        if (each === session && this.#session === current) this.#session = undefined
      },
      () => undefined,
    )
  }
}

async function openSession(route: Route, onEnd: () => void): Promise<Session> {
  const dial = dialer(route)
  const socket = await dial(['h2', 'http/1.1'])
  const isHttp2 = (socket as TLSSocket).alpnProtocol === 'h2'
  const session = isHttp2 ? await openHttp2Session(socket, route, onEnd) : new Http1Session(socket, route, dial)
  return route.mayBeSlow ? withProgressTimeouts(session, route.clock) : session
}
