/** Collects the names, types and values that an API server publishes about itself. Descriptions are dropped, because Quorate has its own. */

/** The facts by file name. */
export type Facts = Record<string, object>
type Get = (path: string, accept?: string) => Promise<unknown>

interface Parameter {
  readonly name?: string
  readonly $ref?: string
}
interface Operation {
  readonly operationId: string
  readonly consumes?: readonly string[]
  readonly produces?: readonly string[]
  readonly parameters?: readonly Parameter[]
  readonly responses: Readonly<Record<string, { readonly schema?: { readonly $ref?: string } }>>
  readonly 'x-kubernetes-action'?: string
  readonly 'x-kubernetes-group-version-kind'?: object
}
type PathItem = { readonly parameters?: readonly Parameter[] } & Readonly<Record<string, Operation>>
interface Property {
  readonly default?: unknown
  readonly enum?: readonly string[]
  readonly items?: Property
}
interface ResourceList {
  readonly resources: readonly { readonly name: string; readonly verbs: readonly string[] }[]
}

const bootstrapResources = {
  '/apis/apiregistration.k8s.io/v1': ['apiservices'],
  '/apis/flowcontrol.apiserver.k8s.io/v1': ['flowschemas', 'prioritylevelconfigurations'],
  '/apis/rbac.authorization.k8s.io/v1': ['clusterroles', 'clusterrolebindings', 'roles', 'rolebindings'],
}

/** Returns a copy with sorted keys and without descriptions. A property that is itself named "description" is an object, and stays. */
function withoutProse<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutProse) as T
  if (typeof value !== 'object' || value === null) return value
  const isProse = ([key, member]: [string, unknown]) => /^(kubernetes\.io\/)?description$/.test(key) && typeof member === 'string'
  const members = Object.entries(value).filter((member) => !isProse(member))
  return Object.fromEntries(members.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, member]) => [key, withoutProse(member)])) as T
}

const lastSegment = (reference = '') => reference.slice(reference.lastIndexOf('/') + 1)
/** A shared parameter is a reference whose name ends in a hash. */
const parameterNames = (parameters: readonly Parameter[] = []) =>
  parameters.map(({ name, $ref }) => name ?? lastSegment($ref).replace(/-.{8}$/, '')).sort()

function operationsOf({ parameters, ...methods }: PathItem): object {
  const operations = Object.entries(methods).map(([method, operation]) => [
    method,
    {
      action: operation['x-kubernetes-action'],
      consumes: operation.consumes,
      gvk: operation['x-kubernetes-group-version-kind'],
      operationId: operation.operationId,
      parameters: parameterNames(operation.parameters),
      produces: operation.produces,
      responses: Object.fromEntries(Object.entries(operation.responses).map(([code, { schema }]) => [code, lastSegment(schema?.$ref)])),
    },
  ])
  return { parameters: parameterNames(parameters), ...Object.fromEntries(operations) }
}

async function discoveryFacts(get: Get): Promise<Facts> {
  const groupList = (await get('/apis')) as { groups: { versions: { groupVersion: string }[] }[] }
  const paths = ['/api/v1', ...groupList.groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => `/apis/${groupVersion}`))]
  const discovery: Facts = { '/apis': groupList }
  const tables: Facts = {}
  for (const path of paths) {
    const list = (await get(path)) as ResourceList
    discovery[path] = list
    for (const { name } of list.resources.filter(({ verbs }) => verbs.includes('list'))) {
      const table = await get(`${path}/${name}?limit=1`, 'application/json;as=Table;v=v1;g=meta.k8s.io')
      tables[`${path}/${name}`] = (table as { columnDefinitions: object[] }).columnDefinitions
    }
  }
  const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'
  return { discovery, tables, 'discovery-aggregated': { '/api': await get('/api', aggregated), '/apis': await get('/apis', aggregated) } }
}

async function openApiFacts(get: Get): Promise<Facts> {
  const version2 = (await get('/openapi/v2')) as { definitions: object; paths: Record<string, PathItem> }
  const operations = Object.fromEntries(Object.entries(version2.paths).map(([path, item]) => [path, operationsOf(item)]))
  // Only OpenAPI v3 has the defaults and all enums.
  const enums: Record<string, unknown> = {}
  const defaults: Record<string, unknown> = {}
  const { paths } = (await get('/openapi/v3')) as { paths: Record<string, { serverRelativeURL: string }> }
  for (const [, { serverRelativeURL }] of Object.entries(paths).filter(([path]) => path.startsWith('api'))) {
    const document = (await get(serverRelativeURL)) as {
      components?: { schemas?: Record<string, { properties?: Record<string, Property> }> }
    }
    for (const [type, { properties = {} }] of Object.entries(document.components?.schemas ?? {})) {
      for (const [field, property] of Object.entries(properties)) {
        const values = property.enum ?? property.items?.enum
        if (values) enums[`${type}.${field}`] = values
        if ('default' in property) defaults[`${type}.${field}`] = property.default
      }
    }
  }
  return { schemas: version2.definitions, operations, enums, 'schema-defaults': defaults }
}

async function bootstrapFacts(get: Get): Promise<Facts> {
  const facts: Facts = {}
  for (const [path, resources] of Object.entries(bootstrapResources)) {
    for (const resource of resources) facts[`bootstrap/${resource}`] = ((await get(`${path}/${resource}`)) as { items: object[] }).items
  }
  return facts
}

export async function collectApiFacts(get: Get): Promise<Facts> {
  return withoutProse({ ...(await discoveryFacts(get)), ...(await openApiFacts(get)), ...(await bootstrapFacts(get)) })
}
