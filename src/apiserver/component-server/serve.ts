/**
 * The HTTPS server of kube-controller-manager, kube-scheduler, the kubelet and metrics-server. It serves health checks, metrics,
 * /configz, /flagz, /statusz and the component's own paths, with delegated authentication and authorization.
 */
import { createServer } from 'node:net'
import { hostname } from 'node:os'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { Metrics } from '../../base/metrics.js'
import { StatusError, unauthorized } from '../../api/status.js'
import { listenHost } from '../../base/node/listen-host.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Attributes } from '../authz/authorizer.js'
import { forbiddenRequest } from '../authz/forbidden.js'
import { metricsPage } from '../diagnostics/metrics-page.js'
import { respondNegotiated } from '../diagnostics/page.js'
import { type ZPages, zPages } from '../diagnostics/z-pages.js'
import { type ApiRequest, jsonHeaders, type Responder } from '../handler.js'
import type { Health } from '../health.js'
import { type ClientCas, ClientCertificates } from '../http/certificate.js'
import { type ClientCaFiles, followClientCas } from '../http/client-ca-files.js'
import { type CertificateFiles, followCertificate } from '../http/certificate-files.js'
import { listen, type ListenOptions } from '../http/listen.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type AuthenticationInfo, followAuthenticationInfo } from './authentication-info.js'
import { type DelegatedAuth, type DelegatedAuthOptions, delegatedAuth } from './delegated-auth.js'
import { ownCertificate } from './own-certificate.js'
import { listenErrorText } from '../../base/node/system-errors.js'

export type TlsLimits = Pick<ListenOptions, 'minVersion' | 'ciphers'>

export interface ServeOptions {
  readonly component: string
  readonly host: string
  /** Zero selects a free port. */
  readonly port: number
  /** The serving certificate in PEM format. If it is omitted, one is generated. */
  readonly cert?: string
  readonly key?: string
  /** The files that `cert` and `key` came from. They are reloaded when they change. */
  readonly certificateFiles?: CertificateFiles | undefined
  /** The host path of --cert-dir, where a generated certificate is saved. */
  readonly certDir?: string
  /** Additional IP SANs for a generated certificate. */
  readonly ipAddresses?: readonly string[]
  /** PEM of --client-ca-file and --requestheader-client-ca-file. */
  readonly clientCa?: string
  readonly frontProxyCa?: string
  /** The files that `clientCa` and `frontProxyCa` came from. They are reloaded when they change. */
  readonly clientCaFiles?: ClientCaFiles | undefined
  readonly maxStreams?: number
  readonly tls?: TlsLimits
  readonly auth: Omit<DelegatedAuthOptions, 'clock'>
  /** Whether to read unspecified CAs from the ConfigMap kube-system/extension-apiserver-authentication. */
  readonly lookupAuthorities?: boolean
  readonly deps: HostedDeps
  readonly health: Health
  readonly metrics: Metrics
  /** Updates measurements before /metrics is rendered. */
  beforeScrape?(): Promise<void>
  /** The flag values for /flagz. Only a component that has them serves /flagz and /statusz. */
  readonly flags?: Readonly<Record<string, string>> | undefined
  /** The paths of `handle` that /statusz lists. */
  readonly listedPaths?: readonly string[]
  /** Called when a request starts. The returned function is called when it ends. */
  observed?(request: ApiRequest): () => void
  /** Returns the component configurations for /configz, by name. */
  configz?(): Readonly<Record<string, unknown>>
  /** Serves additional paths, and returns false for an unknown one. A thrown StatusError becomes the response. */
  handle?(request: ApiRequest, responder: Responder, user: UserInfo): boolean | Promise<boolean>
  /** Returns the authorization attributes, which default to the method and path. The kubelet maps its paths to Node subresources. */
  attributesOf?(request: ApiRequest): RequestAttributes | undefined
}

