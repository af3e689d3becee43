/** Creates a client from a kubeconfig. It calls an API server in the same process directly, as the same user, and uses HTTPS otherwise. */
import { setMaxListeners } from 'node:events'
import { readFileSync } from 'node:fs'
import type { OutgoingHttpHeaders } from 'node:http'
import { decodeText } from '../../base/decode-text.js'
import { messageOf } from '../../base/errors.js'
import { withoutBrackets } from '../../base/host-port.js'
import { type Client, ConnectionError, type Transport, type TransportRequest, type TransportStream } from '../client.js'
import { gzipTransport } from '../https/gzip-transport.js'
import { type HttpsTransportOptions, httpsTransport, type TlsOptions } from '../https/transport.js'
import { type ReadWebSocket, readWebSocket } from '../https/web-socket.js'
import { type Credentials, refreshingTransport } from './credentials.js'
import { retryingTransport } from '../retrying-transport.js'
import { restClient } from '../rest-client.js'
import type { SharedEvents } from '../shared-events.js'
import type { KeyPair } from '../../pki/certificates.js'
import { gitVersion, platformName } from '../../api/version.js'
import type { HostedApiServer, HostedDeps } from '../hosted.js'
import { type ClusterAccess, readKubeconfig } from './read-kubeconfig.js'
import { currentPair } from './client-pair.js'

/** How long the text of a token file is used before the file is read again. A node that was stopped starts with an expired one. */
const tokenFileMs = 1_000

export interface KubeconfigClientOptions {
  /** The component's name, which starts the user agent and is the default field manager. */
  readonly userAgent: string
  /** Overrides the kubeconfig's server, as https://HOST:PORT. */
  readonly server?: string
  /** Defaults to the current context. */
  readonly context?: string
  /** The path on disk of the same user's rotated certificate. The file need not exist. */
  readonly renewedPair?: string
  /** The maximum number of requests in flight. Watches do not count. */
  readonly inFlightMax?: number
  /** Parses watch events together with other clients. Only for a client whose watches feed informers that ignore managedFields. */
  readonly sharedEvents?: SharedEvents | undefined
  /** Wraps the transport to record request metrics. */
  observe?(transport: Transport, host: string): Transport
}

/** Returns a client that connects on its first request. Throws QuorateError if the file is unusable. */
export function connectKubeconfig(file: string, deps: HostedDeps, options: KubeconfigClientOptions): Client {
  return restClient(kubeconfigTransport(file, deps, options), {
    userAgent: userAgentOf(options.userAgent),
    sharedEvents: options.sharedEvents,
  })
}

/** Returns the transport that `connectKubeconfig` uses. */
export function kubeconfigTransport(file: string, deps: HostedDeps, options: Omit<KubeconfigClientOptions, 'userAgent'> = {}): Transport {
  return retryingAccessTransport(readKubeconfig(deps.resolvePath(file), deps.resolvePath, options.context), deps, options)
}

/** Like `connectKubeconfig`, for a kubeconfig that has been read. */
export function connectAccess(access: ClusterAccess, deps: HostedDeps, options: KubeconfigClientOptions): Client {
  return restClient(retryingAccessTransport(access, deps, options), {
    userAgent: userAgentOf(options.userAgent),
    sharedEvents: options.sharedEvents,
  })
}

function retryingAccessTransport(found: ClusterAccess, deps: HostedDeps, options: Omit<KubeconfigClientOptions, 'userAgent'>): Transport {
  const access = options.server ? { ...found, server: options.server } : found
  const transport = retryingTransport(accessTransport(access, deps, options.renewedPair), {
    clock: deps.clock,
    inFlightMax: options.inFlightMax,
  })
  return options.observe?.(transport, new URL(access.server).host) ?? transport
}

export function userAgentOf(component: string): string {
  return `${component}/${gitVersion} (${platformName}) kubernetes/quorate`
}

/** Returns a transport without the kubeconfig's credentials. Each request must carry its own token. */
export function bareTransport({ server, proxy, ca, serverName, insecureSkipVerify }: ClusterAccess, deps: HostedDeps): Transport {
  return retryingAccessTransport({ server, proxy, ca, serverName, insecureSkipVerify, headers: {} }, deps, {})
}

export function accessTransport(access: ClusterAccess, deps: HostedDeps, renewedPair?: string): Transport {
  const { port, host } = new URL(access.server)
  const wire = httpsTransport(httpsOptions(access, deps, renewedPair))
  if (access.credentials) return refreshingTransport(wire, access.credentials, deps.clock)
  const { hostedApiServers } = deps
  const hasHeaders = Object.keys(access.headers).length > 0
  if (!hostedApiServers || hasHeaders) return wire
  const address = port === '' ? `${host}:443` : host
  return new HostedTransport(() => hostedApiServers.find(address), { certificate: access.cert, token: tokenOf(access, deps) }, wire)
}

/** Returns the transport for a command, whose cluster may be far away. It requests gzip, and its timeouts measure a lack of progress. */
export function commandTransport(access: ClusterAccess, deps: HostedDeps): Transport {
  const https = httpsTransport({ ...httpsOptions(access, deps), mayBeSlow: true })
  const wire = access.disableCompression ? https : gzipTransport(https)
  return access.credentials ? refreshingTransport(wire, access.credentials, deps.clock) : wire
}

function httpsOptions(access: ClusterAccess, deps: HostedDeps, renewedPair?: string): HttpsTransportOptions {
  const bare = withoutBrackets(new URL(access.server).hostname)
  return {
    url: access.server,
    proxy: access.proxy,
    tls: tlsOf(access, deps, renewedPair),
    headers: access.headers,
    clock: deps.clock,
    dialHost: deps.route?.(bare) ?? bare,
    token: tokenOf(access, deps),
  }
}

