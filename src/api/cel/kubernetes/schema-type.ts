/** Maps OpenAPI schemas to CEL types (KEP-2876 "Type system integration"), with value adapters and size bounds for cost estimates. */
import type { JSONSchemaProps } from '../../types/apiextensions-v1.js'
import { goType } from '../../structured-merge/go-values.js'
import { additionalOf, itemsOf, propertiesOf } from '../../structural/members.js'
import { parseLongDuration, parseTimestamp } from '../time.js'
import {
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  intType,
  listOf,
  mapOf,
  stringType,
  timestampType,
  type Type,
} from '../types.js'
import { CelDouble, CelError, type CelValue } from '../values.js'
import type { Range } from '../cost.js'
import { escapeName } from './escape.js'
import {
  type Adapter,
  dynamicValue,
  type JsonField,
  JsonList,
  JsonMap,
  JsonMapList,
  JsonObject,
  type JsonObjectType,
  JsonSet,
  numberValue,
} from './json-values.js'

export interface SchemaType {
  readonly type: Type
  readonly adapt: Adapter
  /** The length of the shortest JSON encoding of such a value. */
  readonly minBytes: number
  /** The maximum length of a string, list or map, or 0 for types without a size. */
  readonly maxElements: number
  /** The type of a list's elements or a map's values. */
  readonly element?: SchemaType
  /** The field types, keyed by JSON name. */
  readonly members?: ReadonlyMap<string, SchemaType>
}

export const requestBytesMax = 3 * 1024 * 1024
const minText = 2

/** Returns undefined if CEL cannot access values of the schema. `root` adds apiVersion, kind and the name, as for an embedded resource. */
export function schemaType(schema: JSONSchemaProps, name: string, root = false): SchemaType | undefined {
  const found = plainType(root || schema['x-kubernetes-embedded-resource'] === true ? withTypeMembers(schema) : schema, name)
  if (!found) return undefined
  const { adapt } = found
  const missing = new CelError('invalid data, got null for schema with nullable=false')
  return { ...found, adapt: (raw) => (raw === null || raw === undefined ? (schema.nullable ? null : missing) : adapt(raw)) }
}

/** The types of built-in variables have unescaped field names (request.namespace), and their untyped fields accept any value. */
const isOwn = (name: string) => name.startsWith('kubernetes.')

function plainType(schema: JSONSchemaProps, name: string): SchemaType | undefined {
  const { maxLength } = schema
  if (schema['x-kubernetes-int-or-string'])
    return {
      type: dynType,
      adapt: isOwn(name) ? dynamicValue : intOrStringValue,
      minBytes: 1,
      maxElements: maxLength === undefined ? requestBytesMax - 2 : bytesOf(maxLength),
    }
  switch (schema.type) {
    case 'array':
      return listType(schema, name)
    case 'object':
      return additionalOf(schema) && schema.additionalProperties !== true ? mapType(schema, name) : objectTypeOf(schema, name)
    case 'string':
      return textType(schema)
    case 'boolean':
      return { type: boolType, adapt: only('boolean'), minBytes: 4, maxElements: 0 }
    case 'number':
      return { type: doubleType, adapt: doubleValue, minBytes: 1, maxElements: 0 }
    case 'integer':
      return { type: intType, adapt: intValue, minBytes: 1, maxElements: 0 }
    default:
      return undefined
  }
}

/** A character is up to four bytes. */
const bytesOf = (characters: number) => Math.max(0, characters) * 4

const mismatch = (raw: unknown, wanted: string) => new CelError(`invalid data, expected ${wanted}, got ${goType(raw)}`)
const compoundMismatch = (wanted: 'an array' | 'a map', type: 'array' | 'object') =>
  new CelError(`invalid data, expected ${wanted} for the provided schema with type=${type}`)
const only =
  (type: 'boolean' | 'string'): Adapter =>
  (raw) =>
    typeof raw === type ? (raw as string | boolean) : mismatch(raw, type === 'boolean' ? 'bool' : type)

/** As a double, the largest int64 rounds up to 2^63. */
const intMax = 2n ** 63n - 1n

function intValue(raw: unknown): CelValue {
  if (raw === 2 ** 63) return intMax
  return typeof raw === 'bigint' || Number.isInteger(raw) ? numberValue(raw as number) : mismatch(raw, 'int')
}

function intOrStringValue(raw: unknown): CelValue {
  if (typeof raw === 'string' || typeof raw === 'bigint' || Number.isInteger(raw)) return dynamicValue(raw)
  return new CelError('invalid data, expected XIntOrString value to be either a string or integer')
}

function doubleValue(raw: unknown): CelValue {
  return typeof raw === 'number' || typeof raw === 'bigint' ? new CelDouble(Number(raw)) : mismatch(raw, 'float')
}

const parsed =
  (parse: (text: string) => CelValue): Adapter =>
  (raw) =>
    typeof raw === 'string' ? parse(raw) : mismatch(raw, 'string')

function bytesValue(text: string): CelValue {
  try {
    return Uint8Array.from(atob(text), (char) => char.charCodeAt(0))
  } catch {
    return new CelError('invalid data, expected base64')
  }
}

