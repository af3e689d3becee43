/** Builds the legacy and aggregated (apidiscovery.k8s.io/v2) discovery documents. */
import { apiVersionOf, type GroupVersionKind } from '../object.js'
import type { ResourceInfo, Subresource } from '../kinds.js'
import type { APIResource } from '../types/meta-v1.js'

interface Group {
  readonly name: string
  /** Preferred first. */
  readonly versions: readonly string[]
}

/** Returns the built-in groups in input order, followed by the custom groups sorted by name. */
export function groupsOf(infos: readonly ResourceInfo[]): Group[] {
  const [builtin, custom] = [new Map<string, Set<string>>(), new Map<string, Set<string>>()]
  for (const { group, version, typeId } of infos) {
    const groups = typeId === 'custom' && !builtin.has(group) ? custom : builtin
    const versions = groups.get(group) ?? new Set()
    groups.set(group, versions)
    versions.add(version)
  }
  const all = [...builtin, ...[...custom].sort(([a], [b]) => (a < b ? -1 : 1))]
  return all.map(([name, versions]) => ({ name, versions: [...versions].sort(byPriority) }))
}

const versionForm = /^v(\d+)(?:(alpha|beta)(\d+))?$/

/** v2 before v1 before v1beta2 before v1alpha1 before anything else (API concepts: version priority). */
export function byPriority(a: string, b: string): number {
  const [left, right] = [rank(a), rank(b)]
  for (let i = 0; i < left.length; i++) {
    const difference = (right[i] as number) - (left[i] as number)
    if (difference !== 0) return difference
  }
  return a < b ? -1 : a > b ? 1 : 0
}

function rank(version: string): number[] {
  const match = versionForm.exec(version)
  if (!match) return [0, 0, 0, 0]
  const stability = match[2] === undefined ? 3 : match[2] === 'beta' ? 2 : 1
  return [1, stability, Number(match[1]), Number(match[3] ?? 0)]
}

export function apiVersions(serverAddress: string): unknown {
  return { kind: 'APIVersions', versions: ['v1'], serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress }] }
}

export function apiGroupList(infos: readonly ResourceInfo[]): { groups: GroupBody[] } & Record<string, unknown> {
  const groups = groupsOf(infos).filter(({ name }) => name !== '')
  return { kind: 'APIGroupList', apiVersion: 'v1', groups: groups.map(groupBody) }
}

export function apiGroup(infos: readonly ResourceInfo[], name: string): (GroupBody & Record<string, unknown>) | undefined {
  const group = groupsOf(infos).find((each) => each.name === name)
  return group && { kind: 'APIGroup', apiVersion: 'v1', ...groupBody(group) }
}

export interface GroupBody {
  readonly name: string
  readonly versions: readonly { readonly groupVersion: string; readonly version: string }[]
  readonly preferredVersion: unknown
}

function groupBody({ name, versions }: Group): GroupBody {
  const bodies = versions.map((version) => ({ groupVersion: apiVersionOf({ group: name, version }), version }))
  return { name, versions: bodies, preferredVersion: bodies[0] }
}

export function apiResourceList(infos: readonly ResourceInfo[], group: string, version: string): unknown {
  const found = infos.filter((info) => info.group === group && info.version === version)
  if (found.length === 0) return undefined
  const resources = found.flatMap((info) => [
    resourceBody(info),
    ...[...info.subresources.values()].map((sub) => subresourceBody(info, sub)),
  ])
  // Upstream lists custom resources in the order of their CRDs.
  if (found[0]?.typeId !== 'custom') resources.sort((a, b) => (a.name < b.name ? -1 : 1))
  return {
    kind: 'APIResourceList',
    ...(group === '' ? {} : { apiVersion: 'v1' }),
    groupVersion: apiVersionOf({ group, version }),
    resources,
  }
}

function resourceBody(info: ResourceInfo): APIResource {
  return {
    name: info.resource,
    singularName: info.singular,
    namespaced: info.namespaced,
    kind: info.kind,
    verbs: [...info.verbs],
    ...(info.shortNames.length ? { shortNames: [...info.shortNames] } : {}),
    ...(info.categories.length ? { categories: [...info.categories] } : {}),
    ...(info.storageVersionHash ? { storageVersionHash: info.storageVersionHash } : {}),
  }
}

function subresourceBody(info: ResourceInfo, sub: Subresource): APIResource {
  const { group, version, kind } = sub.kind ?? info
  const foreign = group !== info.group || version !== info.version
  const name = `${info.resource}/${sub.name}`
  return { name, singularName: '', namespaced: info.namespaced, ...(foreign ? { group, version } : {}), kind, verbs: [...sub.verbs] }
}

export interface AggregatedGroup {
  readonly metadata: { readonly name?: string }
  readonly versions: readonly { readonly version: string; readonly freshness: string; readonly resources?: readonly unknown[] }[]
}

/** Returns the aggregated document for /api if `core` is set, and for /apis otherwise. */
export function aggregated(infos: readonly ResourceInfo[], core: boolean): { items: AggregatedGroup[] } & Record<string, unknown> {
  const groups = groupsOf(infos).filter(({ name }) => (name === '') === core)
  return {
    kind: 'APIGroupDiscoveryList',
    apiVersion: 'apidiscovery.k8s.io/v2',
    metadata: {},
    items: groups.map(({ name, versions }) => ({
      metadata: name === '' ? {} : { name },
      versions: versions.map((each) => ({
        version: each,
        freshness: 'Current',
        resources: infos
          .filter((info) => info.group === name && info.version === each)
          .sort((a, b) => (a.resource < b.resource ? -1 : 1))
          .map(aggregatedResource),
      })),
    })),
  }
}

function aggregatedResource(info: ResourceInfo): unknown {
  return {
    resource: info.resource,
    responseKind: kindBody(info, info),
    scope: info.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: info.singular,
    verbs: info.verbs,
    ...(info.shortNames.length ? { shortNames: info.shortNames } : {}),
    ...(info.categories.length ? { categories: info.categories } : {}),
    ...(info.subresources.size
      ? {
          subresources: [...info.subresources.values()].map((sub) => ({
            subresource: sub.name,
            responseKind: kindBody(sub.kind ?? info, info),
            verbs: sub.verbs,
          })),
        }
      : {}),
  }
}

/** For built-in resources, the group and version are empty if they match the resource's. */
function kindBody(kind: GroupVersionKind, info: ResourceInfo): unknown {
  const isOwn = info.typeId !== 'custom' && kind.group === info.group && kind.version === info.version
  return { group: isOwn ? '' : kind.group, version: isOwn ? '' : kind.version, kind: kind.kind }
}
