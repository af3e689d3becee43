/**
 * Finds the kinds and schemas of the resources that a policy matches. Custom resources come from discovery and OpenAPI, as in Kubernetes,
 * because the controller's role does not allow it to read CRDs.
 */
import { builtinType } from '../../api/cel/kubernetes/builtin-type.js'
import { schemaType } from '../../api/cel/kubernetes/schema-type.js'
import type { GroupVersionKind } from '../../api/object.js'
import { builtinResource } from '../../api/registry.js'
import { StatusError } from '../../api/status.js'
import type { ValidatingAdmissionPolicy } from '../../api/types/admissionregistration-v1.js'
import type { JSONSchemaProps } from '../../api/types/apiextensions-v1.js'
import type { Client } from '../../client/client.js'
import { parseResponse } from '../../client/rest-client.js'
import type { KnownKinds } from './type-checking.js'

type PublishedSchema = JSONSchemaProps & { readonly 'x-kubernetes-group-version-kind'?: readonly GroupVersionKind[] }

interface CustomApi {
  readonly resources: readonly { readonly name: string; readonly kind: string }[]
  readonly schemas: readonly PublishedSchema[]
}

export async function knownKinds(policy: ValidatingAdmissionPolicy, client: Client): Promise<KnownKinds> {
  const apis = new Map<string, CustomApi | undefined>()
  for (const path of customApiPaths(policy)) apis.set(path, await readApi(client, path))
  return {
    kindOf({ group, version, resource }) {
      const custom = apis.get(pathOf(group, version))?.resources.find(({ name }) => name === resource)
      const found = builtinResource({ group, version, resource }) ?? custom
      return found && { group, version, kind: found.kind }
    },
    typeOf(wanted) {
      const isWanted = ({ kind }: GroupVersionKind): boolean => kind === wanted.kind
      const schema = apis
        .get(pathOf(wanted.group, wanted.version))
        ?.schemas.find((each) => each['x-kubernetes-group-version-kind']?.some(isWanted))
      return builtinType(wanted) ?? (schema && schemaType(schema, wanted.kind, true))
    },
  }
}

function pathOf(group: string, version: string): string {
  return `/apis/${encodeURIComponent(group)}/${encodeURIComponent(version)}`
}

function customApiPaths({ spec }: ValidatingAdmissionPolicy): Set<string> {
  const paths = new Set<string>()
  for (const { apiGroups = [], apiVersions = [], resources = [] } of spec?.matchConstraints?.resourceRules ?? [])
    for (const group of apiGroups.filter((group) => group.includes('.')))
      for (const version of apiVersions.filter((version) => version !== '*'))
        if (resources.some((resource) => !/[*/]/.test(resource) && !builtinResource({ group, version, resource })))
          paths.add(pathOf(group, version))
  return paths
}

/** Returns undefined for an API that is not served or not available, whose resources are then not checked. */
async function readApi(client: Client, apiPath: string): Promise<CustomApi | undefined> {
  const get = async <T>(path: string): Promise<T> =>
    parseResponse<T>(await client.raw({ method: 'GET', path, headers: { accept: 'application/json' } }))
  try {
    const { resources = [] } = await get<Partial<CustomApi>>(apiPath)
    const { components } = await get<{ components?: { schemas?: Record<string, PublishedSchema> } }>(`/openapi/v3${apiPath}`)
    return { resources, schemas: Object.values(components?.schemas ?? {}) }
  } catch (error) {
    if (error instanceof StatusError) return undefined
    throw error
  }
}
