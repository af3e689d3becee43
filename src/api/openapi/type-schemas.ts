/**
 * Converts built-in schemas to OpenAPI. Versions 2 and 3 differ in the reference prefix. Version 2 also allows siblings next to $ref, while
 * version 3 wraps the reference in allOf.
 */
import type { Field, Scalar, Schema, StructSchema } from '../schema/schema.js'
import { Catalog } from './descriptions/catalog.js'

export type OpenApiVersion = 2 | 3
export type JsonSchema = Record<string, unknown>

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1'
const extensions = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1'

/** Scalars that are types of their own in Go, and so in OpenAPI. */
const named: Readonly<Partial<Record<Scalar, readonly [id: string, schema: JsonSchema, schemaThree?: JsonSchema]>>> = {
  time: [`${meta}.Time`, { type: 'string', format: 'date-time' }],
  microTime: [`${meta}.MicroTime`, { type: 'string', format: 'date-time' }],
  quantity: ['io.k8s.apimachinery.pkg.api.resource.Quantity', { type: 'string' }, { oneOf: [{ type: 'string' }, { type: 'number' }] }],
  intOrString: [
    'io.k8s.apimachinery.pkg.util.intstr.IntOrString',
    { type: 'string', format: 'int-or-string' },
    { format: 'int-or-string', oneOf: [{ type: 'integer' }, { type: 'string' }] },
  ],
  raw: ['io.k8s.apimachinery.pkg.runtime.RawExtension', { type: 'object' }],
  fields: [`${meta}.FieldsV1`, { type: 'object' }],
  json: [`${extensions}.JSON`, {}],
  schemaOrArray: [`${extensions}.JSONSchemaPropsOrArray`, {}],
  schemaOrBool: [`${extensions}.JSONSchemaPropsOrBool`, {}],
  schemaOrStrings: [`${extensions}.JSONSchemaPropsOrStringArray`, {}],
}

const plain: Readonly<Partial<Record<Scalar, JsonSchema>>> = {
  string: { type: 'string' },
  int32: { type: 'integer', format: 'int32' },
  int64: { type: 'integer', format: 'int64' },
  bool: { type: 'boolean' },
  float64: { type: 'number', format: 'double' },
  bytes: { type: 'string', format: 'byte' },
  any: {},
}

const zeroValues: Readonly<Partial<Record<Scalar, unknown>>> = { string: '', int32: 0, int64: 0, float64: 0, bool: false }

/** Collects the schemas of types and of everything that they refer to. */
export class TypeSchemas {
  readonly #version: OpenApiVersion
  readonly #kindsOf: (id: string) => readonly JsonSchema[]
  readonly #catalog = new Catalog()
  readonly schemas: Record<string, JsonSchema> = {}

  /** `kindsOf`: the x-kubernetes-group-version-kind of a type. */
  constructor(version: OpenApiVersion, kindsOf: (id: string) => readonly JsonSchema[]) {
    this.#version = version
    this.#kindsOf = kindsOf
  }

  reference(id: string): JsonSchema {
    return { $ref: `${this.#version === 2 ? '#/definitions/' : '#/components/schemas/'}${id}` }
  }

  /** Adds the struct's schema if needed and returns a reference to it. */
  add(struct: StructSchema): JsonSchema {
    if (!(struct.id in this.schemas)) {
      const schema: JsonSchema = { ...described(this.#catalog.type(struct.id)), type: 'object' }
      this.schemas[struct.id] = schema
      const kinds = this.#kindsOf(struct.id)
      const fields = struct.fields.filter(({ name }) => name !== '')
      if (fields.length > 0) schema.properties = Object.fromEntries(fields.map((field) => [field.name, this.#field(struct.id, field)]))
      const required = fields.filter((field) => field.required).map(({ name }) => name)
      if (required.length > 0) schema.required = required
      if (struct.atomic) schema['x-kubernetes-map-type'] = 'atomic'
      if (struct.unions) schema['x-kubernetes-unions'] = struct.unions
      if (kinds.length > 0) schema['x-kubernetes-group-version-kind'] = kinds
    }
    return this.reference(struct.id)
  }

  #field(of: string, field: Field): JsonSchema {
    const siblings = { ...described(this.#catalog.field(of, field.name)), ...siblingsOf(field, this.#version) }
    const schema = this.#withSiblings(withEnum(this.#schema(field.schema), field), siblings)
    return this.#version === 3 && field.schema.kind === 'struct' && !field.pointer && field.default === undefined
      ? { default: {}, ...schema }
      : schema
  }

  #withSiblings(schema: JsonSchema, siblings: JsonSchema): JsonSchema {
    if (this.#version === 2 || !('$ref' in schema)) return { ...schema, ...siblings }
    return { allOf: [schema], ...siblings }
  }

  #schema(schema: Schema): JsonSchema {
    switch (schema.kind) {
      case 'struct':
        return this.add(schema)
      case 'list':
        return { type: 'array', items: this.#inner(schema.element) }
      case 'map':
        return { type: 'object', additionalProperties: this.#inner(schema.element) }
      case 'scalar':
        return this.#scalar(schema.scalar)
    }
  }

  /** Returns the schema of list or map elements. They are never pointers, so version 3 gives Go's zero value as the default. */
  #inner(schema: Schema): JsonSchema {
    const own = this.#schema(schema)
    if (this.#version === 2) return own
    if (schema.kind === 'struct') return { default: {}, allOf: [own] }
    const zero = schema.kind === 'scalar' ? zeroValues[schema.scalar] : undefined
    return zero === undefined ? own : { ...own, default: zero }
  }

  #scalar(scalar: Scalar): JsonSchema {
    if (scalar === 'items') return { type: 'array', items: this.#inner({ kind: 'scalar', scalar: 'string' }) }
    const type = named[scalar]
    if (!type) return plain[scalar] ?? {}
    const [id, two, three] = type
    this.schemas[id] ??= { ...described(this.#catalog.type(id)), ...(this.#version === 3 ? (three ?? two) : two) }
    return this.reference(id)
  }
}

function described(description: string | undefined): JsonSchema {
  return description === undefined ? {} : { description }
}

/** For a list or map, the enum applies to the elements. */
function withEnum(schema: JsonSchema, { enum: allowed }: Field): JsonSchema {
  if (!allowed) return schema
  const inner = 'items' in schema ? 'items' : 'additionalProperties' in schema ? 'additionalProperties' : undefined
  return inner ? { ...schema, [inner]: { ...(schema[inner] as JsonSchema), enum: allowed } } : { ...schema, enum: allowed }
}

function siblingsOf(field: Field, version: OpenApiVersion): JsonSchema {
  return {
    // Version 2 omits defaults, because they break client generators.
    ...(version === 3 && field.default !== undefined ? { default: field.default } : {}),
    ...(field.listType ? { 'x-kubernetes-list-type': field.listType } : {}),
    ...(field.mapKeys?.length ? { 'x-kubernetes-list-map-keys': field.mapKeys } : {}),
    ...(field.mapType ? { 'x-kubernetes-map-type': field.mapType } : {}),
    ...(field.patchStrategy ? { 'x-kubernetes-patch-strategy': field.patchStrategy } : {}),
    ...(field.mergeKey ? { 'x-kubernetes-patch-merge-key': field.mergeKey } : {}),
  }
}
