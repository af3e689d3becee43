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
  | { readonly list: Shape }
  | { readonly map: Shape }
  | { readonly fields: Readonly<Record<string, Shape>> }

export interface Shaped {
  /** The value without its unknown fields. */
  readonly value: unknown
  readonly faults: readonly FieldError[]
  readonly unknown: readonly FieldError[]
}

/** Checks a parsed YAML value against a shape. Null counts as absent, as in Go. */
export function shaped(shape: Shape, value: unknown): Shaped {
  const found = { faults: [], unknown: [] }
  return { value: known(shape, value, '', found), ...found }
}

/** Checks a value against a shape and treats unknown fields as errors. */
export function shapeFaults(shape: Shape, value: unknown): FieldError[] {
  const { faults, unknown } = shaped(shape, value)
  return [...faults, ...unknown]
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

interface Found {
  readonly faults: FieldError[]
  readonly unknown: FieldError[]
}

function known(shape: Shape, value: unknown, path: string, found: Found): unknown {
  if (shape === 'any' || value === null || value === undefined) return value
  const isOther = (wanted: string) => {
    found.faults.push({ path, reason: 'FieldValueTypeInvalid', value, detail: `must be ${/^[io]/.test(wanted) ? 'an' : 'a'} ${wanted}` })
    return value
  }
  if (typeof shape === 'string') return isScalar(shape, value) ? value : isOther(shape)
  if ('list' in shape)
    return Array.isArray(value) ? value.map((item, at) => known(shape.list, item, `${path}[${at}]`, found)) : isOther('list')
  if (!isRecord(value)) return isOther('object')
  const members = Object.keys(value).flatMap((key) => {
    if ('map' in shape) return [[key, known(shape.map, value[key], `${path}[${key}]`, found)]]
    const at = path === '' ? key : `${path}.${key}`
    const field = Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined
    if (field) return [[key, known(field, value[key], at, found)]]
    found.unknown.push({ path: at, reason: 'FieldValueInvalid', detail: 'unknown field' })
    return []
  })
  return Object.fromEntries(members) as unknown
}

function isScalar(shape: 'string' | 'boolean' | 'integer' | 'duration', value: unknown): boolean {
  if (shape === 'integer') return Number.isSafeInteger(value)
  if (shape === 'duration') return typeof value === 'string' && parseDurationMs(value) !== undefined
  return typeof value === shape
}
