/** Describes the discovery, version and OpenID endpoints. In OpenAPI v3, most of them have their own document. */
import { apiVersionOf, type GroupVersionKind } from '../object.js'
import { objectTypes, type Operation, pathItem } from './operation.js'
import { groupVersionName, tagOf } from './operation-names.js'
import type { OperationSchemas } from './operations.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

export interface ServerPath {
  /** The document's path under /openapi/v3/. The API path has a trailing slash in addition. */
  readonly document: string
  item(version: OpenApiVersion, schemas: OperationSchemas): JsonSchema
}

const pathOf = ({ document }: ServerPath) => `/${document}/`

/** The ID and tag of an operation. They are computed on demand, because the index of the documents needs only the paths. */
type Names = () => readonly [id: string, tag: string]

function read(document: string, names: Names, more: (schemas: OperationSchemas) => Partial<Operation>): ServerPath {
  return {
    document,
    item(version, schemas) {
      const [id, tag] = names()
      const operation: Operation = {
        method: 'get',
        id,
        query: [],
        answer: { type: 'string' },
        codes: [200],
        consumes: [],
        produces: ['application/json'],
        ...more(schemas),
      }
      return pathItem([operation], { version, inPath: [], tag })
    },
  }
}

function discovery(document: string, kind: string, names: Names): ServerPath {
  return read(document, names, (schemas) => ({ answer: schemas.meta(kind), consumes: objectTypes, produces: objectTypes }))
}

/** Returns the discovery path of a group version. */
export function groupVersionPath(of: Pick<GroupVersionKind, 'group' | 'version'>): ServerPath {
  const { group, version } = of
  return discovery(documentPath(of), 'APIResourceList', () => [`get${groupVersionName(group, version)}APIResources`, tagOf(group, version)])
}

/** Returns a group version's path under /openapi/v3/, such as "api/v1" or "apis/apps/v1". */
export function documentPath(of: Pick<GroupVersionKind, 'group' | 'version'>): string {
  return of.group === '' ? `api/${of.version}` : `apis/${apiVersionOf(of)}`
}

/** Returns the non-resource paths of a server with these built-in groups. */
export function serverPaths(groups: Iterable<string>): ServerPath[] {
  const named = [...groups].filter((group) => group !== '')
  return [
    discovery('api', 'APIVersions', () => ['getCoreAPIVersions', 'core']),
    discovery('apis', 'APIGroupList', () => ['getAPIVersions', 'apis']),
    ...named.map((group) => discovery(`apis/${group}`, 'APIGroup', () => [`get${groupVersionName(group)}APIGroup`, tagOf(group)])),
    read(
      'version',
      () => ['getCodeVersion', 'version'],
      (schemas) => ({ answer: schemas.other('Info'), consumes: ['application/json'] }),
    ),
    read(
      '.well-known/openid-configuration',
      () => ['getServiceAccountIssuerOpenIDConfiguration', 'WellKnown'],
      () => ({}),
    ),
    read(
      'openid/v1/jwks',
      () => ['getServiceAccountIssuerOpenIDKeyset', 'openid'],
      () => ({ produces: ['application/jwk-set+json'] }),
    ),
  ]
}

export function itemsOf(paths: readonly ServerPath[], version: OpenApiVersion, schemas: OperationSchemas): Record<string, JsonSchema> {
  return Object.fromEntries(paths.map((path) => [pathOf(path), path.item(version, schemas)]))
}
