/** Describes the operations of a path and renders them for each OpenAPI version. */
import type { GroupVersionKind } from '../object.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

/** A parameter of the query, and its type. */
export type Parameter = readonly [name: string, type: 'string' | 'integer' | 'boolean']

export type Method = 'get' | 'put' | 'post' | 'delete' | 'options' | 'head' | 'patch'

export interface Operation {
  readonly method: Method
  /** Client generators use the ID as a method name. */
  readonly id: string
  /** The x-kubernetes-action. Discovery operations have none. */
  readonly action?: string
  readonly query: readonly Parameter[]
  readonly body?: JsonSchema
  readonly answer: JsonSchema
  readonly codes: readonly number[]
  /** The media types of the request and the response. An empty `consumes` is omitted. */
  readonly consumes: readonly string[]
  readonly produces: readonly string[]
}

export interface Place {
  readonly version: OpenApiVersion
  /** Names of the path's own parameters. */
  readonly inPath: readonly string[]
  readonly tag: string
  /** x-kubernetes-group-version-kind of the operations. */
  readonly kind?: GroupVersionKind
}

export const anyType = ['*/*']
/** Media types that every built-in object is read and written in. */
export const objectTypes = ['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf']

/** Builds a path item. Parameters that all operations share are listed once, on the path. */
export function pathItem(operations: readonly Operation[], place: Place): JsonSchema {
  const item: JsonSchema = {}
  const [first, ...others] = operations
  const common = (first?.query ?? []).filter(([name]) => others.every(({ query }) => query.some(([each]) => each === name)))
  for (const operation of operations) {
    const query = byName(operation.query.filter(([name]) => !common.some(([each]) => each === name)))
    item[operation.method] = (place.version === 3 ? operationV3 : operationV2)({ ...operation, query }, place)
  }
  const parameters = [
    ...place.inPath.map((name) => parameter(place.version, [name, 'string'], 'path')),
    ...common.map((each) => parameter(place.version, each, 'query')),
  ]
  if (parameters.length > 0) item.parameters = parameters.sort((a, b) => (String(a.name) < String(b.name) ? -1 : 1))
  return item
}

const byName = (parameters: readonly Parameter[]) => [...parameters].sort(([a], [b]) => (a < b ? -1 : 1))

function parameter(version: OpenApiVersion, [name, type]: Parameter, place: 'path' | 'query'): JsonSchema {
  const schema = { type, uniqueItems: true }
  return { name, in: place, ...(place === 'path' ? { required: true } : {}), ...(version === 3 ? { schema } : schema) }
}

function extensionsOf({ action }: Operation, { kind }: Place): JsonSchema {
  return {
    ...(action ? { 'x-kubernetes-action': action } : {}),
    ...(kind ? { 'x-kubernetes-group-version-kind': { group: kind.group, version: kind.version, kind: kind.kind } } : {}),
  }
}

function operationV3(operation: Operation, place: Place): JsonSchema {
  const content = (types: readonly string[], schema: JsonSchema) => Object.fromEntries(types.map((type) => [type, { schema }]))
  const { id, query, body, answer, codes, consumes, produces } = operation
  const isRequired = operation.method !== 'delete'
  return {
    tags: [place.tag],
    operationId: id,
    ...(query.length > 0 ? { parameters: query.map((each) => parameter(3, each, 'query')) } : {}),
    ...(body ? { requestBody: { content: content(consumes, body), ...(isRequired ? { required: true } : {}) } } : {}),
    responses: {
      ...Object.fromEntries(codes.map((code) => [code, { description: describe(code), content: content(produces, answer) }])),
      401: { description: 'Unauthorized' },
    },
    ...extensionsOf(operation, place),
  }
}

function operationV2(operation: Operation, place: Place): JsonSchema {
  const { id, query, body, answer, codes, consumes, produces } = operation
  const isRequired = operation.method !== 'delete'
  const parameters = [
    ...(body ? [{ name: 'body', in: 'body', ...(isRequired ? { required: true } : {}), schema: body }] : []),
    ...query.map((each) => parameter(2, each, 'query')),
  ]
  return {
    ...(consumes.length > 0 ? { consumes } : {}),
    produces,
    schemes: ['https'],
    tags: [place.tag],
    operationId: id,
    ...(parameters.length > 0 ? { parameters } : {}),
    responses: {
      ...Object.fromEntries(codes.map((code) => [code, { description: describe(code), schema: answer }])),
      401: { description: 'Unauthorized' },
    },
    ...extensionsOf(operation, place),
  }
}

function describe(code: number): string {
  return code === 201 ? 'Created' : code === 202 ? 'Accepted' : 'OK'
}
