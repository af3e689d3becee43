/** Tracks the group versions that aggregated API servers serve, which are the APIServices with spec.service. */
import { findCondition } from '../../api/conditions.js'
import { byPriority } from '../../api/discovery/discovery.js'
import { blamesSimulation } from '../../api/simulation.js'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import type { APIResource } from '../../api/types/meta-v1.js'
import type { FallbackApi } from './fallback-api.js'

export interface RemoteApi {
  /** The name of the APIService, such as "v1beta1.metrics.k8s.io". */
  readonly name: string
  readonly group: string
  readonly version: string
  readonly service: { readonly namespace: string; readonly name: string; readonly port: number }
  /** The CA bundle in PEM format, or undefined for the system's trust roots. */
  readonly authority: string | undefined
  readonly insecure: boolean
  readonly isAvailable: boolean
  /** The message of the Available condition, if requests cannot be served because the server's pod is simulated. */
  readonly simulation?: string
}

/** The discovery and OpenAPI data fetched from an aggregated API server. */
export interface RemoteDiscovery {
  readonly resources: readonly APIResource[]
  /** The URL of the OpenAPI v3 document, including its hash. */
  readonly openApiUrl?: string
  /** This group version's part of the OpenAPI v2 document. `text` is a DocumentPart as JSON. */
  readonly documentPart?: { readonly hash: string; readonly text: string }
}

/** Returns undefined for a local APIService. */
export function remoteApiOf({ metadata, spec, status }: APIService): RemoteApi | undefined {
  if (!spec?.service) return undefined
  const { group = '', version = '', service, caBundle, insecureSkipTLSVerify = false } = spec
  const { namespace = '', name = '', port = 443 } = service
  const { status: available, message = '' } = findCondition({ status }, 'Available') ?? {}
  return {
    name: metadata.name ?? '',
    group,
    version,
    service: { namespace, name, port },
    authority: caBundle ? atob(caBundle) : undefined,
    insecure: insecureSkipTLSVerify,
    isAvailable: available === 'True',
    ...(blamesSimulation(message) ? { simulation: message } : {}),
  }
}

/** A group as its local and remote APIServices declare it. */
interface Declared {
  /** The versions in order of preference. */
  readonly versions: string[]
  /** The greatest groupPriorityMinimum. */
  priority: number
}

/** The priorities that metrics-server and most other extension servers register with. */
const fallbackPriorities = { groupPriorityMinimum: 100, versionPriority: 100 }

function declaredBy(services: readonly APIService[], fallbacks: readonly FallbackApi[]): ReadonlyMap<string, Declared> {
  const groups = new Map<string, Declared>()
  const specs = [
    ...services.flatMap(({ spec }) => spec ?? []),
    ...fallbacks.map(({ group, version }) => ({ group, version, ...fallbackPriorities })),
  ]
  specs.sort((a, b) => b.versionPriority - a.versionPriority || byPriority(a.version ?? '', b.version ?? ''))
  for (const { group = '', version = '', groupPriorityMinimum } of specs) {
    const found = groups.get(group) ?? { versions: [], priority: 0 }
    groups.set(group, found)
    found.versions.push(version)
    found.priority = Math.max(found.priority, groupPriorityMinimum)
  }
  return groups
}

export class RemoteApis {
  #apis = new Map<string, RemoteApi>()
  readonly #discoveries = new Map<string, RemoteDiscovery>()
  #services: readonly APIService[] = []
  /** Computed lazily, because hundreds of CRDs can arrive together, each with an APIService. */
  #declared: ReadonlyMap<string, Declared> | undefined
  /** Increases whenever the discovery data changes. */
  version = 0
  readonly #allFallbacks: readonly FallbackApi[]
  #fallbacks: readonly FallbackApi[]

  constructor(fallbacks: readonly FallbackApi[] = []) {
    this.#allFallbacks = fallbacks
    this.#fallbacks = fallbacks
  }

  /** The fallback APIs that no APIService has claimed. */
  get fallbacks(): readonly FallbackApi[] {
    return this.#fallbacks
  }

  get all(): readonly RemoteApi[] {
    return [...this.#apis.values()]
  }

  set(services: readonly APIService[]): void {
    this.version++
    this.#apis = new Map(services.flatMap((service) => remoteApiOf(service) ?? []).map((api) => [`${api.group}/${api.version}`, api]))
    this.#services = services
    this.#fallbacks = this.#allFallbacks.filter(({ group }) => !services.some(({ spec }) => spec?.group === group))
    this.#declared = undefined
    for (const key of this.#discoveries.keys()) if (!this.#apis.has(key)) this.#discoveries.delete(key)
  }

  /** The groups that APIServices name. Discovery lists them even if they have no resources. */
  get declared(): ReadonlyMap<string, Declared> {
    return (this.#declared ??= declaredBy(this.#services, this.#fallbacks))
  }

  find(group: string, version: string): RemoteApi | undefined {
    return this.#apis.size === 0 ? undefined : this.#apis.get(`${group}/${version}`)
  }

  /** Returns the API for a path of the form /apis/GROUP/VERSION or /openapi/v3/apis/GROUP/VERSION. */
  ofDocument(path: string): RemoteApi | undefined {
    if (this.#apis.size === 0) return undefined
    const [, group = '', version = ''] = /^(?:\/openapi\/v3)?\/apis\/([^/]+)\/([^/]+)\/?$/.exec(path) ?? []
    return this.#apis.get(`${group}/${version}`)
  }

  setDiscovery({ group, version }: RemoteApi, learnt: RemoteDiscovery): void {
    this.version++
    this.#discoveries.set(`${group}/${version}`, learnt)
  }

  discoveryOf({ group, version }: RemoteApi): RemoteDiscovery | undefined {
    return this.#discoveries.get(`${group}/${version}`)
  }

  /** Returns a group's priority. apiregistration.k8s.io has no APIService and always comes first. */
  priorityOf(group: string): number {
    return group === 'apiregistration.k8s.io' ? Number.POSITIVE_INFINITY : (this.declared.get(group)?.priority ?? 0)
  }
}
