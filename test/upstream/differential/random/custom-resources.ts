/** Defines the CRDs of the comparison: widgets with a conversion webhook, and gadgets with most features of structural schemas. */
import type { GroupVersionKind } from '../../../../src/api/object.js'
import { type Field, type Scalar, type Schema, type StructSchema, typeSchema } from '../../../../src/api/schema/schema.js'
import type { CustomResourceDefinition, JSONSchemaProps } from '../../../../src/api/types/apiextensions-v1.js'
import { group, widgetCrd } from '../crd-versions/widget.js'

const string = { type: 'string' }
const object = (properties: object, more: object = {}): object => ({ type: 'object', properties, ...more })

const gadgetSpec = object(
  {
    replicas: { type: 'integer', format: 'int32', minimum: 0, maximum: 100, default: 1 },
    limit: { type: 'integer', minimum: 0, exclusiveMinimum: true, multipleOf: 2 },
    ratio: { type: 'number', maximum: 10 },
    enabled: { type: 'boolean' },
    mode: { ...string, enum: ['Fast', 'Safe'], default: 'Safe' },
    name: { ...string, minLength: 1, maxLength: 20, pattern: '^[a-z]' },
    owner: { ...string, maxLength: 64, 'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'is immutable' }] },
    note: { ...string, nullable: true },
    ip: { ...string, format: 'ipv4' },
    since: { ...string, format: 'date-time' },
    port: { 'x-kubernetes-int-or-string': true },
    tags: { type: 'array', maxItems: 3, 'x-kubernetes-list-type': 'set', items: string },
    args: { type: 'array', minItems: 1, items: string },
    parts: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name', 'protocol'],
      items: object({ name: string, protocol: { ...string, default: 'TCP' }, size: { type: 'integer' } }, { required: ['name'] }),
    },
    labels: { type: 'object', maxProperties: 3, additionalProperties: string },
    selector: { type: 'object', 'x-kubernetes-map-type': 'atomic', additionalProperties: string },
    source: object({ url: string, path: string }, { oneOf: [{ required: ['url'] }, { required: ['path'] }] }),
    retry: object({ count: { type: 'integer', default: 3 } }, { default: {} }),
    config: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    template: { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
  },
  { 'x-kubernetes-validations': [{ rule: '!has(self.limit) || self.replicas <= self.limit', fieldPath: '.limit' }] },
)

const gadgetCrd = {
  metadata: { name: `gadgets.${group}` },
  spec: {
    group,
    scope: 'Cluster',
    names: { plural: 'gadgets', kind: 'Gadget' },
    versions: ['v1', 'v1beta1'].map((name) => ({
      name,
      served: true,
      storage: name === 'v1',
      deprecated: name !== 'v1',
      schema: { openAPIV3Schema: object({ spec: gadgetSpec, status: object({ replicas: { type: 'integer' }, selector: string }) }) },
      selectableFields: [{ jsonPath: '.spec.mode' }],
      additionalPrinterColumns: [{ name: 'Replicas', type: 'integer', jsonPath: '.spec.replicas' }],
      subresources: {
        status: {},
        scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas', labelSelectorPath: '.status.selector' },
      },
    })),
  },
}

export function customDefinitions(conversionWebhook: object): CustomResourceDefinition[] {
  return [widgetCrd(conversionWebhook), gadgetCrd] as CustomResourceDefinition[]
}

const scalars: Readonly<Record<string, Scalar>> = { string: 'string', integer: 'int64', number: 'float64', boolean: 'bool' }

function fieldOf(name: string, schema: Schema, more: Partial<Field> = {}): Field {
  return { name, schema, required: false, omitEmpty: false, omitZero: false, pointer: true, tag: [], ...more }
}

function structOf(id: string, { properties = {}, required = [] }: JSONSchemaProps, more: readonly Field[] = []): StructSchema {
  const own = Object.entries(properties).map(([name, props]) =>
    fieldOf(name, schemaOf(`${id}.${name}`, props), { required: required.includes(name), enum: props.enum as string[] | undefined }),
  )
  const fields = [...more, ...own]
  return { kind: 'struct', id, atomic: false, fields, byName: new Map(fields.map((field) => [field.name, field])) }
}

function schemaOf(id: string, props: JSONSchemaProps): Schema {
  if (props.properties) return structOf(id, props)
  if (props.items) return { kind: 'list', element: schemaOf(id, props.items as JSONSchemaProps) }
  if (props.additionalProperties) return { kind: 'map', element: schemaOf(id, props.additionalProperties as JSONSchemaProps) }
  if (props['x-kubernetes-int-or-string']) return { kind: 'scalar', scalar: 'intOrString' }
  return { kind: 'scalar', scalar: props.format === 'date-time' ? 'time' : (scalars[props.type ?? ''] ?? 'raw') }
}

/** Returns the schema of a custom kind in the form of the built-in schemas, so that one generator serves both. */
export function customSchema({ version, kind }: GroupVersionKind): StructSchema | undefined {
  const definition = customDefinitions({}).find(({ spec }) => spec.names.kind === kind)
  const props = definition?.spec.versions.find(({ name }) => name === version)?.schema?.openAPIV3Schema
  const metadata = fieldOf('metadata', typeSchema('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'))
  return props && structOf(`${version}.${kind}`, props, [metadata])
}
