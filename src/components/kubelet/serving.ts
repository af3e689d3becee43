/** The HTTPS server of a kubelet or a fleet. It delegates authentication and authorization to the API server. */
import { Health } from '../../apiserver/health.js'
import type { Metrics } from '../../base/metrics.js'
import type { Client } from '../../client/client.js'
import { presentMetrics } from '../../kubelet/metrics/kubelet-metrics.js'
import { servedRequests } from '../../kubelet/metrics/served-requests.js'
import { KubeletServer, type KubeletServerOptions } from '../../kubelet/server/kubelet-server.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { KubeletConfig } from './config.js'
import { type ServeOptions, serve, type Serving, type TlsLimits } from '../../apiserver/component-server/serve.js'

export interface KubeletServingOptions extends KubeletServerOptions, Pick<ServeOptions, 'flags' | 'certificateFiles' | 'clientCaFiles'> {
  readonly component: string
  readonly host: string
  readonly port: number
  readonly cert?: string
  readonly key?: string
  readonly clientCa?: string
  readonly tls?: TlsLimits
  readonly ipAddresses: readonly string[]
  readonly access: Pick<
    KubeletConfig,
    'anonymous' | 'webhookAuthentication' | 'authorizationMode' | 'authenticationTtlMs' | 'allowedTtlMs' | 'deniedTtlMs'
  >
  /** The client for TokenReviews and SubjectAccessReviews. */
  readonly client: Client
  readonly deps: HostedDeps
  configz?(): Readonly<Record<string, unknown>>
  readonly metrics: Metrics
}

export function serveKubelet(options: KubeletServingOptions): Promise<Serving> {
  const { component, host, port, cert, key, clientCa, ipAddresses, access, client, deps, configz, metrics, measured } = options
  const server = new KubeletServer(options)
  const health = new Health()
  health.add({ name: 'ping', check: () => undefined }, 'healthz')
  health.add({ name: 'syncloop', check: () => undefined }, 'healthz')
  presentMetrics(metrics, { runtime: options.runtime, records: () => options.workers.records() })
  return serve({
    component,
    host,
    port,
    ipAddresses,
    deps,
    health,
    tls: options.tls ?? {},
    metrics,
    beforeScrape: async () => measured?.volumes(),
    flags: options.flags,
    certificateFiles: options.certificateFiles,
    clientCaFiles: options.clientCaFiles,
    listedPaths: ['/pods', '/stats'],
    observed: servedRequests(metrics, deps.clock),
    ...(cert && key ? { cert, key } : {}),
    ...(clientCa ? { clientCa } : {}),
    ...(configz ? { configz: () => configz() } : {}),
    auth: {
      ...(access.webhookAuthentication ? { authenticationClient: client } : {}),
      ...(access.authorizationMode === 'Webhook' ? { authorizationClient: client } : {}),
      anonymous: access.anonymous,
      alwaysAllowPaths: access.authorizationMode === 'AlwaysAllow' ? ['*'] : [],
      tokenTtlMs: access.authenticationTtlMs,
      allowedTtlMs: access.allowedTtlMs,
      deniedTtlMs: access.deniedTtlMs,
    },
    attributesOf: (request) => server.attributesOf(request),
    handle: (request, responder) => server.handle(request, responder),
  })
}
