/** Serves aggregated discovery (KEP-3352). Each document is cached until the served APIs change, and clients revalidate it by ETag. */
import { aggregated } from '../api/discovery/discovery.js'
import type { ResourceInfo } from '../api/kinds.js'
import { fingerprint } from '../base/fingerprint.js'
import { withRemoteResources } from './aggregation/documents.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import type { ApiRequest, Responder } from './handler.js'
import type { Resources } from './resources.js'

export const aggregatedType = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'

/** Selects /api (`core`) or /apis (`groups`). */
export type Part = 'core' | 'groups'

interface CachedDocument {
  readonly infos: readonly ResourceInfo[]
  readonly remoteVersion: number
  readonly bytes: Uint8Array
  readonly etag: string
}

export class AggregatedDiscovery {
  readonly #resources: Resources
  readonly #remotes: RemoteApis
  readonly #cache = new Map<Part, CachedDocument>()

  constructor(resources: Resources, remotes: RemoteApis) {
    this.#resources = resources
    this.#remotes = remotes
  }

  respond(part: Part, request: ApiRequest, responder: Responder): void {
    const { etag, bytes } = this.#document(part)
    const headers = { 'content-type': aggregatedType, 'cache-control': 'public', vary: 'Accept', etag }
    if (request.credentials.header('if-none-match') === etag) responder.respond(304, headers, [])
    else responder.respond(200, headers, [bytes])
  }

  #document(part: Part): CachedDocument {
    const infos = this.#resources.infos()
    const { version: remoteVersion } = this.#remotes
    const known = this.#cache.get(part)
    if (known?.infos === infos && known.remoteVersion === remoteVersion) return known
    const own = aggregated(infos, part === 'core')
    const text = JSON.stringify(part === 'core' ? own : withRemoteResources(own, this.#remotes))
    const made = { infos, remoteVersion, bytes: new TextEncoder().encode(text), etag: `"${fingerprint(text).toUpperCase()}"` }
    this.#cache.set(part, made)
    return made
  }
}
