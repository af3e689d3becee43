/** Serves the non-resource paths, such as discovery, version, health, metrics and the OpenID documents. */
import { unknownPath, unknownResource, wrongMethod } from '../api/status.js'
import { kubernetesMinor } from '../api/version.js'
import { lazily } from '../base/lazily.js'
import type { Metrics } from '../base/metrics.js'
import { AggregatedDiscovery, asksForAggregated } from './aggregated-discovery.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import type { OpenIdDocument } from './authn/service-account/discovery.js'
import { metricsPage } from './diagnostics/metrics-page.js'
import { respondNegotiated } from './diagnostics/page.js'
import type { ZPages } from './diagnostics/z-pages.js'
import { type ApiRequest, isHealthPath, jsonHeaders, type Responder } from './handler.js'
import type { Health } from './health.js'
import { LegacyDiscovery } from './legacy-discovery.js'
import type { OpenApi } from './openapi.js'
import type { Resources } from './resources.js'
import { assertAccepts, negotiate } from './rest/negotiation.js'
import { respondPage } from './rest/respond.js'

export interface NonResourcesDeps {
  /** The aggregated APIs. */
  readonly remotes: RemoteApis
  readonly resources: Resources
  readonly health: Health
  readonly metrics: Metrics
  readonly gitVersion: string
  readonly platform: string
  readonly serverAddress: string
  readonly buildDate: string
  readonly openApi: OpenApi
  /** Plain-text debug pages by path. */
  readonly pages: ReadonlyMap<string, () => string>
  readonly zPages: ZPages
  /** OpenID documents by path. */
  readonly openId: ReadonlyMap<string, () => Promise<OpenIdDocument>>
}

const encoder = new TextEncoder()
const text = (responder: Responder, status: number, body: string) =>
  respondNegotiated(responder, { status, type: 'text/plain; charset=utf-8', body })

export class NonResources {
  readonly #deps: NonResourcesDeps
  readonly #aggregated: AggregatedDiscovery
  readonly #legacy: LegacyDiscovery
  readonly #versionBody = lazily(() => [encoder.encode(JSON.stringify(this.#version(), null, 2))])

  constructor(deps: NonResourcesDeps) {
    this.#deps = deps
    this.#aggregated = new AggregatedDiscovery(deps.resources, deps.remotes)
    this.#legacy = new LegacyDiscovery(deps)
  }

  async serve(request: ApiRequest, responder: Responder): Promise<void> {
    const { path, query } = request
    const accept = request.credentials.header('accept')
    const health = isHealthPath(path) ? await this.#deps.health.answer(path, query) : undefined
    if (health?.status === 404) throw unknownPath()
    if (health) return text(responder, health.status, health.text)
    const { metrics, health: checks } = this.#deps
    const measures = path === '/metrics' ? metrics : path === '/metrics/slis' ? checks.metrics : undefined
    const negotiated = measures ? metricsPage(measures, accept) : this.#deps.zPages(path, accept)
    if (negotiated) return respondNegotiated(responder, negotiated)
    const page = this.#deps.pages.get(path)
    if (page) return text(responder, 200, page())
    if (this.#deps.openApi.serve(request, responder)) return
    if (path === '/' || path === '/index.html') return respondPage(responder, { paths: this.#paths() })
    const clean = path.endsWith('/') ? path.slice(0, -1) : path
    if (clean === '/version') {
      assertRead(request)
      assertAccepts(accept, 'application/json')
      return responder.respond(200, jsonHeaders, this.#versionBody())
    }
    const openId = this.#deps.openId.get(clean)
    if (openId) {
      assertRead(request)
      const { contentType, body } = await openId()
      assertAccepts(accept, contentType)
      return responder.respond(200, { 'content-type': contentType, 'cache-control': 'public, max-age=3600' }, [encoder.encode(body)])
    }
    this.#serveDiscovery(clean, request, responder)
  }

  #serveDiscovery(path: string, request: ApiRequest, responder: Responder): void {
    const accept = request.credentials.header('accept')
    if (path === '/api') assertRead(request)
    if ((path === '/api' || path === '/apis') && asksForAggregated(accept))
      return this.#aggregated.respond(path === '/api' ? 'core' : 'groups', request, responder)
    const document = this.#legacy.find(path)
    if (!document) throw this.#unknown(path)
    if (document.isRoute) assertRead(request)
    const { encoding } = negotiate(accept, { unrouted: !document.isRoute, whole: true })
    const { headers, chunks } = document.response(encoding)
    responder.respond(200, headers, chunks)
  }

  /** Returns the 404 error for an unknown path. Only paths under a built-in group get a Status body. */
  #unknown(path: string): Error {
    const [, root, group] = path.split('/')
    const isBuiltin =
      (root === 'api' && group !== undefined) ||
      (root === 'apis' && this.#deps.resources.infos().some((info) => info.group === group && info.typeId !== 'custom'))
    return isBuiltin ? unknownResource() : unknownPath()
  }

  #version(): unknown {
    const { gitVersion, platform, buildDate } = this.#deps
    return {
      major: '1',
      minor: String(kubernetesMinor),
      emulationMajor: '1',
      emulationMinor: String(kubernetesMinor),
      minCompatibilityMajor: '1',
      minCompatibilityMinor: String(kubernetesMinor - 1),
      gitVersion,
      gitCommit: '',
      gitTreeState: 'clean',
      buildDate,
      goVersion: '',
      compiler: 'node',
      platform,
    }
  }

  #paths(): string[] {
    const groups = new Set<string>([
      '/api',
      '/api/v1',
      '/apis',
      '/apis/',
      ...this.#deps.health.paths(),
      '/metrics',
      '/metrics/slis',
      '/openapi/v2',
      '/openapi/v3',
      '/openapi/v3/',
      '/openid/v1/jwks',
      '/statusz',
      ...(this.#deps.zPages('/flagz', undefined) ? ['/flagz'] : []),
      '/version',
      '/.well-known/openid-configuration',
    ])
    for (const { group, version } of this.#deps.resources.infos()) {
      if (group === '') continue
      groups.add(`/apis/${group}`)
      groups.add(`/apis/${group}/${version}`)
    }
    return [...groups].sort()
  }
}

/** Rejects every method except GET, including HEAD. */
function assertRead({ method }: ApiRequest): void {
  if (method !== 'GET') throw wrongMethod()
}
