/** Lists the resources and verbs from a server's discovery, each with the schema of its objects. */
import { apiVersionOf } from '../../../../src/api/object.js'
import { kindSchema, type StructSchema } from '../../../../src/api/schema/schema.js'
import type { APIGroupList, APIResource, APIResourceList } from '../../../../src/api/types/meta-v1.js'
import type { ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { customSchema } from './custom-resources.js'

/** A resource or subresource in one version. */
export interface Endpoint {
  /** Names the endpoint, such as `apps/v1/deployments/scale`. */
  readonly id: string
  readonly subresource: string | undefined
  readonly collection: string
  readonly verbs: readonly string[]
  readonly apiVersion: string
  readonly kind: string
  readonly schema: StructSchema
}

/** A resource with the endpoints of all its versions. */
export interface Resource {
  readonly group: string
  readonly plural: string
  readonly kind: string
  readonly endpoints: readonly Endpoint[]
}

/** Each resource has its own namespace, so that a LimitRange, for example, never applies to a generated pod. */
export const namespaceOf = (plural: string): string => `random-${plural === 'bindings' ? 'pods' : plural}`

function endpointOf(group: string, version: string, served: APIResource): Endpoint {
  const [plural = '', subresource] = served.name.split('/')
  const type = served.version
    ? { group: served.group ?? '', version: served.version, kind: served.kind }
    : { group, version, kind: served.kind }
  const schema = kindSchema(type) ?? customSchema(type)
  if (!schema) throw new Error(`Quorate has no schema for ${apiVersionOf(type)} ${type.kind}. Run "make update-kubernetes".`)
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`
  return {
    id: `${apiVersionOf({ group, version })}/${served.name}`,
    subresource,
    collection: served.namespaced ? `${root}/namespaces/${namespaceOf(plural)}/${plural}` : `${root}/${plural}`,
    verbs: served.verbs,
    apiVersion: apiVersionOf(type),
    kind: type.kind,
    schema,
  }
}

export async function discover(plane: ControlPlane): Promise<Resource[]> {
  const { groups } = JSON.parse(await plane.get('/apis')) as APIGroupList
  const found = new Map<string, Resource>()
  for (const { name: group, versions } of [{ name: '', versions: [{ version: 'v1' }] }, ...groups]) {
    for (const { version } of versions) {
      const { resources } = JSON.parse(await plane.get(group === '' ? '/api/v1' : `/apis/${group}/${version}`)) as APIResourceList
      for (const served of resources.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
        const [plural = ''] = served.name.split('/')
        const known = found.get(`${group}/${plural}`) ?? { group, plural, kind: served.kind, endpoints: [] }
        found.set(`${group}/${plural}`, { ...known, endpoints: [...known.endpoints, endpointOf(group, version, served)] })
      }
    }
  }
  return [...found.values()]
}
