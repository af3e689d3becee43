/**
 * Serves exported objects to the doctor's checks. Data that the files lack is forbidden rather than absent, because the checks draw no
 * conclusion from data that a user may not read.
 */
import { groupBy } from '../../api/lists.js'
import { type KubeObject, parseApiVersion, type UnknownObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import { parseFieldSelector } from '../../api/selectors/field.js'
import { parseLabelSelector } from '../../api/selectors/label.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { type RequestInfo, requestInfo } from '../../apiserver/request-info.js'
import type { Client } from '../../client/client.js'
import { objectsOfKind } from '../../copy/copy.js'
import { builtinOf } from '../../copy/read/kinds.js'
import type { Query } from '../../copy/read/layouts/layout.js'
import { previousLogKey, type SavedLogs } from '../../copy/read/logs.js'
import type { Reply } from '../reads/reply.js'
import { clientOver } from '../bundle/replies.js'
import type { DoctorTarget } from '../run/doctor.js'
import type { LogUse } from './log-use.js'
import { lacksRun, logText, savedLogOf } from './saved-log.js'

export interface Export {
  readonly objects: readonly UnknownObject[]
  /** The kinds that were exported even if they have no objects. */
  readonly listedKinds: ReadonlySet<string>
  /** The lists that are unknown in a namespace, although the files can have the kind in others. */
  readonly failedQueries: readonly Query[]
  /** The kinds of which the files have only some objects, so that a missing one is unknown. */
  readonly partialKinds?: ReadonlySet<string>
  readonly logs: Pick<SavedLogs, 'texts' | 'failures'>
  readonly logUse: LogUse
  readonly nowMs: number
}

/** The objects by GROUP/RESOURCE. */
type Lists = ReadonlyMap<string, readonly UnknownObject[]>

export const lackPrefix = 'the files do not contain '

const failure = (code: number, reason: string, message: string): Reply => ({
  status: code,
  json: { kind: 'Status', code, reason, message },
})
const lacking = (what: string): Reply => failure(403, 'Forbidden', lackPrefix + what)

/** Returns the files as a cluster without hosts. */
export function exportTarget(saved: Export): DoctorTarget {
  const access = { server: 'https://files.invalid', insecureSkipVerify: false, headers: {} }
  return { access, client: exportClient(saved), machines: { hosts: [], shared: [] } }
}

/** Returns a client that ignores page limits. */
export function exportClient(saved: Export): Client {
  const lists = listsOf(saved)
  const podNamespaces = namespacesOf(lists.get('/pods') ?? [])
  const pods = new Map(lists.get('/pods')?.map((pod) => [`${pod.metadata.namespace}/${pod.metadata.name}`, pod as Pod]))
  return clientOver(async ({ method, path }) => {
    const { pathname, searchParams: query } = new URL(path, 'https://files.invalid')
    if (pathname === '/api') return { status: 200, json: { kind: 'APIVersions', versions: ['v1'] } }
    if (pathname === '/apis') return { status: 200, json: { kind: 'APIGroupDiscoveryList', items: discoveryOf(lists) } }
    const request = requestInfo(method, pathname, query)
    const key = `${request.namespace}/${request.name}`
    if (request.subresource === 'log') return logReply(saved, pods.get(key), query)
    if (!request.isResource || request.subresource) return lacking('the responses of running components')
    const all = lists.get(`${request.group}/${request.resource}`)
    if (!all || isUnknown(all, request, saved.failedQueries)) return lacking(request.resource)
    const reply = objectsReply(all, request, query, podNamespaces)
    return reply.status === 404 && saved.partialKinds?.has(all[0]?.kind ?? 'Pod') ? lacking(request.resource) : reply
  })
}

function isUnknown([first]: readonly UnknownObject[], request: RequestInfo, failedQueries: readonly Query[]): boolean {
  return failedQueries.some(
    ({ kind, namespace }) => kind === first?.kind && (!namespace || !request.namespace || namespace === request.namespace),
  )
}

/** Returns the namespaces in which the objects are. */
export function namespacesOf(objects: readonly KubeObject[]): ReadonlySet<string> {
  return new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))
}

