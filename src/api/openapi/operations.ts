/** The paths of a built-in resource: which operations there are, with which parameters. */
import type { ResourceInfo, Subresource } from '../kinds.js'
import { apiVersionOf, type GroupVersionKind } from '../object.js'
import { returnsDeleted } from '../returned-objects.js'
import { connectOperations, isConnection, isProxy, logOptions } from './connections.js'
import { anyType, objectTypes, type Operation, type Parameter, pathItem } from './operation.js'
import { capital, groupVersionName, tagOf } from './operation-names.js'
import type { otherTypes } from './other-types.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

export interface OperationSchemas {
  /** Returns a schema reference, or undefined for an unknown type. */
  of(kind: GroupVersionKind): JsonSchema | undefined
  listOf(info: ResourceInfo): JsonSchema | undefined
  meta(kind: string): JsonSchema
  other(name: keyof typeof otherTypes): JsonSchema
}

export const listParameters: readonly Parameter[] = [
  ['allowWatchBookmarks', 'boolean'],
  ['continue', 'string'],
  ['fieldSelector', 'string'],
  ['labelSelector', 'string'],
  ['limit', 'integer'],
  ['resourceVersion', 'string'],
  ['resourceVersionMatch', 'string'],
  ['sendInitialEvents', 'boolean'],
  ['shardSelector', 'string'],
  ['timeoutSeconds', 'integer'],
  ['watch', 'boolean'],
]
export const writeParameters: readonly Parameter[] = [
  ['dryRun', 'string'],
  ['fieldManager', 'string'],
  ['fieldValidation', 'string'],
]
export const patchParameters: readonly Parameter[] = [...writeParameters, ['force', 'boolean']]
export const deleteParameters: readonly Parameter[] = [
  ['dryRun', 'string'],
  ['gracePeriodSeconds', 'integer'],
  ['ignoreStoreReadErrorWithClusterBreakingPotential', 'boolean'],
  ['orphanDependents', 'boolean'],
  ['propagationPolicy', 'string'],
]
export const pretty: Parameter = ['pretty', 'string']

const streamTypes = [...objectTypes, 'application/json;stream=watch', 'application/vnd.kubernetes.protobuf;stream=watch']
const patchTypes = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
]

export function resourcePaths(info: ResourceInfo, version: OpenApiVersion, schemas: OperationSchemas): Record<string, JsonSchema> {
  const root = info.group === '' ? `/api/${info.version}` : `/apis/${apiVersionOf(info)}`
  const place = info.namespaced ? `/namespaces/{namespace}/${info.resource}` : `/${info.resource}`
  const inNamespace = info.namespaced ? ['namespace'] : []
  const inItem = ['name', ...inNamespace]
  const tag = tagOf(info.group, info.version)
  const paths: Record<string, JsonSchema> = {}
  const add = (path: string, operations: readonly Operation[], inPath: readonly string[], kind: GroupVersionKind = info) => {
    if (operations.length > 0) paths[root + path] = pathItem(operations, { version, inPath, tag, kind })
  }
  const names = new Names(info)
  add(place, collectionOperations(info, names, schemas), inNamespace)
  add(`${place}/{name}`, itemOperations(info, names, schemas), inItem)
  for (const sub of info.subresources.values()) {
    const kind = sub.kind ?? info
    const path = `${place}/{name}/${sub.name}`
    add(path, subresourceOperations(info, sub, names, schemas), inItem, kind)
    if (isProxy(kind)) add(`${path}/{path}`, connections(kind, names, `${capital(sub.name)}WithPath`), [...inItem, 'path'], kind)
  }
  if (info.namespaced && info.verbs.includes('list'))
    add(`/${info.resource}`, [listOperation(names.of('list', info.kind, 'ForAllNamespaces'), info, schemas)], [])
  if (!info.verbs.includes('watch')) return paths
  const watch = (action: string, id: string) => [watchOperation(action, id, schemas)]
  if (info.namespaced) add(`/watch/${info.resource}`, watch('watchlist', names.of('watch', info.kind, 'ListForAllNamespaces')), [])
  add(`/watch${place}`, watch('watchlist', names.object('watch', 'List')), inNamespace)
  add(`/watch${place}/{name}`, watch('watch', names.object('watch')), inItem)
  return paths
}

/** Builds operation IDs such as "listCoreV1NamespacedPod". */
class Names {
  readonly #info: ResourceInfo
  readonly #groupVersion: string

  constructor(info: ResourceInfo) {
    this.#info = info
    this.#groupVersion = groupVersionName(info.group, info.version)
  }

