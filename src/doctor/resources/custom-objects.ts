/** Lists the objects of every kind that an add-on serves. It uses discovery, because the `view` role cannot list CRDs. */
import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import { StatusError } from '../../api/status.js'
import type { APIGroupList, APIResourceList } from '../../api/types/meta-v1.js'
import { counted } from '../../base/counted.js'
import { aggregatedAccept, type AggregatedList } from '../../client/served-resources.js'
import { orIfNotRecorded, unlessFailed } from '../reads/out-of-reach.js'
import { readObject } from '../reads/read-object.js'
import { perRun } from '../snapshot/per-run.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectOf } from '../objects/subject.js'
import { grouped } from '../objects/workloads.js'
import { gatewayGroup } from './gateway-api.js'
import { fieldsOf, itemsOf } from '../objects/fields.js'

export interface Kind extends GroupVersionResource {
  readonly kind: string
  readonly namespaced: boolean
}

export type CustomKind = Kind & { readonly hasStatus: boolean }

export interface CustomObject {
  readonly of: CustomKind
  readonly subject: Subject
  /** Its author chose the schema, so any field can have any type. */
  readonly object: KubeObject & { readonly spec?: unknown; readonly status?: unknown }
}

export interface CustomObjects {
  /** The kinds that could be listed. A user with a role in one namespace gets only the objects there. */
  readonly kinds: readonly CustomKind[]
  /** The objects of each kind, unless they are so numerous that only the selected namespace was listed. */
  readonly complete: ReadonlyMap<Kind, readonly KubeObject[]>
  readonly objects: readonly CustomObject[]
  readonly gaps: readonly Gap[]
}

/** An API or a kind that could not be read. */
interface Gap {
  readonly of: Pick<CustomKind, 'group' | 'version'> & Partial<CustomKind>
  readonly error: StatusError
  readonly why: string
}

/** Returns whether only the general checks know the API group. */
export function isCustomGroup(group: string): boolean {
  return group !== gatewayGroup && !builtinResources().some((each) => each.group === group)
}

export const qualifiedName = ({ resource, group }: Gap['of']): string => [resource, group].filter(Boolean).join('.')

/** Returns the items of a list or the API's error, so that one list that fails does not hide the others. */
export async function attempt<T>(list: Promise<readonly T[]>): Promise<{ readonly items: readonly T[]; readonly error?: StatusError }> {
  try {
    return { items: await list }
  } catch (error) {
    if (error instanceof StatusError) return { items: [], error }
    throw error
  }
}

/** Returns the same result to every check of a run. Throws StatusError if the API groups cannot be listed. */
export const customObjects = perRun(listCustomObjects)

/** Returns no objects if the API groups cannot be listed, which the resource-status check reports. */
export async function discoveredObjects(cluster: Snapshot): Promise<CustomObjects> {
  return (await unlessFailed(customObjects(cluster))) ?? { kinds: [], complete: new Map(), objects: [], gaps: [] }
}

async function listCustomObjects(cluster: Snapshot): Promise<CustomObjects> {
  // Skip the metrics APIs, which store no objects.
  const versions = (await apiVersions(cluster)).filter(({ group }) => isCustomGroup(group) && !group.endsWith('metrics.k8s.io'))
  const apis = await Promise.all(versions.map(async (of) => ({ of, ...(await attempt(kindsOf(cluster, of))) })))
  const served = apis.flatMap(({ items }) => items)
  const partial = new Set<Kind>()
  // Take each kind from the first version that has it, which is the preferred one.
  const reads = grouped(served, qualifiedName).map(async ([of]) => ({ of, ...(await attempt(listKind(cluster, of, partial))) }))
  const lists = await Promise.all(reads)
  if (partial.size > 0) {
    const why = `only --complete reads ${counted(partial.size, 'kind')} with many objects in the other namespaces`
    cluster.skipped.push({ check: 'resource-status', why })
  }
  const listed = lists.filter(({ error }) => !error)
  return {
    kinds: listed.map(({ of }) => of),
    complete: new Map(listed.filter(({ of }) => !partial.has(of)).map(({ of, items }) => [of, items])),
    objects: listed.flatMap(({ of, items }) =>
      items.map((object) => ({ of, object, subject: { ...subjectOf(of.kind, object), group: of.group } })),
    ),
    gaps: [...lists, ...apis].flatMap(({ of, error }) => (error ? gapOf(cluster, of, error) : [])),
  }
}

