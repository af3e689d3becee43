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
  const common = commonParameters(operations)
  const commonNames = new Set(common.map(nameOf))
  for (const operation of operations) {
    const own = operation.query.filter((each) => !commonNames.has(nameOf(each))).sort(byName)
    const parameters = own.map((each) => parameter(place.version, each, 'query'))
    const rendered = (place.version === 3 ? operationV3 : operationV2)(operation, parameters, place)
    item[operation.method] = addExtensions(rendered, operation, place)
  }
  const parameters = [
    ...place.inPath.map((name) => parameter(place.version, [name, 'string'], 'path')),
    ...common.map((each) => parameter(place.version, each, 'query')),
  ]
  if (parameters.length > 0) item.parameters = parameters.sort((a, b) => (String(a.name) < String(b.name) ? -1 : 1))
  return item
}

const nameOf = (parameter: Parameter): string => parameter[0]
const byName = (a: Parameter, b: Parameter): number => (nameOf(a) < nameOf(b) ? -1 : 1)

function commonParameters([first, ...others]: readonly Operation[]): Parameter[] {
  const otherNames = others.map(({ query }) => query.map(nameOf))
  return (first?.query ?? []).filter((each) => otherNames.every((names) => names.includes(nameOf(each))))
}

// A document has a thousand operations, and V8 has not optimized this code when it builds them. Until then, an assignment costs a fraction
// of a spread.

function parameter(version: OpenApiVersion, [name, type]: Parameter, place: 'path' | 'query'): JsonSchema {
  const result: JsonSchema = { name, in: place }
  if (place === 'path') result.required = true
  const schema: JsonSchema = version === 3 ? {} : result
  schema.type = type
  schema.uniqueItems = true
  if (version === 3) result.schema = schema
  return result
}

function addExtensions(result: JsonSchema, { action }: Operation, { kind }: Place): JsonSchema {
  if (action) result['x-kubernetes-action'] = action
  if (kind) result['x-kubernetes-group-version-kind'] = { group: kind.group, version: kind.version, kind: kind.kind }
  return result
}

function operationV3(operation: Operation, parameters: readonly JsonSchema[], place: Place): JsonSchema {
  const { id, method, body, answer, codes, consumes, produces } = operation
  const result: JsonSchema = { tags: [place.tag], operationId: id }
  if (parameters.length > 0) result.parameters = parameters
  if (body) {
    const content = contentOf(consumes, body)
    result.requestBody = method === 'delete' ? { content } : { content, required: true }
  }
  const content = contentOf(produces, answer)
  result.responses = responsesOf(codes, (description) => ({ description, content }))
  return result
}

function contentOf(types: readonly string[], schema: JsonSchema): JsonSchema {
  const content: JsonSchema = {}
  for (const type of types) content[type] = { schema }
  return content
}

function operationV2(operation: Operation, query: readonly JsonSchema[], place: Place): JsonSchema {
  const { id, method, body, answer, codes, consumes, produces } = operation
  const result: JsonSchema = consumes.length > 0 ? { consumes } : {}
  result.produces = produces
  result.schemes = ['https']
  result.tags = [place.tag]
  result.operationId = id
  const parameters = body ? [bodyParameter(method, body), ...query] : query
  if (parameters.length > 0) result.parameters = parameters
  result.responses = responsesOf(codes, (description) => ({ description, schema: answer }))
  return result
}

function bodyParameter(method: Method, schema: JsonSchema): JsonSchema {
  return method === 'delete' ? { name: 'body', in: 'body', schema } : { name: 'body', in: 'body', required: true, schema }
}

function responsesOf(codes: readonly number[], response: (description: string) => JsonSchema): JsonSchema {
  // V8 stores the numeric keys of a literal in a table. An empty object would get an array with room for every smaller number.
  const responses: JsonSchema = { 401: { description: 'Unauthorized' } }
  for (const code of codes) responses[code] = response(describe(code))
  return responses
}

function describe(code: number): string {
  return code === 201 ? 'Created' : code === 202 ? 'Accepted' : 'OK'
}