const times: Readonly<Record<string, SchemaType>> = {
  duration: { type: durationType, adapt: parsed(parseLongDuration), minBytes: 3, maxElements: 32 },
  date: { type: timestampType, adapt: parsed((text) => parseTimestamp(`${text}T00:00:00Z`)), minBytes: 12, maxElements: 12 },
  'date-time': { type: timestampType, adapt: parsed(parseTimestamp), minBytes: 21, maxElements: 32 },
}

function textType({ format = '', maxLength, enum: values }: JSONSchemaProps): SchemaType {
  if (Object.hasOwn(times, format)) return times[format] as SchemaType
  if (format === 'byte') {
    const maxElements = maxLength === undefined ? requestBytesMax - 2 : Math.max(0, maxLength)
    return { type: bytesType, adapt: parsed(bytesValue), minBytes: minText, maxElements }
  }
  const longest = values?.length
    ? Math.max(0, ...values.map((value) => (typeof value === 'string' ? value.length : 0)))
    : requestBytesMax - 2
  return { type: stringType, adapt: only('string'), minBytes: minText, maxElements: maxLength === undefined ? longest : bytesOf(maxLength) }
}

function listType(schema: JSONSchemaProps, name: string): SchemaType | undefined {
  const items = itemsOf(schema)
  const element = items && schemaType(items, `${name}.@idx`)
  if (!element) return undefined
  const { adapt } = element
  const kind = schema['x-kubernetes-list-type']
  const keys = schema['x-kubernetes-list-map-keys'] ?? []
  const make = (raw: readonly unknown[]) => {
    if (kind === 'set') return new JsonSet(raw, adapt)
    return kind === 'map' && keys.length > 0 ? new JsonMapList(raw, adapt, keys) : new JsonList(raw, adapt)
  }
  return {
    type: listOf(element.type),
    adapt: (raw) => (Array.isArray(raw) ? make(raw) : compoundMismatch('an array', 'array')),
    minBytes: 2,
    maxElements: schema.maxItems === undefined ? Math.floor((requestBytesMax - 2) / (element.minBytes + 1)) : Math.max(0, schema.maxItems),
    element,
  }
}

const isObject = (raw: unknown): raw is Record<string, unknown> => typeof raw === 'object' && raw !== null && !Array.isArray(raw)

function mapType(schema: JSONSchemaProps, name: string): SchemaType | undefined {
  const additional = additionalOf(schema)
  const element = additional && schemaType(additional, `${name}.@elem`)
  if (!element) return undefined
  return {
    type: mapOf(stringType, element.type),
    adapt: (raw) => (isObject(raw) ? new JsonMap(raw, element.adapt) : compoundMismatch('a map', 'object')),
    minBytes: 2,
    // A key and its quotes, the colon and a comma.
    maxElements:
      schema.maxProperties === undefined ? Math.floor((requestBytesMax - 2) / (element.minBytes + 6)) : Math.max(0, schema.maxProperties),
    element,
  }
}

function objectTypeOf(schema: JSONSchemaProps, name: string): SchemaType {
  const required = new Set(schema.required ?? [])
  const fields = new Map<string, JsonField>()
  const members = new Map<string, SchemaType>()
  const isVariable = isOwn(name)
  let minBytes = 2
  for (const [member, memberSchema] of propertiesOf(schema)) {
    const found = schemaType(memberSchema, `${name}.${member}`)
    if (!found) continue
    const escaped = isVariable ? member : escapeName(member)
    if (escaped !== undefined) {
      members.set(member, found)
      const field = { type: found.type, name: member, adapt: found.adapt }
      fields.set(escaped, field)
      // A reserved word is allowed after a dot.
      if (escaped === `__${member}__`) fields.set(member, field)
    }
    // A request can omit a required field that has a default.
    if (required.has(member) && memberSchema.default === undefined) minBytes += member.length + found.minBytes + 4
  }
  const type: JsonObjectType = { kind: 'object', name, fields }
  return {
    type,
    adapt: (raw) => (isObject(raw) ? new JsonObject(type, raw) : compoundMismatch('a map', 'object')),
    minBytes,
    maxElements: 0,
    members,
  }
}

const text: JSONSchemaProps = { type: 'string' }
const typeMembers = { apiVersion: text, kind: text, metadata: { type: 'object', properties: { name: text, generateName: text } } }

function withTypeMembers(schema: JSONSchemaProps): JSONSchemaProps {
  return { ...schema, properties: { ...schema.properties, ...typeMembers } as NonNullable<JSONSchemaProps['properties']> }
}

/** Returns a function that looks up the schema's size bounds for a path. */
export function sizeHint(root: SchemaType): (path: readonly string[]) => Range | undefined {
  return (path) => {
    let at: SchemaType | undefined = root
    for (const step of path.slice(1)) {
      if (step === '@items' || step === '@values') at = at.element
      else if (step === '@keys') at = keysOf(at)
      else at = memberOf(at, step)
      if (!at) return undefined
    }
    return { min: 0, max: at.maxElements }
  }
}

function memberOf({ type, members }: SchemaType, field: string): SchemaType | undefined {
  if (type.kind !== 'object') return undefined
  const name = (type as JsonObjectType).fields.get(field)?.name
  return name === undefined ? undefined : members?.get(name)
}

/** A schema has no size bound for map keys. */
function keysOf({ type }: SchemaType): SchemaType | undefined {
  return type.kind === 'map' ? { type: stringType, adapt: only('string'), minBytes: minText, maxElements: 0 } : undefined
}
