/** The OpenAPI paths of a custom resource. It has fewer media types than a built-in one, and no legacy /watch paths. */
import type { ResourceInfo } from '../kinds.js'
import { apiVersionOf } from '../object.js'
import { type Operation, pathItem } from './operation.js'
import { capital, groupVersionName, tagOf } from './operation-names.js'
import { deleteParameters, listParameters, type OperationSchemas, patchParameters, pretty, writeParameters } from './operations.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

const types = ['application/json', 'application/yaml']
const patchTypes = ['application/json-patch+json', 'application/merge-patch+json', 'application/apply-patch+yaml']

type Given = Pick<Operation, 'method' | 'action' | 'id' | 'answer'> & Partial<Operation>

function operation({ query = [], ...given }: Given): Operation {
  return { codes: [200], consumes: types, produces: types, ...given, query: [...query, pretty] }
}

export function customPaths(info: ResourceInfo, version: OpenApiVersion, schemas: OperationSchemas): Record<string, JsonSchema> {
  const root = `/apis/${apiVersionOf(info)}`
  const groupVersion = groupVersionName(info.group, info.version)
  const name = `${info.namespaced ? 'Namespaced' : ''}${info.kind}`
  const object = schemas.of(info) ?? {}
  const list = (id: string) => operation({ method: 'get', action: 'list', id, query: listParameters, answer: schemas.listOf(info) ?? {} })
  const inNamespace = info.namespaced ? ['namespace'] : []
  const tag = tagOf(info.group, info.version)
  const item = (operations: readonly Operation[], inPath: readonly string[]) => pathItem(operations, { version, inPath, tag, kind: info })
  const collection = `${root}${info.namespaced ? '/namespaces/{namespace}' : ''}/${info.resource}`
  const readAndWrite = (after: string, shown: JsonSchema) => itemOperations(`${groupVersion}${name}${after}`, shown, schemas)
  const paths: Record<string, JsonSchema> = {
    [collection]: item(
      [
        list(`list${groupVersion}${name}`),
        operation({
          method: 'post',
          action: 'post',
          id: `create${groupVersion}${name}`,
          query: writeParameters,
          body: object,
          answer: object,
          codes: [200, 201, 202],
        }),
        operation({
          method: 'delete',
          action: 'deletecollection',
          id: `delete${groupVersion}Collection${name}`,
          query: listParameters,
          answer: schemas.meta('Status'),
        }),
      ],
      inNamespace,
    ),
    [`${collection}/{name}`]: item(
      [
        ...readAndWrite('', object),
        operation({
          method: 'delete',
          action: 'delete',
          id: `delete${groupVersion}${name}`,
          query: deleteParameters,
          body: schemas.meta('DeleteOptions'),
          answer: schemas.meta('Status'),
          codes: [200, 202],
        }),
      ],
      ['name', ...inNamespace],
    ),
  }
  for (const sub of info.subresources.values()) {
    const shown = schemas.of(sub.kind ?? info) ?? {}
    paths[`${collection}/{name}/${sub.name}`] = item(readAndWrite(capital(sub.name), shown), ['name', ...inNamespace])
  }
  if (info.namespaced) paths[`${root}/${info.resource}`] = item([list(`list${groupVersion}${info.kind}ForAllNamespaces`)], [])
  return paths
}

function itemOperations(name: string, object: JsonSchema, schemas: OperationSchemas): Operation[] {
  const written = { answer: object, codes: [200, 201] }
  return [
    operation({ method: 'get', action: 'get', id: `read${name}`, query: [['resourceVersion', 'string']], answer: object }),
    operation({ ...written, method: 'put', action: 'put', id: `replace${name}`, query: writeParameters, body: object }),
    operation({
      answer: object,
      method: 'patch',
      action: 'patch',
      id: `patch${name}`,
      query: patchParameters,
      body: schemas.other('Patch'),
      consumes: patchTypes,
    }),
  ]
}