interface RequestAttributes extends Omit<Attributes, 'user'> {
  /** Another subresource whose permission also grants the request. */
  readonly fallbackSubresource?: string
}

export interface Serving {
  readonly port: number
  /** Replaces the serving certificate for new connections. */
  setCertificate(cert: string, key: string): void
  close(how?: { crash?: boolean }): Promise<void>
}

const maxRequestBytes = 3 * 2 ** 20
const closeGraceMs = 500
const textHeaders = {
  'content-type': 'text/plain; charset=utf-8',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-cache, private',
}

type Place = Pick<ServeOptions, 'component' | 'host' | 'port'>

/** Throws the same error as `serve` if the port is in use, so that a component can fail before it changes anything. */
export async function assertPortFree(place: Place): Promise<void> {
  const server = createServer()
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => reject(listenFailed(place, error)))
    server.listen(place.port, listenHost(place.host), resolve)
  })
  await new Promise((resolve) => server.close(resolve))
}

export function listenFailed({ component, host, port }: Place, error: unknown): QuorateError {
  return new QuorateError('ListenFailed', `${component} cannot listen on ${host}:${port}: ${listenErrorText(error, host, port)}`, {
    cause: error,
    remedy: 'Stop the process that is using the port, or choose another port.',
  })
}

export async function serve(options: ServeOptions): Promise<Serving> {
  const { deps, clientCa, frontProxyCa } = options
  let fromFiles: ClientCas = { users: clientCa, frontProxies: frontProxyCa }
  let published: AuthenticationInfo = {}
  const clientCertificates = (): ClientCertificates =>
    new ClientCertificates({
      clock: deps.clock,
      users: fromFiles.users ?? published.clientCa,
      frontProxies: fromFiles.frontProxies ?? published.frontProxyCa,
    })
  const server = new ComponentServer(options)
  const ending = new AbortController()
  const lookup = options.lookupAuthorities === true && options.auth.authenticationClient !== undefined && clientCa === undefined
  const pair = await pairOf(options)
  const listening = await listen({
    host: options.host,
    port: options.port,
    ...pair,
    ...options.tls,
    maxRequestBytes,
    askForCertificates: lookup,
    ...(lookup ? {} : { clientCertificates: clientCertificates() }),
    ...(options.maxStreams ? { maxStreams: options.maxStreams } : {}),
    handle: (request, responder) => void server.answer(request, responder),
  }).catch((error: unknown) => {
    throw listenFailed(options, error)
  })
  if (lookup && options.auth.authenticationClient)
    void followAuthenticationInfo(options.auth.authenticationClient, deps, ending.signal, (info) => {
      published = info
      listening.setClientCertificates(clientCertificates())
      if (frontProxyCa === undefined) server.trust(info.requestHeader)
    })
  const stopReloadingCas = followClientCas(options.clientCaFiles ?? {}, fromFiles, deps, (changed) => {
    fromFiles = changed
    listening.setClientCertificates(clientCertificates())
  })
  const stopReloading = followCertificate(options.certificateFiles, pair, listening, deps)
  deps.logger.info('Serving securely', { address: `${options.host}:${listening.port}` })
  const health = (path: string) => server.healthStatus(path)
  const withdrawals = [`127.0.0.1:${listening.port}`, options.component].map((name) => deps.hostedHealth?.add(name, health))
  return {
    port: listening.port,
    setCertificate: (cert, key) => listening.setCertificate(cert, key),
    async close(how) {
      for (const withdraw of withdrawals) withdraw?.()
      ending.abort()
      stopReloading()
      stopReloadingCas()
      await listening.close(how?.crash ? 0 : closeGraceMs)
    },
  }
}

/** Returns the configured serving certificate, or a generated one. */
async function pairOf({
  cert,
  key,
  component,
  certDir = '',
  ipAddresses = [],
  deps,
}: ServeOptions): Promise<{ cert: string; key: string }> {
  if (cert && key) return { cert, key }
  const names = { dnsNames: ['localhost', hostname()], ipAddresses: ['127.0.0.1', ...ipAddresses] }
  return ownCertificate({
    directory: certDir,
    name: component,
    nowMs: deps.clock.now(),
    names: { commonName: `${component}@${hostname()}`.slice(0, 64), ...names },
  })
}

