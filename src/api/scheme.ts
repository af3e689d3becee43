/** Decodes and defaults the objects of any built-in kind. Each codec is compiled on first use. */
import { decode } from './codec/decode.js'
import { emptyListClearer } from './codec/empty-lists.js'
import { defaulterOf } from './defaulting/defaulting.js'
import type { GroupVersionKind, JsonValue, UnknownObject } from './object.js'
import type { FieldError } from './status.js'
import { kindSchema, type StructSchema } from './schema/schema.js'
import { type ShapeValidator, shapeValidatorOf } from './validation/shape.js'

export interface KindCodec {
  readonly of: GroupVersionKind
  readonly schema: StructSchema
  /** Returns a copy as if round-tripped through the Go type. Throws DecodeError, and passes unknown field paths to `unknown`. */
  decode(value: JsonValue, unknown?: (path: string) => void): UnknownObject
  /** Sets the API defaults in place. */
  applyDefaults(object: UnknownObject): void
  /** Converts an object to its stored form in place. It is absent if no conversion is needed. */
  toStored?(object: UnknownObject): void
  /** Validates required fields and enums. It is absent for kinds that validate these themselves. */
  validateShape?(object: UnknownObject, old: UnknownObject | undefined): FieldError[]
}

/** The API server validates CRDs separately. */
const validatedElsewhere = new Set(['apiextensions.k8s.io'])

const codecs = new Map<string, KindCodec | undefined>()

/** The codec of a built-in kind; undefined for kinds that the API does not know. */
export function kindCodec(of: GroupVersionKind): KindCodec | undefined {
  const key = `${of.group}/${of.version}/${of.kind}`
  if (!codecs.has(key)) codecs.set(key, makeCodec(of))
  return codecs.get(key)
}

function makeCodec(of: GroupVersionKind): KindCodec | undefined {
  const schema = kindSchema(of)
  if (!schema) return undefined
  const applyDefaults = defaulterOf(of)
  let validator: ShapeValidator | undefined
  const toStored = emptyListClearer(schema)
  return {
    of,
    schema,
    decode: (value, unknown) => decode(schema, value, unknown) as unknown as UnknownObject,
    applyDefaults: (object) => applyDefaults(object),
    ...(toStored ? { toStored } : {}),
    ...(validatedElsewhere.has(of.group) ? {} : { validateShape: (object, old) => (validator ??= shapeValidatorOf(schema))(object, old) }),
  }
}
