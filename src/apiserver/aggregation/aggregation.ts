import type { ApiRequest, Responder } from '../handler.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RequestHeaderOptions } from '../authn/request-header.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import type { RequestInfo } from '../request-info.js'
import { respondPage } from '../rest/respond.js'
import { availableController, type AvailableControllerDeps } from './available-controller.js'
import { RemoteApis } from './remote-apis.js'
import type { RemoteServers } from './remote-server.js'
import type { FallbackApi } from './fallback-api.js'

/** The API aggregation layer, which proxies requests to aggregated API servers. */
export class Aggregation {
  readonly remotes: RemoteApis
  readonly hooks: readonly PostStartHook[]
  readonly #servers: RemoteServers | undefined
  readonly #requestHeader: RequestHeaderOptions | undefined

  /** Without `servers`, no request is proxied. */
  constructor(
    deps: Omit<AvailableControllerDeps, 'servers' | 'remotes'>,
    servers: RemoteServers | undefined,
    requestHeader?: RequestHeaderOptions,
    fallbacks: readonly FallbackApi[] = [],
  ) {
    this.remotes = new RemoteApis(fallbacks)
    this.#requestHeader = requestHeader
    this.#servers = servers
    this.hooks = servers ? [availableController({ ...deps, servers, remotes: this.remotes })] : []
  }

  /** Serves a request for an aggregated or fallback API. Returns undefined for any other request. */
  serve(request: ApiRequest, responder: Responder, info: RequestInfo, user: UserInfo): Promise<void> | undefined {
    const api = info.isResource ? this.remotes.find(info.group, info.version) : this.remotes.ofDocument(info.path)
    // A skipped API has no server to ask for its discovery document.
    if (api?.simulation && api.isAvailable && !info.isResource && info.path.startsWith('/apis/')) {
      respondPage(responder, { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: `${api.group}/${api.version}`, resources: [] })
      return Promise.resolve()
    }
    if (api) return this.#servers?.proxy(api, { request, responder, user, requestHeader: this.#requestHeader })
    for (const fallback of this.remotes.fallbacks) if (isFor(fallback, info)) return fallback.serve(request, responder)
    return undefined
  }
}

function isFor({ group, version }: FallbackApi, info: RequestInfo): boolean {
  return info.isResource ? info.group === group && info.version === version : info.path.replace(/\/$/, '') === `/apis/${group}/${version}`
}