class ComponentServer {
  readonly #options: ServeOptions
  readonly #zPages: ZPages | undefined
  #auth: DelegatedAuth

  constructor(options: ServeOptions) {
    this.#options = options
    const { component, flags, health, configz, listedPaths = [], deps } = options
    const checks = ['/healthz', '/livez', '/readyz'].filter((path) => health.paths().some((each) => each.startsWith(`${path}/`)))
    const paths = [...checks, '/metrics', ...(configz ? ['/configz'] : []), ...listedPaths]
    this.#zPages = flags && zPages({ component, flags, paths, clock: deps.clock })
    this.#auth = delegatedAuth({ ...options.auth, clock: options.deps.clock })
  }

  trust(requestHeader: DelegatedAuthOptions['requestHeader']): void {
    const { auth, deps } = this.#options
    this.#auth = delegatedAuth({ ...auth, clock: deps.clock, ...(requestHeader ? { requestHeader } : {}) })
  }

  /** Handles a request. It never rejects, because every error becomes a response. */
  async answer(request: ApiRequest, responder: Responder): Promise<void> {
    const over = this.#options.observed?.(request)
    try {
      await this.#route(request, responder, await this.#admit(request))
    } catch (error) {
      this.#respondWithError(request, responder, error)
    }
    over?.()
  }

  /** Returns the status code of a health endpoint, which needs no authorization. */
  async healthStatus(path: string): Promise<number> {
    return (await this.#options.health.answer(path, new URLSearchParams()))?.status ?? 404
  }

  /** Authenticates and authorizes the request, and returns its user. Throws a StatusError on failure. */
  async #admit(request: ApiRequest): Promise<UserInfo> {
    const user = await this.#auth.authenticate(request.credentials)
    if (!user) throw unauthorized()
    const verb = request.method.toLowerCase()
    const { fallbackSubresource: subresource, ...attributes } = this.#options.attributesOf?.(request) ?? { verb, path: request.path }
    const asked: Attributes = { ...attributes, user }
    if (await this.#auth.authorize(asked)) return user
    const { resource } = asked
    if (resource && subresource && (await this.#auth.authorize({ ...asked, resource: { ...resource, subresource } }))) return user
    throw forbiddenRequest(asked, '')
  }

  async #route(request: ApiRequest, responder: Responder, user: UserInfo): Promise<void> {
    const { health, metrics, configz, handle } = this.#options
    const { path } = request
    const accept = request.credentials.header('accept')
    if (path === '/metrics') await this.#options.beforeScrape?.()
    const measures = path === '/metrics' ? metrics : path === '/metrics/slis' ? health.metrics : undefined
    const page = measures ? metricsPage(measures, accept) : this.#zPages?.(path, accept)
    if (page) return respondNegotiated(responder, page)
    if (path === '/configz' && configz) return responder.respond(200, jsonHeaders, [Buffer.from(JSON.stringify(configz()))])
    const response = await health.answer(path, request.query)
    if (response) return respondText(responder, response.status, response.text)
    if (await handle?.(request, responder, user)) return
    respondText(responder, 404, '404 page not found\n')
  }

  #respondWithError(request: ApiRequest, responder: Responder, error: unknown): void {
    if (error instanceof StatusError) return responder.respond(error.code, jsonHeaders, [Buffer.from(JSON.stringify(error.status))])
    this.#options.deps.logger.error('Failed to handle a request', { path: request.path, error: messageOf(error) })
    respondText(responder, 500, `Internal Server Error: ${messageOf(error)}\n`)
  }
}

function respondText(responder: Responder, status: number, text: string): void {
  responder.respond(status, textHeaders, [Buffer.from(text)])
}
