/** Builds OpenAPI documents on demand. Version 2 has one document, and version 3 has one for each group version. */
import type { ResourceInfo } from '../kinds.js'
import { apiVersionOf, type GroupVersionKind } from '../object.js'
import { kindSchema, kindsOfType } from '../schema/schema.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { customListSchema, customSchema, customTypeId } from './custom-schemas.js'
import { customPaths } from './custom-operations.js'
import { type OperationSchemas, resourcePaths } from './operations.js'
import { otherTypes } from './other-types.js'
import { documentPath, groupVersionPath, itemsOf, type ServerPath, serverPaths } from './server-paths.js'
import { type JsonSchema, type OpenApiVersion, TypeSchemas } from './type-schemas.js'

export interface DocumentedResource {
  readonly info: ResourceInfo
  /** The schema of a custom resource. `hash` changes whenever its CRD does. */
  readonly schema?: { readonly hash: string; read(): JSONSchemaProps }
}

/** The contents of one OpenAPI v3 document. */
export interface Part {
  readonly resources: readonly DocumentedResource[]
  readonly paths: readonly ServerPath[]
}

/** Returns the parts for the group versions and discovery, keyed by their path under /openapi/v3/. */
export function partsV3<T extends DocumentedResource>(resources: readonly T[]): Map<string, { resources: T[]; paths: ServerPath[] }> {
  const parts = new Map(serverPaths(builtinGroups(resources)).map((path) => [path.document, { resources: [] as T[], paths: [path] }]))
  for (const resource of resources) {
    const path = documentPath(resource.info)
    const known = parts.get(path)
    if (known) known.resources.push(resource)
    else parts.set(path, { resources: [resource], paths: isBuiltin(resource) ? [groupVersionPath(resource.info)] : [] })
  }
  return parts
}

export function documentV2(resources: readonly DocumentedResource[], version: string): JsonSchema {
  const all = [...partsV3(resources).values()].flatMap(({ paths }) => paths)
  const { paths, schemas } = contents({ resources, paths: all }, 2)
  return {
    swagger: '2.0',
    info: { title: 'Kubernetes', version },
    paths,
    definitions: schemas,
    securityDefinitions: {
      BearerToken: { type: 'apiKey', name: 'authorization', in: 'header', description: 'Bearer Token authentication' },
    },
    security: [{ BearerToken: [] }],
  }
}

export function documentV3(part: Part, version: string): JsonSchema {
  const { paths, schemas } = contents(part, 3)
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes', version },
    paths,
    components: {
      schemas,
      securitySchemes: { BearerToken: { type: 'apiKey', name: 'authorization', in: 'header', description: 'Bearer Token authentication' } },
    },
  }
}

const isBuiltin = ({ info }: DocumentedResource) => info.typeId !== 'custom'

function builtinGroups(resources: readonly DocumentedResource[]): Set<string> {
  return new Set(resources.filter(isBuiltin).map(({ info }) => info.group))
}

function contents(part: Part, version: OpenApiVersion): { paths: JsonSchema; schemas: JsonSchema } {
  const { resources } = part
  const types = new TypeSchemas(version, kindsById(resources))
  const byKind = new Map(resources.map((each) => [keyOf(each.info), each]))
  const meta = (kind: string) => {
    const schema = kindSchema({ group: '', version: 'v1', kind })
    return schema ? types.add(schema) : {}
  }
  const schemas: OperationSchemas = {
    meta,
    other(name) {
      const { id, schema } = otherTypes[name]
      types.schemas[id] ??= schema
      return types.reference(id)
    },
    of(kind) {
      const builtin = kindSchema(kind)
      if (builtin) return types.add(builtin)
      const custom = byKind.get(keyOf(kind))
      return custom?.schema && addCustom(types, custom.info, custom.schema.read(), version)
    },
    listOf(info) {
      const builtin = kindSchema({ ...info, kind: info.listKind })
      if (builtin) return types.add(builtin)
      const custom = byKind.get(keyOf(info))
      if (!custom?.schema) return undefined
      const id = customTypeId(info, info.listKind)
      const item = addCustom(types, info, custom.schema.read(), version)
      types.schemas[id] ??= customListSchema(info, item, meta('ListMeta'), version)
      return types.reference(id)
    },
  }
  const paths = itemsOf(part.paths, version, schemas)
  for (const each of resources) Object.assign(paths, (isBuiltin(each) ? resourcePaths : customPaths)(each.info, version, schemas))
  return { paths: sorted(paths), schemas: sorted(types.schemas) }
}

function addCustom(types: TypeSchemas, info: ResourceInfo, schema: JSONSchemaProps, version: OpenApiVersion): JsonSchema {
  const id = customTypeId(info, info.kind)
  const objectMeta = kindSchema({ group: '', version: 'v1', kind: 'ObjectMeta' })
  types.schemas[id] ??= customSchema(info, schema, objectMeta ? types.add(objectMeta) : {}, version)
  return types.reference(id)
}

const keyOf = ({ group, version, kind }: GroupVersionKind) => `${group}/${version}/${kind}`

/** Kinds of meta/v1 that exist in every group-version. */
const everywhere = new Set(['DeleteOptions', 'WatchEvent'])
const metaPackage = 'io.k8s.apimachinery.pkg.apis.meta.v1.'

/** Returns a function that looks up the x-kubernetes-group-version-kind entries of a type. */
function kindsById(resources: readonly DocumentedResource[]): (id: string) => readonly JsonSchema[] {
  const groupVersions = new Map([{ group: '', version: 'v1' }, ...resources.map(({ info }) => info)].map((of) => [apiVersionOf(of), of]))
  return (id) => {
    const kind = id.startsWith(metaPackage) ? id.slice(metaPackage.length) : ''
    const kinds = everywhere.has(kind) ? [...groupVersions.values()].map((of) => ({ ...of, kind })) : kindsOfType(id)
    return kinds.map(({ group, version, kind }) => ({ group, kind, version }))
  }
}

function sorted(record: JsonSchema): JsonSchema {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)))
}
