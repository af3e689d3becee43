import { durationString, mustBe, type Shape, shaped, validateShape, trueOrFalse } from '../../api/codec/config-shape.js'
import { parseDurationMs } from '../../base/duration.js'
import { isRecord } from '../../base/record.js'
import type { Field } from './fields.js'

/** Reads a configuration document and applies defaults. It reports all unknown fields and type errors together, each with its path. */
export type Document = Readonly<Record<string, unknown>>
type Fields = Readonly<Record<string, Field>>

export interface ReadFields {
  readonly values: Readonly<Record<string, unknown>>
  /** The defaulted document that /configz serves, with durations as strings. */
  readonly document: Document
  readonly errors: readonly string[]
}

export function readFields(fields: Fields, document: Document): ReadFields {
  const { errors, unknown } = shaped(shapeOf({ kind: 'group', fields }), document)
  const outermostFirst = unknown.map(({ path }) => path).sort((a, b) => a.split('.').length - b.split('.').length)
  return {
    ...withDefaults(fields, document),
    errors: [...outermostFirst.map((path) => `unknown field "${path}"`), ...errors.map(({ path, detail }) => `${path}: ${detail}`)],
  }
}

/** An invalid field gets its default too, so that every value has the declared type. */
function withDefaults(fields: Fields, document: unknown): Pick<ReadFields, 'values' | 'document'> {
  const values: Record<string, unknown> = {}
  const shown: Record<string, unknown> = {}
  for (const [key, field] of Object.entries(fields)) {
    const given = isRecord(document) ? document[key] : undefined
    if (field.kind === 'group') {
      const read = withDefaults(field.fields, given)
      values[key] = read.values
      shown[key] = read.document
      continue
    }
    const value = validateShape(shapeOf(field), given).length > 0 || isUnset(field, given) ? field.default : (given ?? field.default)
    values[key] = field.kind === 'duration' ? (parseDurationMs(String(value)) ?? 0) : value
    if (value !== undefined) shown[key] = value
  }
  return { values, document: shown }
}

/** Returns the document without its unknown fields, and the paths of those fields. */
export function knownPart(fields: Fields, document: Document): { readonly document: Document; readonly unknown: readonly string[] } {
  const { value, unknown } = shaped(shapeOf({ kind: 'group', fields }), document)
  return { document: value as Document, unknown: unknown.map(({ path }) => path) }
}

/** Returns whether the fields expect a string at the end of a path of keys and list indexes. */
export function isStringField(fields: Fields, [key = '', ...rest]: readonly (string | number)[]): boolean {
  const field = Object.hasOwn(fields, key) ? fields[key] : undefined
  if (field?.kind === 'group') return isStringField(field.fields, rest)
  return field?.kind === 'text' || field?.kind === 'texts' || field?.kind === 'map' || key === 'registerWithTaints'
}

/** A zero value gets the default, because a Go struct cannot distinguish it from an omitted field. */
function isUnset(field: Field, value: unknown): boolean {
  if (field.kind === 'number') return value === 0 && field.zero !== true
  if (field.kind === 'duration') return parseDurationMs(String(value)) === 0
  return value === ''
}

const isString = (value: unknown): value is string => typeof value === 'string'

const shapesByKind = {
  text: 'string',
  bool: trueOrFalse,
  number: mustBe('a number', (value) => typeof value === 'number'),
  duration: durationString,
  texts: mustBe('a list of strings', (value) => Array.isArray(value) && value.every(isString)),
  map: (value) => (isRecord(value) && Object.values(value).every(isString) ? undefined : 'must map strings to strings'),
  any: 'any',
} satisfies Record<string, Shape>

function shapeOf(field: Field): Shape {
  if (field.kind === 'group') return { fields: Object.fromEntries(Object.entries(field.fields).map(([key, each]) => [key, shapeOf(each)])) }
  if (field.kind !== 'text' || !field.oneOf) return shapesByKind[field.kind]
  const { oneOf } = field
  return (value) => {
    if (!isString(value)) return 'must be a string'
    return value === '' || oneOf.includes(value) ? undefined : `"${value}" is not one of ${oneOf.join(', ')}`
  }
}

/** Applies a drop-in (KEP-3983). Objects are merged recursively, and other values are replaced. */
export function merged(under: Document, over: Document): Document {
  const result: Record<string, unknown> = { ...under }
  for (const [key, value] of Object.entries(over)) {
    const before = result[key]
    result[key] = isRecord(before) && isRecord(value) ? merged(before, value) : value
  }
  return result
}

/** Returns a copy of `document` with `value` set at a dotted path. */
export function withPath(document: Document, path: string, value: unknown): Document {
  const over = path.split('.').reduceRight<unknown>((inner, key) => ({ [key]: inner }), value)
  return merged(document, over as Document)
}
