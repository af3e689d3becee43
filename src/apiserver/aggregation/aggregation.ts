import type { ApiRequest, Responder } from '../handler.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RequestHeaderOptions } from '../authn/request-header.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import type { RequestInfo } from '../request-info.js'
import { availableController, type AvailableControllerDeps } from './available-controller.js'
import { RemoteApis } from './remote-apis.js'
import type { RemoteServers } from './remote-server.js'

/** The API aggregation layer of a server: what is served by others is handed on to them. */
export class Aggregation {
  readonly remotes = new RemoteApis()
  readonly hooks: readonly PostStartHook[]
  readonly #servers: RemoteServers | undefined
  readonly #requestHeader: RequestHeaderOptions | undefined

  /** Without `servers` every group is this server's own. */
  constructor(
    deps: Omit<AvailableControllerDeps, 'servers' | 'remotes'>,
    servers: RemoteServers | undefined,
    requestHeader?: RequestHeaderOptions,
  ) {
    this.#requestHeader = requestHeader
    this.#servers = servers
    this.hooks = servers ? [availableController({ ...deps, servers, remotes: this.remotes })] : []
  }

  /** undefined: it is for this server. */
  serve(request: ApiRequest, responder: Responder, info: RequestInfo, user: UserInfo): Promise<void> | undefined {
    const api = info.isResource ? this.remotes.find(info.group, info.version) : this.remotes.ofDocument(info.path)
    return api && this.#servers?.proxy(api, { request, responder, user, requestHeader: this.#requestHeader })
  }
}
