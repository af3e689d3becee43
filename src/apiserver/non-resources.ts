/** Serves the non-resource paths, such as discovery, version, health, metrics and the OpenID documents. */
import { apiGroup, apiGroupList, apiResourceList, apiVersions } from '../api/discovery/discovery.js'
import { unknownPath, unknownResource, wrongMethod } from '../api/status.js'
import { kubernetesMinor } from '../api/version.js'
import type { Metrics } from '../base/metrics.js'
import { AggregatedDiscovery } from './aggregated-discovery.js'
import { withDeclaredGroups, withDeclaredVersions } from './aggregation/documents.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import type { OpenIdDocument } from './authn/service-account/discovery.js'
import { metricsPage } from './diagnostics/metrics-page.js'
import { respondNegotiated } from './diagnostics/page.js'
import type { ZPages } from './diagnostics/z-pages.js'
import { type ApiRequest, jsonHeaders, type Responder } from './handler.js'
import type { Health } from './health.js'
import type { OpenApi } from './openapi.js'
import type { Resources } from './resources.js'
import { encodeValue } from './rest/encode.js'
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

  constructor(deps: NonResourcesDeps) {
    this.#deps = deps
    this.#aggregated = new AggregatedDiscovery(deps.resources, deps.remotes)
  }

  async serve(request: ApiRequest, responder: Responder): Promise<void> {
    const { path, query } = request
    const accept = request.credentials.header('accept')
    const health = await this.#deps.health.answer(path, query)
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
      return respondPage(responder, this.#version())
    }
    const openId = this.#deps.openId.get(clean)
    if (openId) {
      assertRead(request)
      const { contentType, body } = await openId()
      assertAccepts(accept, contentType)
      return responder.respond(200, { 'content-type': contentType, 'cache-control': 'public, max-age=3600' }, [encoder.encode(body)])
    }
    const body = this.#discovery(clean, request)
    if (body === undefined) throw this.#unknown(clean)
    const isRoute = this.#isRoute(clean)
    if (isRoute) assertRead(request)
    if (body === 'core' || body === 'groups') return this.#aggregated.respond(body, request, responder)
    const { encoding } = negotiate(accept, { unrouted: !isRoute, whole: true })
    const { contentType, bytes } = encodeValue(body, encoding)
    responder.respond(200, { ...jsonHeaders, 'content-type': contentType }, [bytes])
  }

  /** Returns true if a discovery path allows only GET. Upstream's handlers for groups and custom resource versions accept any method. */
  #isRoute(path: string): boolean {
    const [, root, group, version] = path.split('/')
    if (root !== 'apis') return true
    if (version === undefined) return false
    return !this.#deps.resources.infos().some((info) => info.typeId === 'custom' && info.group === group && info.version === version)
  }

  /** Returns the 404 error for an unknown path. Only paths under a built-in group get a Status body. */
  #unknown(path: string): Error {
    const [, root, group] = path.split('/')
    const isBuiltin =
      (root === 'api' && group !== undefined) ||
      (root === 'apis' && this.#deps.resources.infos().some((info) => info.group === group && info.typeId !== 'custom'))
    return isBuiltin ? unknownResource() : unknownPath()
  }

  /** Returns the discovery document for a path, or 'core' or 'groups' if the client wants aggregated discovery. */
  #discovery(path: string, request: ApiRequest): unknown {
    const infos = this.#deps.resources.infos()
    const [, root, group, version, ...more] = path.split('/')
    if (more.length > 0 || group === '') return undefined
    if (root === 'api') {
      if (group === undefined) return asksForAggregated(request) ? 'core' : apiVersions(this.#deps.serverAddress)
      return version === undefined ? apiResourceList(infos, '', group) : undefined
    }
    if (root !== 'apis') return undefined
    if (group === undefined) return asksForAggregated(request) ? 'groups' : withDeclaredGroups(apiGroupList(infos), this.#deps.remotes)
    return version === undefined
      ? withDeclaredVersions(apiGroup(infos, group), group, this.#deps.remotes)
      : apiResourceList(infos, group, version)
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

function asksForAggregated(request: ApiRequest): boolean {
  const accept = request.credentials.header('accept') ?? ''
  for (const clause of accept.split(',')) {
    const [type = '', ...parameters] = clause.split(';').map((part) => part.trim())
    if (type !== 'application/json' && type !== '*/*') continue
    if (!parameters.some((parameter) => parameter.startsWith('as='))) return false
    if (['g=apidiscovery.k8s.io', 'v=v2', 'as=APIGroupDiscoveryList'].every((wanted) => parameters.includes(wanted))) return true
  }
  return false
}

/** Rejects every method except GET, including HEAD. */
function assertRead({ method }: ApiRequest): void {
  if (method !== 'GET') throw wrongMethod()
}
