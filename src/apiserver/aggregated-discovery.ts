/** Serves aggregated discovery (KEP-3352). Each document is cached until the served APIs change, and clients revalidate it by ETag. */
import { aggregated } from '../api/discovery/discovery.js'
import type { ResourceInfo } from '../api/kinds.js'
import { fingerprint } from '../base/fingerprint.js'
import { withRemoteResources } from './aggregation/documents.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import type { ApiRequest, Headers, Responder } from './handler.js'
import type { Resources } from './resources.js'

const aggregatedType = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'

/** Selects /api (`core`) or /apis (`groups`). */
export type Part = 'core' | 'groups'

interface CachedDocument {
  readonly infos: readonly ResourceInfo[]
  readonly remoteVersion: number
  readonly headers: Headers
  readonly chunks: readonly Uint8Array[]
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
    const { headers, chunks } = this.#document(part)
    if (request.credentials.header('if-none-match') === headers.etag) responder.respond(304, headers, [])
    else responder.respond(200, headers, chunks)
  }

  #document(part: Part): CachedDocument {
    const infos = this.#resources.infos()
    const { version: remoteVersion } = this.#remotes
    const known = this.#cache.get(part)
    if (known?.infos === infos && known.remoteVersion === remoteVersion) return known
    const own = aggregated(infos, part === 'core')
    const text = JSON.stringify(part === 'core' ? own : withRemoteResources(own, this.#remotes))
    const headers = {
      'content-type': aggregatedType,
      'cache-control': 'public',
      vary: 'Accept',
      etag: `"${fingerprint(text).toUpperCase()}"`,
    }
    const made = { infos, remoteVersion, headers, chunks: [new TextEncoder().encode(text)] }
    this.#cache.set(part, made)
    return made
  }
}

const aggregatedParameters = aggregatedType.split(';').slice(1)

/** Returns true if an Accept header prefers the aggregated document to the legacy one. */
export function asksForAggregated(accept = ''): boolean {
  for (const clause of accept.split(',')) {
    const [type = '', ...parameters] = clause.split(';').map((part) => part.trim())
    if (type !== 'application/json' && type !== '*/*') continue
    if (!parameters.some((parameter) => parameter.startsWith('as='))) return false
    if (aggregatedParameters.every((wanted) => parameters.includes(wanted))) return true
  }
  return false
}
