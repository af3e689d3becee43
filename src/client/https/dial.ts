/** Opens connections to a server, directly or through a proxy, with or without TLS. Every step has a time limit. */
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { checkServerName } from '../../base/node/server-identity.js'
import { systemCertificates, partialChainTrust } from '../../base/node/trust.js'
import { scaled } from '../../base/timeout-scale.js'
import { type Address, addressOf } from './address.js'
import { isSocks, openTunnel } from './tunnel.js'

export interface TlsOptions {
  /** PEM bundle. Defaults to the system trust store. */
  readonly ca?: string
  /** PEM client certificate (chain) and key. */
  readonly cert?: string
  readonly key?: string
  /** The name that the server's certificate must have, where it is not the host of the URL. */
  readonly serverName?: string
  readonly insecureSkipVerify?: boolean
}

export interface Route {
  /** The server's http or https URL. Its certificate must be valid for this host. */
  readonly url: URL
  /** The host to connect to instead of the URL's. */
  readonly dialHost?: string
  readonly proxy?: URL
  readonly tls: TlsOptions
  readonly clock: Clock
  /** Whether the link may have little bandwidth and long delays. */
  readonly mayBeSlow?: boolean
  /** Ends a TLS handshake that is in progress. */
  readonly signal?: AbortSignal
}

/** The proxy could not be reached or did not open a tunnel. The message never contains the proxy's credentials. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError'

  constructor(proxy: URL, cause: unknown) {
    super(`proxy ${proxy.protocol}//${proxy.host}: ${messageOf(cause)}`, { cause })
  }
}

/** Limits only the TCP connection. A busy server then gets the same handshake timeout as in Go's clients. */
const connectTimeoutMs = 5_000
const handshakeTimeoutMs = 10_000

/** Opens a connection that offers these ALPN protocols. */
export type Dial = (protocols: readonly string[]) => Promise<Socket>

/** Plain HTTP requests go to an HTTP proxy as they are: proxies commonly allow tunnels to HTTPS ports only. */
export function forwardingProxy({ url, proxy }: Route): URL | undefined {
  return proxy && url.protocol === 'http:' && !isSocks(proxy) ? proxy : undefined
}

/** Throws if the client certificate or key is unusable. */
export function dialer(route: Route): Dial {
  const { url, proxy, tls, clock, signal } = route
  const { host, port } = addressOf(url)
  const target = { host: route.dialHost ?? host, port }
  const context = url.protocol === 'https:' ? contextOf(tls) : undefined
  return async (protocols) => {
    const socket = proxy ? await connectByProxy(route, proxy, target) : await connect(target, clock)
    if (!context) return socket
    const abort = () => socket.destroy()
    signal?.addEventListener('abort', abort)
    try {
      return await handshake(socket, { name: tls.serverName ?? host, context, protocols, verify: !tls.insecureSkipVerify }, clock)
    } finally {
      signal?.removeEventListener('abort', abort)
    }
  }
}

const contexts = new WeakMap<TlsOptions, SecureContext>()

/** Reuses the context, because parsing its certificates takes milliseconds, and a client dials again and again while a server is down. */
function contextOf(tls: TlsOptions): SecureContext {
  const context = contexts.get(tls) ?? secureContext(tls)
  contexts.set(tls, context)
  return context
}

let systemTrust: readonly string[] | undefined

function secureContext({ ca, cert, key, insecureSkipVerify }: TlsOptions): SecureContext {
  const trusted = ca ?? (insecureSkipVerify ? [] : [...(systemTrust ??= systemCertificates())])
  return createSecureContext({ minVersion: 'TLSv1.2', ca: trusted, ...partialChainTrust, ...(cert === undefined ? {} : { cert, key }) })
}

/** Returns a connection that leads through the proxy to the target, without TLS to the target. Throws ProxyError. */
export async function connectByProxy(route: Route, proxy: URL, target: Address): Promise<Socket> {
  const { tls, clock } = route
  const address = addressOf(proxy)
  try {
    let socket = await connect(address, clock)
    if (proxy.protocol === 'https:') {
      // kubectl verifies an HTTPS proxy with the cluster's TLS settings; other tools use the system trust store. Either is accepted.
      const context = secureContext({ ...tls, ca: [tls.ca ?? '', ...(systemTrust ??= systemCertificates())].join('\n') })
      socket = await handshake(socket, { name: address.host, context, protocols: ['http/1.1'], verify: !tls.insecureSkipVerify }, clock)
    }
    if (forwardingProxy(route)) return socket
    return await step(socket, clock, scaled(handshakeTimeoutMs), (done, fail) => void openTunnel(socket, proxy, target).then(done, fail))
  } catch (error) {
    throw new ProxyError(proxy, error)
  }
}

function connect(address: Address, clock: Clock): Promise<Socket> {
  const socket = connectTcp({ ...address, noDelay: true })
  let isResolving = !isIP(address.host)
  socket.once('lookup', () => {
    isResolving = false
  })
  return step(socket, clock, scaled(connectTimeoutMs), (done) => socket.once('connect', done)).catch((error: Error) => {
    if (isResolving) throw Object.assign(new Error(`no DNS answer for ${address.host}: ${error.message}`), { code: 'EAI_AGAIN' })
    // When every address of a name fails, Node reports an AggregateError without a message.
    throw error instanceof AggregateError ? (error.errors[0] as Error) : error
  })
}

interface Handshake {
  readonly name: string
  readonly context: SecureContext
  readonly protocols: readonly string[]
  readonly verify: boolean
}

function handshake(socket: Socket, { name, context, protocols, verify }: Handshake, clock: Clock): Promise<Socket> {
  const secure = connectTls({
    socket,
    secureContext: context,
    servername: isIP(name) ? '' : name,
    // The address that was dialed may differ from the one in the certificate.
    checkServerIdentity: (_, certificate) => checkServerName(name, certificate),
    ALPNProtocols: [...protocols],
    ...(verify ? {} : { rejectUnauthorized: false }),
  })
  return step(secure, clock, scaled(handshakeTimeoutMs), (done) => secure.once('secureConnect', done))
}

/** Waits for one step of setting up a socket, and destroys the socket if the step fails or takes too long. */
function step(socket: Socket, clock: Clock, ms: number, start: (done: () => void, fail: (error: Error) => void) => void): Promise<Socket> {
  return new Promise((resolve, reject) => {
    let isSettled = false
    const settle = (error?: Error) => {
      if (isSettled) return
      isSettled = true
      cancel()
      if (!error) return resolve(socket)
      socket.destroy()
      reject(error)
    }
    const cancel = clock.timer(ms, () =>
      settle(Object.assign(new Error(`the connection attempt timed out after ${ms} ms`), { code: 'ETIMEDOUT' })),
    )
    // This listener stays, so that an error between two steps cannot crash the process.
    socket.on('error', settle)
    socket.once('close', () => settle(Object.assign(new Error('the connection was closed'), { code: 'ECONNRESET' })))
    start(() => settle(), settle)
  })
}