function gapOf({ deniedPrefix }: Snapshot, of: Gap['of'], error: StatusError): Gap {
  const name = of.resource ? qualifiedName(of) : `the kinds of ${of.group}/${of.version}`
  return { of, error, why: error.code === 403 ? deniedPrefix + name : `cannot list ${name}: ${error.message}` }
}

/** One version of an API group. Aggregated discovery (KEP-3352) includes its resources, which saves a request. */
type Api = Required<Required<AggregatedList>['items'][number]>['versions'][number] & { readonly group: string }

/** Returns whether a kind can be watched. Any other kind is computed on request and has no controller. */
const isStored = ({ verbs }: { readonly verbs: readonly string[] | null }): boolean =>
  ['list', 'watch'].every((verb) => verbs?.includes(verb))

/** Returns the versions of all groups, preferred versions first. */
async function apiVersions(cluster: Snapshot): Promise<readonly Api[]> {
  type Document = Partial<Pick<APIGroupList, 'groups'> & Pick<AggregatedList, 'items'>>
  const { groups = [], items = [] } = (await readObject<Document>(cluster, '/apis', aggregatedAccept)) ?? {}
  return [
    ...groups.flatMap(({ name, versions }) => versions.map(({ version }) => ({ group: name, version }))),
    ...items.flatMap(({ metadata: { name = '' }, versions = [] }) => versions.map((each) => ({ group: name, resources: [], ...each }))),
  ]
}

async function kindsOf(cluster: Snapshot, { group, version, freshness, resources }: Api): Promise<readonly CustomKind[]> {
  if (resources && freshness !== 'Stale')
    return resources.filter(isStored).map(({ resource, responseKind, scope, subresources = [] }) => {
      const hasStatus = subresources.some(({ subresource }) => subresource === 'status')
      return { group, version, resource, kind: responseKind?.kind ?? '', namespaced: scope === 'Namespaced', hasStatus }
    })
  const path = `/apis/${encodeURIComponent(group)}/${encodeURIComponent(version)}`
  // An aggregated server can send null for an empty list.
  const listed = (await readObject<Partial<APIResourceList>>(cluster, path))?.resources ?? []
  const names = new Set(listed.map(({ name }) => name))
  return listed
    .filter((each) => !each.name.includes('/') && isStored(each))
    .map(({ name, kind, namespaced }) => ({ group, version, resource: name, kind, namespaced, hasStatus: names.has(`${name}/status`) }))
}

/** The sizes of the first page, from which the doctor decides how to read a kind. */
const pageWithStatus = 50
const pageWithoutStatus = 10
const reportBytesMin = 4_096

/** Lists a kind, and adds it to `partial` if other namespaces are left out. Large reports without a status get only their metadata. */
async function listKind(cluster: Snapshot, of: CustomKind, partial: Set<Kind>): Promise<readonly KubeObject[]> {
  const selected = of.namespaced ? cluster.namespace : undefined
  if (cluster.isComplete || (of.hasStatus && selected === undefined)) return cluster.list(of)
  const limit = of.hasStatus ? pageWithStatus : pageWithoutStatus
  const first = await orIfNotRecorded(cluster.page(of, { limit }), async () => ({ items: await cluster.list(of) }))
  if (!first.continue) return first.items
  const namespace = first.items.some(hasInventory) ? undefined : selected
  if (namespace !== undefined) partial.add(of)
  if (!of.hasStatus && JSON.stringify(first.items).length > first.items.length * reportBytesMin && !first.items.some(hasStatus)) {
    const items = await cluster.metadata(of, namespace)
    if (!items.some(hasStatus)) return items
  }
  // Redaction shrinks reports, so the replay of a bundle does not recognize them.
  return orIfNotRecorded(cluster.list(of, namespace), () => cluster.metadata(of, namespace))
}

function hasStatus(object: KubeObject): boolean {
  return 'status' in object || (object.metadata.managedFields ?? []).some(({ fieldsV1 }) => 'f:status' in fieldsOf(fieldsV1))
}

/** Returns whether the object lists others that it manages. Those of Argo CD and Flux can be in any namespace. */
function hasInventory(object: KubeObject): boolean {
  const { resources, inventory } = fieldsOf(fieldsOf(object).status)
  return itemsOf(resources).some(({ kind, name }) => kind && name) || itemsOf(fieldsOf(inventory).entries).length > 0
}