function listsOf({ objects, listedKinds }: Export): Lists {
  const definitions = objectsOfKind<CustomResourceDefinition>(objects, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition')
  const plurals = new Map(definitions.map(({ spec }) => [`${spec.group}/${spec.names.kind}`, spec.names.plural]))
  const lists = groupBy(objects, (object) => {
    const { group } = parseApiVersion(object.apiVersion ?? '')
    return `${group}/${builtinOf(object)?.resource ?? plurals.get(`${group}/${object.kind}`) ?? usualPlural(object.kind ?? '')}`
  })
  const listed = builtinResources().filter(({ kind }) => listedKinds.has(kind))
  return new Map([...listed.map(({ group, resource }): [string, UnknownObject[]] => [`${group}/${resource}`, []]), ...lists])
}

function usualPlural(kind: string): string {
  const stem = kind.toLowerCase().replace(/(?<![aeiou])y$/, 'ie')
  return /(?:s|x|ch|sh)$/.test(stem) ? `${stem}es` : `${stem}s`
}

function discoveryOf(lists: Lists): object[] {
  return [...lists].flatMap(([key, [first]]) => {
    const { group, version } = parseApiVersion(first?.apiVersion ?? '')
    if (!first || !group) return []
    const resource = {
      resource: key.slice(group.length + 1),
      responseKind: { kind: first.kind },
      scope: first.metadata.namespace ? 'Namespaced' : 'Cluster',
      verbs: ['list', 'watch'],
      subresources: lists.get(key)?.some(({ status }) => status) ? [{ subresource: 'status' }] : [],
    }
    return { metadata: { name: group }, versions: [{ version, resources: [resource] }] }
  })
}

/** People add these kinds to an export for single namespaces, so they count as exported only where the files have some. */
const selectiveResources = new Set(['secrets', 'configmaps', 'serviceaccounts'])

function objectsReply(
  all: readonly UnknownObject[],
  request: RequestInfo,
  query: URLSearchParams,
  podNamespaces: ReadonlySet<string>,
): Reply {
  const { verb, resource, name } = request
  const namespace = resource === 'namespaces' ? '' : request.namespace
  const inScope = namespace ? all.filter(({ metadata }) => metadata.namespace === namespace) : all
  const isSelective = selectiveResources.has(resource) && all.length > 0
  if (namespace && inScope.length === 0 && (isSelective || !podNamespaces.has(namespace)))
    return lacking(`the ${resource} of namespace ${namespace}`)
  if (!namespace && isSelective) {
    const covered = namespacesOf(all)
    if ([...podNamespaces].some((each) => !covered.has(each))) return lacking(`the ${resource} of every namespace`)
  }
  if (verb === 'list') return { status: 200, json: { metadata: {}, items: inScope.filter(selectorOf(query)) } }
  const found = inScope.find(({ metadata }) => metadata.name === name)
  if (found) return { status: 200, json: found }
  return resource === 'namespaces' ? lacking(`namespace ${name}`) : failure(404, 'NotFound', `${resource} "${name}" not found`)
}

/** Returns the predicate for the label and field selectors of a request. */
export function selectorOf(query: URLSearchParams): (object: KubeObject) => boolean {
  const labels = parseLabelSelector(query.get('labelSelector') ?? '')
  const fields = parseFieldSelector(query.get('fieldSelector') ?? '')
  return (object) => {
    const valueAt = (field: string): unknown => field.split('.').reduce<unknown>((value, key) => Object(value)[key], object) ?? ''
    return labels.matches(object.metadata.labels ?? {}) && fields.every(({ field, value, equal }) => (valueAt(field) === value) === equal)
  }
}

function logReply({ logs, logUse, nowMs }: Export, pod: Pod | undefined, query: URLSearchParams): Reply {
  if (!pod) return lacking('them')
  const container = query.get('container') ?? pod.spec?.containers?.[0]?.name ?? ''
  const isPrevious = query.get('previous') === 'true'
  const log = savedLogOf(logs.texts, pod, container, isPrevious)
  if (log) {
    const text = logText(log, query, nowMs)
    logUse.add(log.key, text)
    return { status: 200, text }
  }
  if (lacksRun(pod, container, isPrevious)) return failure(400, 'BadRequest', `container ${container} has no such run`)
  const key = `${pod.metadata.namespace}/${pod.metadata.name}/${container}`
  const message = logs.failures.get(isPrevious ? previousLogKey(key) : key)
  if (message === undefined) return lacking('them')
  const [code, reason] = clientErrors.find(([, , pattern]) => pattern.test(message)) ?? [500, 'InternalError']
  return failure(code, reason, message)
}

/** A dump has only the message of a failed request. These are client-go's for the codes that are no fault of the cluster. */
const clientErrors: readonly (readonly [code: number, reason: string, message: RegExp])[] = [
  [400, 'BadRequest', /rejected our request|is waiting to start|is terminated|previous terminated container/],
  [403, 'Forbidden', /is forbidden: User|does not allow access/],
  [404, 'NotFound', /could not find the requested resource|^404 page not found|^pods "[^"]*" not found/],
  [405, 'MethodNotAllowed', /does not allow this method/],
]
