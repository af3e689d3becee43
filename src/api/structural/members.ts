import type { JSONSchemaProps } from '../types/apiextensions-v1.js'

/** Returns the schema of additional properties, or undefined if there is none. */
export function additionalOf({ additionalProperties }: JSONSchemaProps): JSONSchemaProps | undefined {
  if (additionalProperties === undefined || additionalProperties === null) return undefined
  if (additionalProperties === true) return {}
  return typeof additionalProperties === 'object' ? (additionalProperties as JSONSchemaProps) : undefined
}

export function itemsOf({ items }: JSONSchemaProps): JSONSchemaProps | undefined {
  return items && !Array.isArray(items) ? (items as JSONSchemaProps) : undefined
}

export function propertiesOf({ properties }: JSONSchemaProps): readonly (readonly [string, JSONSchemaProps])[] {
  // For an object with thousands of keys, this is about twice as fast as Object.entries.
  return Object.keys(properties ?? {}).map((name) => [name, properties?.[name] as JSONSchemaProps])
}

/** Returns the direct subschemas, except under keywords that CRDs do not support. */
export function innerSchemas(schema: JSONSchemaProps): readonly JSONSchemaProps[] {
  const single = [additionalOf(schema), itemsOf(schema), schema.not].filter((each) => each !== undefined)
  const conditions = [schema.allOf, schema.anyOf, schema.oneOf].flatMap((list) => list ?? [])
  return [...propertiesOf(schema).map(([, member]) => member), ...single, ...conditions]
}
