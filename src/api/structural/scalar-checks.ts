/** Validates strings and numbers, in the same order and with the same errors as upstream. */
import { doubleText } from '../cel/numbers.js'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { checkedFormat, stringFormats } from './formats.js'
import { type Path, pathText } from './path.js'

/** Compiles an RE2 pattern to an unanchored matcher. */
export type PatternCompiler = (pattern: string) => (text: string) => boolean

export interface Context {
  readonly path: Path
  readonly errors: FieldError[]
}

/** The path of an error that concerns the whole object. */
export const wholeObject = '<nil>'

export function addError({ errors, path }: Context, reason: FieldError['reason'], value: unknown, detail: string): void {
  errors.push({ path: pathText(path) || wholeObject, reason, value, detail })
}

/** Adds an error for which upstream reports no path. */
export function addRootError({ errors }: Context, detail: string): void {
  errors.push({ path: wholeObject, reason: 'FieldValueInvalid', value: '', detail })
}

type Check<T> = (value: T, context: Context) => void

/** Returns a check that reports the first length or pattern violation, or undefined if there is nothing to check. */
export function textCheck({ maxLength, minLength, pattern }: JSONSchemaProps, patterns: PatternCompiler): Check<string> | undefined {
  if (maxLength === undefined && minLength === undefined && !pattern) return undefined
  let matches: ((text: string) => boolean) | undefined
  return (text, context) => {
    if (maxLength !== undefined && text.length > maxLength && lengthOf(text) > maxLength)
      addError(context, 'FieldValueTooLong', text, `may not be more than ${maxLength} bytes`)
    else if (minLength !== undefined && lengthOf(text) < minLength)
      addError(context, 'FieldValueTooShort', text, `must be at least ${minLength} ${minLength === 1 ? 'character' : 'characters'}`)
    else if (pattern) {
      matches ??= patterns(pattern)
      if (!matches(text)) addError(context, 'FieldValueInvalid', text, `${pathText(context.path)} in body should match '${pattern}'`)
    }
  }
}

/** Characters are code points. */
function lengthOf(text: string): number {
  let length = text.length
  for (let i = 0; i < text.length; i++) if ((text.charCodeAt(i) & 0xfc00) === 0xd800) length--
  return length
}

/** Returns undefined for an unknown format. */
export function formatCheck(schema: JSONSchemaProps): Check<string> | undefined {
  const format = checkedFormat(schema)
  const isOfFormat = format === undefined ? undefined : stringFormats[format]
  if (!isOfFormat) return undefined
  return (text, context) => {
    if (isOfFormat(text)) return
    addError(context, 'FieldValueTypeInvalid', text, `${pathText(context.path)} in body must be of type ${format}: ${JSON.stringify(text)}`)
  }
}

type Numeric = number | bigint

/** Returns a range check for the schema's type and format, or undefined if they allow every number. */
function rangeOf(schema: JSONSchemaProps): ((value: Numeric) => boolean) | undefined {
  const { type } = schema
  const format = checkedFormat(schema)
  if (type === 'integer') {
    const max = format === 'int32' ? 2 ** 31 : 2 ** 63
    return (value) => value >= -max && value < max && (typeof value === 'bigint' || Number.isInteger(value))
  }
  if (type === 'number' && format === 'float') return (value) => Number.isFinite(Math.fround(Number(value)))
  return undefined
}

export function numberCheck(schema: JSONSchemaProps): Check<Numeric> | undefined {
  const { maximum, minimum, multipleOf, exclusiveMaximum, exclusiveMinimum, type, format } = schema
  const isInRange = rangeOf(schema)
  if (!isInRange && maximum === undefined && minimum === undefined && multipleOf === undefined) return undefined
  const inRange = (value: Numeric, what: string, context: Context) => {
    if (!isInRange || isInRange(value)) return true
    const form = format ? `with format ${format}` : '(default format)'
    addRootError(context, `${what} must be of type ${type} ${form} in ${pathText(context.path)}`)
    return false
  }
  return (value, context) => {
    const reject = (rule: string) => addError(context, 'FieldValueInvalid', value, `${pathText(context.path)} in body should be ${rule}`)
    inRange(value, 'Checked value', context)
    if (multipleOf !== undefined) {
      if (!isMultiple(value, multipleOf, inRange(multipleOf, 'MultipleOf value', context))) reject(`a multiple of ${multipleOf}`)
    }
    if (minimum !== undefined) {
      const { bound, text } = boundOf(value, minimum, inRange(minimum, 'Minimum boundary value', context))
      if (exclusiveMinimum ? value <= bound : value < bound) reject(`greater than ${exclusiveMinimum ? '' : 'or equal to '}${text}`)
    }
    if (maximum !== undefined) {
      const { bound, text } = boundOf(value, maximum, inRange(maximum, 'Maximum boundary value', context))
      if (exclusiveMaximum ? value >= bound : value > bound) reject(`less than ${exclusiveMaximum ? '' : 'or equal to '}${text}`)
    }
  }
}

/**
 * Upstream compares an integer with the truncated bound. It compares as floats if the value is a float or the bound does not fit the
 * schema's type.
 */
function boundOf(value: Numeric, bound: Numeric, fits: boolean): { bound: Numeric; text: string } {
  if (!fits || (typeof value === 'number' && !Number.isSafeInteger(value))) return { bound, text: doubleText(Number(bound)) }
  const whole = typeof bound === 'number' ? Math.trunc(bound) : bound
  return { bound: whole, text: String(whole) }
}

function isMultiple(value: Numeric, of: number, fits: boolean): boolean {
  // For an integer value, upstream truncates the factor too.
  if (fits && (typeof value === 'bigint' || Number.isSafeInteger(value))) return of >= 1 && BigInt(value) % BigInt(Math.trunc(of)) === 0n
  const times = Number(value) / of
  return of > 0 && Math.abs(times - Math.round(times)) <= 1e-9 * Math.max(1, Math.abs(times))
}
