/**
 * Publishes the schemas of a custom kind and its list. Constraints that OpenAPI v2 cannot fully express are omitted from it, so that
 * kubectl does not validate against a partial rule.
 */
import type { ResourceInfo } from '../kinds.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { commonFields } from './descriptions/description.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

/** Returns a name with the group reversed, such as "com.example.v1.Widget". */
export function customTypeId({ group, version }: Pick<ResourceInfo, 'group' | 'version'>, kind: string): string {
  return [...group.split('.').reverse(), version, kind].join('.')
}

const typeMembers = {
  apiVersion: { description: commonFields.apiVersion, type: 'string' },
  kind: { description: commonFields.kind, type: 'string' },
}

/** `metadata`: a reference to ObjectMeta. */
export function customSchema(info: ResourceInfo, schema: JSONSchemaProps, metadata: JsonSchema, version: OpenApiVersion): JsonSchema {
  return {
    ...kubeNative(schema as unknown as JsonSchema, metadata, version),
    'x-kubernetes-group-version-kind': [{ group: info.group, kind: info.kind, version: info.version }],
    ...selectable(info),
  }
}

/** OpenAPI v2 clients reject unlisted fields, so a schema that preserves unknown fields lists no properties. */
function kubeNative(schema: JsonSchema, metadata: JsonSchema, version: OpenApiVersion): JsonSchema {
  if (version === 2 && schema[preserveUnknown]) return { type: 'object' }
  const meta = describedMetadata(metadata, version)
  const shaped = version === 3 ? toV3(schema, meta) : toV2(schema, meta)
  return { ...shaped, properties: { ...(shaped.properties as JsonSchema | undefined), ...typeMembers, metadata: meta } }
}

function describedMetadata(reference: JsonSchema, version: OpenApiVersion): JsonSchema {
  return { description: commonFields.metadata, ...(version === 3 ? { allOf: [reference] } : reference) }
}

/** Publishes the supported field selectors (KEP-4358). */
function selectable({ selectableFields = [] }: ResourceInfo): JsonSchema {
  return selectableFields.length === 0 ? {} : { 'x-kubernetes-selectable-fields': selectableFields.map((fieldPath) => ({ fieldPath })) }
}

/** `item` and `metadata` are schema references. */
export function customListSchema(info: ResourceInfo, item: JsonSchema, metadata: JsonSchema, version: OpenApiVersion): JsonSchema {
  return {
    type: 'object',
    description: `${info.listKind} is a list of ${info.kind}`,
    required: ['items'],
    properties: {
      ...typeMembers,
      items: { description: `List of ${info.resource}.`, type: 'array', items: item },
      metadata: describedMetadata(metadata, version),
    },
    'x-kubernetes-group-version-kind': [{ group: info.group, kind: info.listKind, version: info.version }],
    ...selectable(info),
  }
}

const preserveUnknown = 'x-kubernetes-preserve-unknown-fields'
const intOrString = 'x-kubernetes-int-or-string'
const embedded = 'x-kubernetes-embedded-resource'

type Visit = (schema: JsonSchema) => JsonSchema

/** Returns the schema with `visit` applied to its properties, items and additionalProperties. */
function withInner(schema: JsonSchema, visit: Visit): JsonSchema {
  const { properties, items, additionalProperties } = schema as Readonly<Record<string, JsonSchema | boolean | undefined>>
  return {
    ...schema,
    ...(properties
      ? { properties: Object.fromEntries(Object.entries(properties).map(([name, inner]) => [name, visit(inner as JsonSchema)])) }
      : {}),
    ...(items ? { items: visit(items as JsonSchema) } : {}),
    ...(typeof additionalProperties === 'object' ? { additionalProperties: visit(additionalProperties) } : {}),
  }
}

function toV3(schema: JsonSchema, metadata: JsonSchema): JsonSchema {
  const inner = withInner(schema, (each) => toV3(each, metadata))
  return asEmbedded(schema[intOrString] ? { ...inner, ...eitherType(schema) } : inner, metadata)
}

const integerOrString = [{ type: 'integer' }, { type: 'string' }]

/** Adds anyOf, unless already present, for clients that do not know x-kubernetes-int-or-string. */
function eitherType({ anyOf, allOf = [] }: JsonSchema): JsonSchema {
  const isIntOrString = (alternatives: unknown) => JSON.stringify(alternatives) === JSON.stringify(integerOrString)
  const all = allOf as readonly JsonSchema[]
  if (isIntOrString(anyOf) || isIntOrString(all[0]?.anyOf)) return {}
  return anyOf ? { allOf: [{ anyOf: integerOrString }, ...all] } : { anyOf: integerOrString }
}

/** Adds apiVersion, kind and metadata to an embedded resource. */
function asEmbedded(schema: JsonSchema, metadata: JsonSchema): JsonSchema {
  if (!schema[embedded]) return schema
  const required = new Set([...((schema.required as readonly string[] | undefined) ?? []), 'kind', 'apiVersion'])
  return { ...schema, required: [...required], properties: { ...(schema.properties as JsonSchema | undefined), ...typeMembers, metadata } }
}

const v3OnlyKeys = ['allOf', 'oneOf', 'anyOf', 'not', 'nullable', 'default']

function toV2(schema: JsonSchema, metadata: JsonSchema): JsonSchema {
  const result = { ...schema }
  for (const name of v3OnlyKeys) delete result[name]
  // kubectl accepts null and unknown fields only if the schema has no type or properties.
  if (schema.nullable || schema[preserveUnknown]) {
    delete result.properties
    delete result.items
  }
  if (schema.nullable || (result.type === 'array' && !result.items) || (result.type === 'object' && schema[preserveUnknown]))
    delete result.type
  const required = requiredInV2(result)
  if (required.length > 0) result.required = required
  else delete result.required
  const inner = withInner(result, (each) => toV2(each, metadata))
  return schema[preserveUnknown] ? inner : asEmbedded(inner, metadata)
}

/** OpenAPI v2 clients treat null as absent, so a nullable field cannot be required. */
function requiredInV2({ required = [], properties = {}, additionalProperties }: JsonSchema): readonly string[] {
  if ((additionalProperties as JsonSchema | undefined)?.nullable) return []
  const members = properties as Record<string, JsonSchema>
  return (required as readonly string[]).filter((name) => !(Object.hasOwn(members, name) && members[name]?.nullable))
}
