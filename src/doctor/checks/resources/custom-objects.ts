/** Lists the objects of every kind that an add-on serves. It uses discovery, because the `view` role cannot list CRDs. */
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { builtinResources } from '../../../api/registry.js'
import { StatusError } from '../../../api/status.js'
import type { APIGroupList, APIResourceList } from '../../../api/types/meta-v1.js'
import type { ClusterView } from '../../cluster-view.js'
import { isOutOfReach } from '../../out-of-reach.js'
import { readObject } from '../../read-object.js'
import { type Subject, subjectOf } from '../../subject.js'
import { grouped } from '../../workloads.js'
import { gatewayGroup } from '../network/gateway-api.js'

export interface CustomKind extends GroupVersionResource {
  readonly kind: string
  readonly namespaced: boolean
  readonly hasStatus: boolean
}

export interface CustomObject {
  readonly of: CustomKind
  readonly subject: Subject
  /** Its author chose the schema, so any field can have any type. */
  readonly object: KubeObject & { readonly spec?: unknown; readonly status?: unknown }
}

export interface CustomObjects {
  /** The kinds that could be listed. A user with a role in one namespace gets only the objects there. */
  readonly kinds: readonly CustomKind[]
  readonly objects: readonly CustomObject[]
  readonly gaps: readonly Gap[]
}

/** An API or a kind that could not be read. */
interface Gap {
  readonly why: string
  /** Whether it makes the diagnosis inconclusive. */
  readonly isFailure: boolean
}

/** Returns whether only the general checks know the API group. */
export function isCustomGroup(group: string): boolean {
  return group !== gatewayGroup && !builtinResources().some((each) => each.group === group)
}

export const qualifiedName = ({ resource, group }: CustomKind): string => `${resource}.${group}`

const found = new WeakMap<ClusterView, Promise<CustomObjects>>()

/** Returns the same result to every check of a run. Throws StatusError if the API groups cannot be listed. */
export function customObjects(cluster: ClusterView): Promise<CustomObjects> {
  const known = found.get(cluster) ?? listCustomObjects(cluster)
  found.set(cluster, known)
  return known
}

async function listCustomObjects(cluster: ClusterView): Promise<CustomObjects> {
  const apis = await customApis(cluster)
  // A group's preferred version comes first, and can lack some of its kinds.
  const all = grouped(
    apis.flatMap(({ kinds = [] }) => kinds),
    qualifiedName,
  )
  const lists = await Promise.all(
    all.map(async ([of]) => {
      try {
        return { of, items: await cluster.list<KubeObject>(of) }
      } catch (error) {
        if (error instanceof StatusError) return { of, items: [], error }
        throw error
      }
    }),
  )
  return {
    kinds: lists.flatMap(({ of, error }) => (error ? [] : [of])),
    objects: lists.flatMap(({ of, items }) =>
      items.map((object) => ({ of, object, subject: { ...subjectOf(of.kind, object), group: of.group } })),
    ),
    gaps: [
      ...lists.flatMap(({ of, error }) => (error ? [gapOf(of, error)] : [])),
      // Another check reports an aggregated API that is unavailable.
      ...apis.flatMap(({ name, kinds }) => (kinds ? [] : [{ why: `cannot discover the kinds of ${name}`, isFailure: false }])),
    ],
  }
}

function gapOf(of: CustomKind, error: StatusError): Gap {
  const name = qualifiedName(of)
  return error.code === 403
    ? { why: `no permission to read ${name}`, isFailure: false }
    : { why: `cannot list ${name}: ${error.message}`, isFailure: !isOutOfReach(error) }
}

async function customApis(cluster: ClusterView): Promise<readonly { readonly name: string; readonly kinds?: readonly CustomKind[] }[]> {
  const { groups = [] } = (await readObject<APIGroupList>(cluster, '/apis')) ?? {}
  const apis = groups
    .filter(({ name }) => isCustomGroup(name))
    .flatMap(({ name, versions }) => versions.map(({ version }) => ({ group: name, version })))
  return Promise.all(
    apis.map(async ({ group, version }) => ({ name: `${group}/${version}`, kinds: await kindsIn(cluster, group, version) })),
  )
}

async function kindsIn(cluster: ClusterView, group: string, version: string): Promise<readonly CustomKind[] | undefined> {
  // The request is forwarded if the API is aggregated, and can then hang.
  const response = await cluster.forwarded(`/apis/${encodeURIComponent(group)}/${encodeURIComponent(version)}`)
  if (response?.status !== 200) return undefined
  // An aggregated server can send null for an empty list.
  const resources = (JSON.parse(response.body) as Partial<APIResourceList>).resources ?? []
  // A kind without watch, such as PodMetrics, is computed on request and has no controller.
  return resources
    .filter(({ name, verbs }) => !name.includes('/') && verbs.includes('list') && verbs.includes('watch'))
    .map(({ name, kind, namespaced }) => {
      const hasStatus = resources.some((each) => each.name === `${name}/status`)
      return { group, version, resource: name, kind, namespaced, hasStatus }
    })
}
