/** Describes the structure of a configuration document. Wrong types and unknown fields are reported with their paths. */
import { isRecord } from '../../base/record.js'
import type { FieldError } from '../status.js'
import { parseDurationMs } from '../../base/duration.js'

export type Shape =
  | 'string'
  | 'boolean'
  | 'integer'
  | 'duration'
  | 'any'
  | Check
  | { readonly list: Shape }
  | { readonly map: Shape }
  | { readonly fields: Readonly<Record<string, Shape>> }

/** Checks a value as a whole, and returns the detail of the error if it is invalid. */
type Check = (value: unknown) => string | undefined

export function mustBe(wanted: string, accepts: (value: unknown) => boolean): Check {
  return (value) => (accepts(value) ? undefined : `must be ${wanted}`)
}

/** These accept the same values as 'boolean' and 'duration', but their errors show what to write. */
export const trueOrFalse: Check = mustBe('true or false', (value) => isScalar('boolean', value))
export const durationString: Check = mustBe('a duration such as "10s"', (value) => isScalar('duration', value))

/** The rules in which a file format differs from the configuration files of components. */
export interface Dialect {
  /** The term for a YAML mapping in errors, with its article. */
  readonly mappingTerm: string
  mapKeyPath(path: string, key: string): string
  /** Returns whether a member of a mapping is dropped without being checked. */
  isOmitted(value: unknown): boolean
  /** Returns the result for an absent value, or for a value that a check function has accepted. */
  decode(shape: Shape, value: unknown): unknown
}

const componentDialect: Dialect = {
  mappingTerm: 'an object',
  mapKeyPath: (path, key) => `${path}[${key}]`,
  isOmitted: () => false,
  decode: (_shape, value) => value,
}

export interface Shaped {
  /** The value without its unknown fields. */
  readonly value: unknown
  readonly errors: readonly FieldError[]
  readonly unknown: readonly FieldError[]
}

/** Checks a parsed YAML value against a shape. Null counts as absent, as in Go. */
export function shaped(shape: Shape, value: unknown, path = '', dialect = componentDialect): Shaped {
  const found = { errors: [], unknown: [] }
  return { value: known(shape, value, path, { ...found, dialect }), ...found }
}

/** Returns the known fields as Go decodes them: a null field is absent, and a null list item is an empty string or object. */
export function decodeNulls(shape: Shape, value: unknown): unknown {
  return shaped(shape, value, '', {
    ...componentDialect,
    isOmitted: (member) => member === null,
    decode: (itemShape, item) => item ?? (itemShape === 'string' ? '' : {}),
  }).value
}

/** Checks a value against a shape and treats unknown fields as errors. */
export function validateShape(shape: Shape, value: unknown): FieldError[] {
  const { errors, unknown } = shaped(shape, value)
  return [...errors, ...unknown]
}

/** Returns whether the shape expects a string at the end of a path of keys and list indexes. */
export function isStringInShape(root: Shape | undefined, path: readonly (string | number)[]): boolean {
  let shape = root
  for (const key of path) {
    if (typeof shape !== 'object') return false
    if ('fields' in shape) shape = Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined
    else shape = 'list' in shape ? shape.list : shape.map
  }
  return shape === 'string'
}

interface Walk {
  readonly dialect: Dialect
  readonly errors: FieldError[]
  readonly unknown: FieldError[]
}

function known(shape: Shape, value: unknown, path: string, walk: Walk): unknown {
  const { dialect } = walk
  if (shape === 'any') return value
  if (value === null || value === undefined) return dialect.decode(shape, value)
  const report = (detail: string) => {
    walk.errors.push({ path, reason: 'FieldValueTypeInvalid', value, detail })
    return value
  }
  if (typeof shape === 'function') {
    const detail = shape(value)
    return detail ? report(detail) : dialect.decode(shape, value)
  }
  if (typeof shape === 'string') return isScalar(shape, value) ? value : report(`must be ${shape === 'integer' ? 'an' : 'a'} ${shape}`)
  if ('list' in shape)
    return Array.isArray(value) ? value.map((item, at) => known(shape.list, item, `${path}[${at}]`, walk)) : report('must be a list')
  if (!isRecord(value)) return report(`must be ${dialect.mappingTerm}`)
  const members = Object.keys(value).flatMap((key) => {
    if (dialect.isOmitted(value[key])) return []
    if ('map' in shape) return [[key, known(shape.map, value[key], dialect.mapKeyPath(path, key), walk)]]
    const at = path === '' ? key : `${path}.${key}`
    const field = Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined
    if (field) return [[key, known(field, value[key], at, walk)]]
    walk.unknown.push({ path: at, reason: 'FieldValueInvalid', detail: 'unknown field' })
    return []
  })
  return Object.fromEntries(members) as unknown
}

function isScalar(shape: 'string' | 'boolean' | 'integer' | 'duration', value: unknown): boolean {
  if (shape === 'integer') return Number.isSafeInteger(value)
  if (shape === 'duration') return typeof value === 'string' && parseDurationMs(value) !== undefined
  return typeof value === shape
}
