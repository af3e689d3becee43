/** Merges aggregated APIs into the local discovery documents. */
import { type AggregatedGroup, byPriority, type GroupBody } from '../../api/discovery/discovery.js'
import { apiVersionOf } from '../../api/object.js'
import type { APIResource } from '../../api/types/meta-v1.js'
import type { RemoteDiscovery, RemoteApi, RemoteApis } from './remote-apis.js'

/** Returns the /apis document, which lists the local groups and every group that has an APIService. */
export function withDeclaredGroups<T extends { groups: readonly GroupBody[] }>(list: T, remotes: RemoteApis): T {
  const groups = new Map(list.groups.map((group) => [group.name, group]))
  for (const name of remotes.declared.keys()) if (name !== '') groups.set(name, groupBody(name, remotes, groups.get(name)))
  return { ...list, groups: sorted([...groups.values()], ({ name }) => name, remotes) }
}

/** Returns the /apis/GROUP document, or undefined for an unknown group. */
export function withDeclaredVersions(group: GroupBody | undefined, name: string, remotes: RemoteApis): unknown {
  if (!remotes.declared.has(name)) return group
  return { kind: 'APIGroup', apiVersion: 'v1', ...groupBody(name, remotes, group) }
}

function groupBody(name: string, remotes: RemoteApis, local: GroupBody | undefined): GroupBody {
  const declared = (remotes.declared.get(name)?.versions ?? []).map((version) => ({
    groupVersion: apiVersionOf({ group: name, version }),
    version,
  }))
  const others = (local?.versions ?? []).filter(({ version }) => !declared.some((each) => each.version === version))
  const versions = [...declared, ...others]
  return { name, versions, preferredVersion: versions[0] }
}

/** Returns the aggregated discovery document of /apis (KEP-3352). An unavailable API keeps its last known resources, marked as stale. */
export function withRemoteResources<T extends { items: readonly AggregatedGroup[] }>(list: T, remotes: RemoteApis): T {
  if (remotes.all.length + remotes.fallbacks.length === 0) return list
  const items = new Map(list.items.map((item) => [item.metadata.name ?? '', item]))
  for (const name of groupNames(remotes)) {
    const own = [
      ...ofGroup(name, remotes).map((api) => ({
        version: api.version,
        freshness: api.isAvailable && remotes.discoveryOf(api) ? 'Current' : 'Stale',
        ...knownResources(remotes.discoveryOf(api)),
      })),
      ...remotes.fallbacks
        .filter(({ group }) => group === name)
        .map((api) => ({ version: api.version, freshness: 'Current', ...knownResources(api) })),
    ]
    const others = (items.get(name)?.versions ?? []).filter(({ version }) => !own.some((each) => each.version === version))
    items.set(name, { metadata: { name }, versions: [...others, ...own].sort((a, b) => byPriority(a.version, b.version)) })
  }
  return { ...list, items: sorted([...items.values()], ({ metadata }) => metadata.name ?? '', remotes) }
}

function knownResources(learnt: RemoteDiscovery | undefined): { readonly resources?: unknown[] } {
  return learnt ? { resources: aggregatedResources(learnt.resources) } : {}
}

function aggregatedResources(resources: readonly APIResource[]): unknown[] {
  const kindOf = ({ group = '', version = '', kind }: APIResource) => ({ group, version, kind })
  return resources
    .filter(({ name }) => !name.includes('/'))
    .map((resource) => {
      const { name, namespaced, singularName, verbs, shortNames, categories } = resource
      const subresources = resources.filter((each) => each.name.startsWith(`${name}/`))
      return {
        resource: name,
        responseKind: kindOf(resource),
        scope: namespaced ? 'Namespaced' : 'Cluster',
        singularResource: singularName,
        verbs,
        ...(shortNames?.length ? { shortNames } : {}),
        ...(categories?.length ? { categories } : {}),
        ...(subresources.length
          ? {
              subresources: subresources.map((each) => ({
                subresource: each.name.slice(name.length + 1),
                responseKind: kindOf(each),
                verbs: each.verbs,
              })),
            }
          : {}),
      }
    })
}

function groupNames(remotes: RemoteApis): Set<string> {
  return new Set([...remotes.all, ...remotes.fallbacks].map(({ group }) => group))
}

function ofGroup(name: string, remotes: RemoteApis): RemoteApi[] {
  return remotes.all.filter(({ group }) => group === name)
}

/** Sorts groups by groupPriorityMinimum and then by name. Clients resolve kinds in this order. */
function sorted<T>(groups: readonly T[], nameOf: (group: T) => string, remotes: RemoteApis): T[] {
  return groups.toSorted((a, b) => {
    const [left, right] = [nameOf(a), nameOf(b)]
    return remotes.priorityOf(right) - remotes.priorityOf(left) || (left < right ? -1 : 1)
  })
}