/** Returns a function that reads WebSockets of the API server, with the same route and credentials as `accessTransport`. */
export function accessWebSockets(access: ClusterAccess, deps: HostedDeps): ReadWebSocket {
  const [tls, currentToken] = [tlsOf(access, deps, undefined), tokenOf(access, deps)]
  return async (request) => {
    await access.credentials?.get(deps.clock)
    const token = currentToken()
    const headers = { ...access.headers, ...(token ? { authorization: `Bearer ${token}` } : {}) } as OutgoingHttpHeaders
    return readWebSocket({ url: new URL(access.server), proxy: access.proxy, tls: tls(), clock: deps.clock }, headers, request)
  }
}

/** Returns a getter for TLS options with the current client certificate. */
function tlsOf(access: ClusterAccess, deps: HostedDeps, store: string | undefined): () => TlsOptions {
  const { cert, key, pairFiles } = access
  const pair = currentPair(
    {
      pair: cert && key ? { cert, key } : undefined,
      files: pairFiles ? [pairFiles.cert, pairFiles.key] : [],
      ...(pairFiles ? { read: () => ({ cert: readFileSync(pairFiles.cert, 'utf8'), key: readFileSync(pairFiles.key, 'utf8') }) } : {}),
      ...(store ? { store, ca: access.ca } : {}),
    },
    deps,
  )
  let made: { readonly pair: KeyPair | undefined; readonly tls: TlsOptions } | undefined
  return () => {
    const now = pair() ?? fetchedPair(access.credentials?.latest, made?.pair)
    if (!made || made.pair !== now) made = { pair: now, tls: { ...access, ...now } }
    return made.tls
  }
}

/** Returns `before` if the certificate is the same, so that a new token alone does not open a new connection. */
function fetchedPair({ cert, key }: Credentials = {}, before?: KeyPair): KeyPair | undefined {
  if (!cert || !key) return undefined
  return before?.cert === cert ? before : { cert, key }
}

function tokenOf({ token, tokenFile, credentials }: ClusterAccess, { clock, logger }: HostedDeps): () => string | undefined {
  if (credentials) return () => credentials.latest?.token
  if (!tokenFile) return () => token
  let text = token
  let readAtMs = Number.NEGATIVE_INFINITY
  return () => {
    if (clock.monotonic() - readAtMs < tokenFileMs) return text
    readAtMs = clock.monotonic()
    try {
      text = decodeText(readFileSync(tokenFile), tokenFile).trim() || text
    } catch (error) {
      // The last token may still be good.
      logger.error('Failed to read the token file', { file: tokenFile, error: messageOf(error) })
    }
    return text
  }
}

interface HostedUser {
  readonly certificate: string | undefined
  token(): string | undefined
}

/** Sends requests to the in-process API server while it runs, and over HTTPS otherwise. */
class HostedTransport implements Transport {
  readonly #find: () => HostedApiServer | undefined
  readonly #user: HostedUser
  readonly #wire: Transport
  #known: { readonly server: HostedApiServer; readonly transport: Transport | undefined } | undefined

  constructor(find: () => HostedApiServer | undefined, user: HostedUser, wire: Transport) {
    this.#find = find
    this.#user = user
    this.#wire = wire
  }

  request(request: TransportRequest) {
    const hosted = this.#hosted()
    if (!hosted) return this.#wire.request(request)
    const { gone } = hosted.server
    const response = hosted.transport.request(this.#withToken(request))
    return gone ? orGone(response, gone) : response
  }

  async stream(request: TransportRequest): Promise<TransportStream> {
    const hosted = this.#hosted()
    if (!hosted) return this.#wire.stream(request)
    const { gone } = hosted.server
    if (!gone) return hosted.transport.stream(this.#withToken(request))
    // Either signal ends the stream silently, so `untilGone` throws if the server stopped.
    const signal = request.signal ? AbortSignal.any([request.signal, gone]) : gone
    const stream = await orGone(hosted.transport.stream({ ...this.#withToken(request), signal }), gone)
    return { ...stream, body: untilGone(stream.body, gone) }
  }

  close(): Promise<void> {
    this.#known = undefined
    return this.#wire.close()
  }

  #withToken(request: TransportRequest): TransportRequest {
    const token = this.#user.token()
    return token ? { ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } } : request
  }

  #hosted(): { readonly server: HostedApiServer; readonly transport: Transport } | undefined {
    const server = this.#find()
    if (!server) return undefined
    if (this.#known?.server !== server) {
      this.#known = { server, transport: server.transport(this.#user.certificate) }
      // Every request and watch in flight listens to this signal, so many listeners are expected.
      if (server.gone) setMaxListeners(0, server.gone)
    }
    const { transport } = this.#known
    return transport && { server, transport }
  }
}

const goneError = () => new ConnectionError('the API server in this process has stopped')

function orGone<T>(promise: Promise<T>, gone: AbortSignal): Promise<T> {
  if (gone.aborted) return Promise.reject(goneError())
  return new Promise((resolve, reject) => {
    let fail: typeof reject | undefined = reject
    const onGone = () => fail?.(goneError())
    gone.addEventListener('abort', onGone, { once: true })
    promise.then(resolve, reject).finally(() => {
      gone.removeEventListener('abort', onGone)
      // A removed listener still links to the next one, so a chain of them would keep their responses until a full garbage collection.
      fail = undefined
    })
  })
}

async function* untilGone(body: AsyncIterable<Uint8Array>, gone: AbortSignal): AsyncIterable<Uint8Array> {
  yield* body
  if (gone.aborted) throw goneError()
}
