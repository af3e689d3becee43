/** kube-proxy's plain HTTP endpoints: health checks on one address, and metrics, mode and configuration on another. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { messageOf, QuorateError } from '../base/errors.js'
import { splitHostPort } from '../base/host-port.js'
import { listenHost } from '../base/node/listen-host.js'
import type { HealthResponse, ProxyHealth } from './health/proxy-health.js'
import type { ProxyMetrics } from './proxy-metrics.js'
import type { HostedDeps } from '../client/hosted.js'
import type { KubeProxyConfig } from './config.js'

export interface Page {
  readonly status: number
  readonly type: string
  readonly body: string | Uint8Array
  readonly headers?: Readonly<Record<string, string>>
}

export type Pages = (path: string, accept?: string) => Page | undefined

const plain = 'text/plain; charset=utf-8'
/** How long until a port that was taken is tried again. */
const bindRetryMs = 5_000

export function healthPages(health: ProxyHealth, metrics: ProxyMetrics): Pages {
  const page = ({ status, text }: HealthResponse): Page => ({ status, type: 'application/json', body: text })
  return (path) => {
    if (path !== '/healthz' && path !== '/livez') return undefined
    const answer = path === '/healthz' ? health.healthz() : health.livez()
    metrics[path === '/healthz' ? 'healthz' : 'livez'].inc([String(answer.status)])
    return page(answer)
  }
}

/** `common` serves the paths that all components have: /metrics, /flagz and /statusz. */
export function metricPages({ document }: KubeProxyConfig, common: Pages): Pages {
  return (path, accept) => {
    if (path === '/proxyMode') return { status: 200, type: plain, body: 'nftables' }
    if (path === '/healthz') return { status: 200, type: plain, body: 'ok' }
    if (path === '/configz') return { status: 200, type: 'application/json', body: JSON.stringify({ 'kubeproxy.config.k8s.io': document }) }
    return common(path, accept)
  }
}

export interface ServePlainOptions {
  readonly address: string
  readonly handle: Pages
  /** Whether a bind failure stops the component. Otherwise, binding is retried indefinitely. */
  readonly hardFail: boolean
  readonly deps: HostedDeps
  /** Aborting it ends the server. */
  readonly signal: AbortSignal
}

export async function servePlain(options: ServePlainOptions): Promise<void> {
  const { address, hardFail, deps, signal } = options
  try {
    await listen(options)
  } catch (error) {
    const message = `kube-proxy cannot listen on ${address}: ${messageOf(error)}`
    if (hardFail)
      throw new QuorateError('ListenFailed', message, {
        cause: error,
        remedy: 'Stop the process that is using the port, or choose another port.',
      })
    deps.logger.error(message)
    void deps.clock.sleep(bindRetryMs, signal).then(
      () => servePlain(options),
      () => undefined,
    )
  }
}

function listen({ address, handle, signal }: ServePlainOptions): Promise<void> {
  const server: Server = createServer((request, response) => answer(handle, request, response))
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    const place = splitHostPort(address)
    server.listen({ ...place, host: listenHost(place?.host) }, () => {
      resolve()
      signal.addEventListener('abort', () => {
        server.close()
        server.closeAllConnections()
      })
    })
  })
}

function answer(handle: Pages, request: IncomingMessage, response: ServerResponse): void {
  const path = request.url?.split('?')[0] ?? ''
  const { status, type, body, headers } = handle(path, request.headers.accept) ?? { status: 404, type: plain, body: '404 page not found\n' }
  response.writeHead(status, { 'content-type': type, 'x-content-type-options': 'nosniff', ...headers })
  response.end(body)
}
