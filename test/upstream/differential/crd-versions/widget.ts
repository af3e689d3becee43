/** A custom resource whose three versions have the same data in different fields. Conversion between them loses nothing. */
export const group = 'differential.quorate.dev'
/** With three versions, a request, a webhook and the storage can each use a different one. */
export const versions = ['v1', 'v2', 'v3'] as const
export type Version = (typeof versions)[number]
type Tree = Record<string, unknown>

export interface Widget {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly resourceVersion?: string }
}

const string = { type: 'string' }
const integer = { type: 'integer', minimum: 0 }
const ports = {
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name'],
  items: { type: 'object', required: ['name'], properties: { name: string, port: integer } },
}

/** Each field's schema, and its path in each version. */
export const fields = {
  replicas: { schema: integer, v1: 'spec.size', v2: 'spec.scaling.replicas', v3: 'spec.count' },
  color: { schema: string, v1: 'spec.color', v2: 'spec.look.shade', v3: 'spec.paint' },
  finish: { schema: string, v1: 'spec.finish', v2: 'spec.look.finish', v3: 'spec.coat' },
  note: { schema: string, v1: 'spec.note', v2: 'spec.note', v3: 'spec.note' },
  ports: { schema: ports, v1: 'spec.ports', v2: 'spec.network.listeners', v3: 'spec.endpoints' },
  args: { schema: { type: 'array', items: string }, v1: 'spec.args', v2: 'spec.arguments', v3: 'spec.run.args' },
  env: { schema: { type: 'object', additionalProperties: string }, v1: 'spec.env', v2: 'spec.variables', v3: 'spec.run.env' },
  ready: { schema: integer, v1: 'status.ready', v2: 'status.scaling.ready', v3: 'status.count' },
  phase: { schema: string, v1: 'status.phase', v2: 'status.state', v3: 'status.stage' },
}
export type Field = keyof typeof fields
export type Values = Partial<Record<Field, unknown>>
export const fieldNames = Object.keys(fields) as Field[]

export const versionOf = (apiVersion: string): Version => apiVersion.slice(group.length + 1) as Version
export const collection = (version: Version, namespace: string): string => `/apis/${group}/${version}/namespaces/${namespace}/widgets`

/** Sets a value, and fills each missing parent with `blank()`. */
function setAt(tree: Tree, [key = '', ...rest]: readonly string[], value: unknown, blank: (key: string) => Tree = () => ({})): void {
  if (rest.length === 0) tree[key] = value
  else setAt((tree[key] ??= blank(key)) as Tree, rest, value, blank)
}

export function widget(version: Version, metadata: Widget['metadata'], values: Values): Widget {
  const object = { apiVersion: `${group}/${version}`, kind: 'Widget', metadata }
  for (const field of fieldNames) if (values[field] !== undefined) setAt(object, fields[field][version].split('.'), values[field])
  return object
}

export function valuesOf(object: Widget): Values {
  const at = (path: string): unknown => path.split('.').reduce<unknown>((parent, key) => (parent as Tree | undefined)?.[key], object)
  return Object.fromEntries(fieldNames.map((field) => [field, at(fields[field][versionOf(object.apiVersion)])]))
}

function schemaOf(version: Version): object {
  const schema = { type: 'object' }
  for (const field of Object.values(fields)) {
    const path = field[version].split('.').flatMap((key) => ['properties', key])
    setAt(schema, path, field.schema, (key) => (key === 'properties' ? {} : { type: 'object' }))
  }
  return schema
}

export function widgetCrd(clientConfig: object): object {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `widgets.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      conversion: { strategy: 'Webhook', webhook: { clientConfig, conversionReviewVersions: ['v1'] } },
      versions: versions.map((name) => ({
        name,
        served: true,
        storage: name === 'v1',
        schema: { openAPIV3Schema: schemaOf(name) },
        selectableFields: [{ jsonPath: `.${fields.color[name]}` }],
        subresources: {
          status: {},
          scale: { specReplicasPath: `.${fields.replicas[name]}`, statusReplicasPath: `.${fields.ready[name]}` },
        },
      })),
    },
  }
}