  of(verb: string, ...rest: readonly string[]): string {
    return [verb, this.#groupVersion, ...rest].join('')
  }

  /** `before`: a word between the group-version and the object. */
  object(verb: string, after = '', before = ''): string {
    return this.of(verb, before, this.#info.namespaced ? 'Namespaced' : '', this.#info.kind, after)
  }
}

type Given = Pick<Operation, 'method' | 'action' | 'id' | 'answer'> & Partial<Operation>

function operation({ query = [], ...given }: Given): Operation {
  return { codes: [200], consumes: anyType, produces: objectTypes, ...given, query: [...query, pretty] }
}

function listOperation(id: string, info: ResourceInfo, schemas: OperationSchemas): Operation {
  const answer = schemas.listOf(info) ?? {}
  return operation({ method: 'get', action: 'list', id, query: listParameters, answer, produces: streamTypes })
}

/** The legacy /watch operation, which predates `watch=true`. */
function watchOperation(action: string, id: string, schemas: OperationSchemas): Operation {
  return operation({ method: 'get', action, id, query: listParameters, answer: schemas.meta('WatchEvent'), produces: streamTypes })
}

function collectionOperations(info: ResourceInfo, names: Names, schemas: OperationSchemas): Operation[] {
  const { verbs } = info
  const all: Operation[] = []
  if (verbs.includes('list')) all.push(listOperation(names.object('list'), info, schemas))
  if (verbs.includes('create')) all.push(createOperation(names.object('create'), schemas.of(info) ?? {}))
  if (verbs.includes('deletecollection')) {
    const query = [...deleteParameters, ...listParameters.filter(([each]) => !/watch/i.test(each))]
    const [body, answer] = [schemas.meta('DeleteOptions'), schemas.meta('Status')]
    const id = names.object('delete', '', 'Collection')
    all.push(operation({ method: 'delete', action: 'deletecollection', id, query, body, answer }))
  }
  return all
}

function createOperation(id: string, object: JsonSchema): Operation {
  return operation({ method: 'post', action: 'post', id, query: writeParameters, body: object, answer: object, codes: [200, 201, 202] })
}

function itemOperations(info: ResourceInfo, names: Names, schemas: OperationSchemas): Operation[] {
  const object = schemas.of(info) ?? {}
  const all = readAndWrite(info.verbs, (verb) => names.object(verb), object, schemas)
  if (info.verbs.includes('delete')) {
    // Kubernetes documents a Status for a Namespace, although it returns the object.
    const answer = returnsDeleted(info) && info.resource !== 'namespaces' ? object : schemas.meta('Status')
    const [id, body] = [names.object('delete'), schemas.meta('DeleteOptions')]
    all.push(operation({ method: 'delete', action: 'delete', id, query: deleteParameters, body, answer, codes: [200, 202] }))
  }
  return all
}

function subresourceOperations(info: ResourceInfo, sub: Subresource, names: Names, schemas: OperationSchemas): Operation[] {
  const kind = sub.kind ?? info
  const after = capital(sub.name)
  if (isConnection(kind)) return connections(kind, names, after)
  if (sub.name === 'log') {
    const [answer, produces] = [{ type: 'string' }, ['text/plain', ...objectTypes]]
    return [operation({ method: 'get', action: 'get', id: names.object('read', after), query: logOptions, answer, produces })]
  }
  const object = schemas.of(kind) ?? {}
  const all = readAndWrite(sub.verbs, (verb) => names.object(verb, after), object, schemas)
  return sub.verbs.includes('create') ? [...all, createOperation(names.object('create', after), object)] : all
}

function connections(kind: GroupVersionKind, names: Names, after: string): Operation[] {
  return connectOperations(kind, (method) => names.object('connect', after, capital(method)))
}

function readAndWrite(
  verbs: readonly string[],
  idOf: (verb: string) => string,
  object: JsonSchema,
  schemas: OperationSchemas,
): Operation[] {
  const all: Operation[] = []
  if (verbs.includes('get')) all.push(operation({ method: 'get', action: 'get', id: idOf('read'), answer: object }))
  const written = { body: object, answer: object, codes: [200, 201] }
  if (verbs.includes('update'))
    all.push(operation({ ...written, method: 'put', action: 'put', id: idOf('replace'), query: writeParameters }))
  if (verbs.includes('patch')) {
    const body = schemas.other('Patch')
    all.push(
      operation({ ...written, method: 'patch', action: 'patch', id: idOf('patch'), query: patchParameters, body, consumes: patchTypes }),
    )
  }
  return all
}
