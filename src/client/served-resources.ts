/**
 * Discovers the served resources for controllers that act on every kind. It uses aggregated discovery (KEP-3352), and falls back to one
 * request per group version.
 */
import { apiVersionOf, type GroupVersionKind, type GroupVersionResource, parseApiVersion } from '../api/object.js'
import type { APIGroupList, APIResourceList } from '../api/types/meta-v1.js'
import { messageOf } from '../base/errors.js'
import type { Client } from './client.js'
import { parseResponse } from './rest-client.js'

export interface DiscoveredResource extends GroupVersionResource {
  readonly kind: string
  readonly namespaced: boolean
  readonly verbs: readonly string[]
}

export interface Discovery {
  /** Every version of every resource, preferred versions first. */
  readonly all: readonly DiscoveredResource[]
  /** Each resource once, in its preferred version. */
  readonly preferred: readonly DiscoveredResource[]
  /** The error for each group version that failed. Its resources may still exist. */
  readonly failures: ReadonlyMap<string, string>
}

export interface AggregatedList {
  readonly kind: 'APIGroupDiscoveryList'
  readonly items?: readonly {
    readonly metadata: { readonly name?: string }
    readonly versions?: readonly {
      readonly version: string
      readonly freshness?: string
      readonly resources?: readonly {
        readonly resource: string
        readonly responseKind?: { readonly kind: string }
        readonly subresources?: readonly { readonly subresource: string }[]
        readonly scope: string
        readonly verbs: readonly string[]
      }[]
    }[]
  }[]
}

export const aggregatedAccept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json'

export async function discover(client: Client): Promise<Discovery> {
  const failures = new Map<string, string>()
  const getDocument = async <T>(path: string) =>
    parseResponse<T>(await client.raw({ method: 'GET', path, headers: { accept: aggregatedAccept } }))
  const [core, groups] = await Promise.all([
    getDocument<AggregatedList | { kind: 'APIVersions' }>('/api'),
    getDocument<AggregatedList | (APIGroupList & { kind: 'APIGroupList' })>('/apis'),
  ])
  const all: DiscoveredResource[] = []
  for (const document of [core, groups]) if (document.kind === 'APIGroupDiscoveryList') all.push(...aggregatedResources(document, failures))
  const old = [
    ...(core.kind === 'APIVersions' ? ['v1'] : []),
    ...(groups.kind === 'APIGroupList' ? groups.groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion)) : []),
  ]
  for (const apiVersion of old) {
    try {
      all.push(...listedResources(apiVersion, await getDocument<APIResourceList>(apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`)))
    } catch (error) {
      failures.set(apiVersion, messageOf(error))
    }
  }
  return { all, preferred: preferredOf(all), failures }
}

function aggregatedResources({ items = [] }: AggregatedList, failures: Map<string, string>): DiscoveredResource[] {
  return items.flatMap(({ metadata: { name: group = '' }, versions = [] }) =>
    versions.flatMap(({ version, freshness, resources = [] }) => {
      const apiVersion = apiVersionOf({ group, version })
      if (freshness === 'Stale') failures.set(apiVersion, `stale GroupVersion discovery: ${apiVersion}`)
      return resources.map(({ resource, responseKind, scope, verbs }) => ({
        group,
        version,
        resource,
        verbs,
        kind: responseKind?.kind ?? '',
        namespaced: scope === 'Namespaced',
      }))
    }),
  )
}

function listedResources(apiVersion: string, { resources }: APIResourceList): DiscoveredResource[] {
  const { group, version } = parseApiVersion(apiVersion)
  return resources
    .filter(({ name }) => !name.includes('/'))
    .map(({ name, kind, namespaced, verbs }) => ({ group, version, resource: name, kind, namespaced, verbs }))
}

/** Keeps the first version of each resource, because discovery lists preferred versions first. */
function preferredOf(all: readonly DiscoveredResource[]): DiscoveredResource[] {
  const seen = new Map<string, DiscoveredResource>()
  for (const found of all) {
    const name = `${found.resource}.${found.group}`
    if (!seen.has(name)) seen.set(name, found)
  }
  return [...seen.values()]
}

export function supports(of: DiscoveredResource, ...verbs: readonly string[]): boolean {
  return verbs.every((verb) => of.verbs.includes(verb))
}

export function kindKey({ group, version, kind }: GroupVersionKind): string {
  return `${apiVersionOf({ group, version })}/${kind}`
}
