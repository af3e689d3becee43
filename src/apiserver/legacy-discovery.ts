/** Provides the discovery documents of single groups and versions. Each response is cached until the served APIs change. */
import { apiGroup, apiGroupList, apiResourceList, apiVersions } from '../api/discovery/discovery.js'
import type { ResourceInfo } from '../api/kinds.js'
import { withDeclaredGroups, withDeclaredVersions } from './aggregation/documents.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import { type Headers, jsonHeaders } from './handler.js'
import type { Resources } from './resources.js'
import { encodeValue } from './rest/encode.js'
import type { Encoding } from './rest/negotiation.js'

export interface LegacyDiscoveryDeps {
  readonly resources: Resources
  readonly remotes: RemoteApis
  readonly serverAddress: string
}

interface DiscoveryResponse {
  readonly headers: Headers
  readonly chunks: readonly Uint8Array[]
}

export interface DiscoveryDocument {
  /** Is true if the path allows only GET. Upstream's handlers for groups and custom resource versions accept any method. */
  readonly isRoute: boolean
  response(encoding: Encoding): DiscoveryResponse
}

export class LegacyDiscovery {
  readonly #deps: LegacyDiscoveryDeps
  /** Has only the paths that exist, so the served APIs limit its size. */
  readonly #documents = new Map<string, DiscoveryDocument>()
  #remoteVersion: number

  constructor(deps: LegacyDiscoveryDeps) {
    this.#deps = deps
    this.#remoteVersion = deps.remotes.version
    deps.resources.onChange(() => this.#documents.clear())
  }

  /** Returns the document for a path such as /apis/apps/v1, or undefined if there is none. */
  find(path: string): DiscoveryDocument | undefined {
    const { remotes, resources } = this.#deps
    if (this.#remoteVersion !== remotes.version) this.#documents.clear()
    this.#remoteVersion = remotes.version
    const known = this.#documents.get(path)
    if (known || this.#body(path) === undefined) return known
    const responses: Partial<Record<Encoding, DiscoveryResponse>> = {}
    const document: DiscoveryDocument = {
      isRoute: isRoute(path, resources.infos()),
      // The body is built again for each encoding, because it takes more memory than its bytes.
      response: (encoding) => (responses[encoding] ??= responseOf(this.#body(path), encoding)),
    }
    this.#documents.set(path, document)
    return document
  }

  #body(path: string): unknown {
    const { resources, remotes, serverAddress } = this.#deps
    const infos = resources.infos()
    const [start, root, group, version, ...more] = path.split('/')
    if (start !== '' || more.length > 0 || group === '') return undefined
    if (root === 'api') {
      if (group === undefined) return apiVersions(serverAddress)
      return version === undefined ? apiResourceList(infos, '', group) : undefined
    }
    if (root !== 'apis') return undefined
    if (group === undefined) return withDeclaredGroups(apiGroupList(infos), remotes)
    return version === undefined ? withDeclaredVersions(apiGroup(infos, group), group, remotes) : apiResourceList(infos, group, version)
  }
}

function isRoute(path: string, infos: readonly ResourceInfo[]): boolean {
  const [, root, group, version] = path.split('/')
  if (root !== 'apis') return true
  if (version === undefined) return false
  return !infos.some((info) => info.typeId === 'custom' && info.group === group && info.version === version)
}

function responseOf(body: unknown, encoding: Encoding): DiscoveryResponse {
  const { contentType, bytes } = encodeValue(body, encoding)
  return { headers: { ...jsonHeaders, 'content-type': contentType }, chunks: [bytes] }
}
