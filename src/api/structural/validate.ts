/**
 * Validates values against a schema, with upstream's errors. A failed allOf, oneOf, anyOf or not is reported at the path "<nil>". Errors in
 * unchanged values are ratcheted (KEP-4008).
 */
import { errorsMax } from '../error-limits.js'
import { append } from '../lists.js'
import { stringifyJson } from '../codec/exact-json.js'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import type { Correlation } from './correlation.js'
import { checkedFormat } from './formats.js'
import { additionalOf, itemsOf, propertiesOf } from './members.js'
import { pathText } from './path.js'
import { type Context, addError, addRootError, formatCheck, numberCheck, type PatternCompiler, textCheck } from './scalar-checks.js'

/**
 * Validates a value. `before` is undefined if there is no correlated old value. Returns the number of checks that matched, which upstream
 * uses to pick the closest alternative.
 */
type Validator = (value: unknown, before: Correlation | undefined, context: Context) => number

export function validateWith(validator: Validator, object: unknown, before?: Correlation): FieldError[] {
  const context: Context = { path: [], errors: [] }
  ratcheted(validator, object, before, context)
  return deduplicated(context.errors)
}

/** Errors beyond this are only counted in a response, so they are not compared. */
const comparedMax = 1000

/** Removes the duplicate errors caused by repeated constraints, such as a field that is required twice. */
function deduplicated(errors: readonly FieldError[]): FieldError[] {
  const known = new Map<string, FieldError>()
  for (const error of errors.slice(0, comparedMax)) {
    const key = JSON.stringify([error.path, error.reason, error.detail])
    if (!known.has(key)) known.set(key, error)
  }
  return [...known.values(), ...errors.slice(comparedMax)]
}

/** Runs a validator and discards its errors if the value is unchanged. */
function ratcheted(validator: Validator, value: unknown, before: Correlation | undefined, context: Context): number {
  const { errors } = context
  const known = errors.length
  const fitting = validator(value, before, context)
  if (errors.length > known && before?.isUnchanged()) errors.length = known
  return fitting
}

export interface ValidatorOptions {
  readonly patterns: PatternCompiler
  /** If true, a format affects the type check even if it is unknown or does not fit the type. */
  readonly keepsFormats?: boolean
}

export function compileValidator(schema: JSONSchemaProps, options: ValidatorOptions): Validator {
  const checkType = typeCheck(schema, options.keepsFormats ? schema.format || undefined : checkedFormat(schema))
  const checkEnum = enumCheck(schema)
  const compound = compoundChecks(schema, options)
  const checkText = textCheck(schema, options.patterns)
  const checkFormat = formatCheck(schema)
  const checkNumber = numberCheck(schema)
  const members = memberChecks(schema, options)
  const items = itemChecks(schema, options)
  return (value, before, context) => {
    if (value === undefined) return 0
    const typeFits = checkType ? Number(checkType(value, context)) : 0
    checkEnum?.(value, context)
    if (value === null) return typeFits
    // The score counts the checks that apply to this type of value, plus those of its children.
    let fitting = typeFits + (checkType ? 1 : 0) + 4
    for (const check of compound) fitting += check(value, before, context)
    if (typeof value === 'string') {
      checkText?.(value, context)
      checkFormat?.(value, context)
      return fitting + (checkFormat ? 2 : 1)
    }
    if (typeof value === 'number' || typeof value === 'bigint') {
      checkNumber?.(value, context)
      return fitting + 2
    }
    if (Array.isArray(value)) return fitting + 2 + (items?.(value, before, context) ?? 0)
    return typeof value === 'object' ? fitting + 1 + (members?.(value, before, context) ?? 0) : fitting
  }
}

const atLeast = (min: number) => `must have at least ${min} ${min === 1 ? 'item' : 'items'}`
const atMost = (max: number) => `must have at most ${max} ${max === 1 ? 'item' : 'items'}`

function typeOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  if (typeof value === 'bigint') return 'integer'
  // Go's libraries do not treat an inexact whole number as an integer either.
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'integer' : 'number'
  return typeof value
}

/** If the schema has a format, upstream's errors name formats instead of types. */
const goFormats: Readonly<Record<string, string>> = { integer: 'int64', number: 'float64' }

function typeCheck(schema: JSONSchemaProps, format: string | undefined): ((value: unknown, context: Context) => boolean) | undefined {
  const { type, nullable } = schema
  const wanted = schema['x-kubernetes-int-or-string'] ? ['integer', 'string'] : type ? [type] : []
  if (wanted.length === 0 && !format) return undefined
  const isNumeric = wanted.includes('integer') || wanted.includes('number')
  return (value, context) => {
    const actual = typeOf(value)
    if (actual === 'null' && (nullable || wanted.length === 0)) return true
    // If the schema has a format, upstream skips the type check for strings and lists.
    if (format && !isNumeric && (actual === 'string' || actual === 'array')) return true
    if (wanted.includes(actual) || (actual === 'integer' && wanted.includes('number'))) return true
    const namesFormats = format !== undefined && actual !== 'string' && actual !== 'array' && actual !== 'null'
    const what = namesFormats ? format : wanted.join(',')
    const found = namesFormats ? (goFormats[actual] ?? '') : actual
    addError(context, 'FieldValueTypeInvalid', found, `${pathText(context.path)} in body must be of type ${what}: "${found}"`)
    return false
  }
}

function enumCheck({ enum: values }: JSONSchemaProps): ((value: unknown, context: Context) => void) | undefined {
  if (!values?.length) return undefined
  const known = new Set(values.map((value) => stringifyJson(value)))
  // Non-string values are shown as quoted JSON.
  const supported = values.map((value) => JSON.stringify(typeof value === 'string' ? value : stringifyJson(value))).join(', ')
  // Go truncates a float when it compares it with an integer. Null matches nothing, not even a null in the enum.
  const isKnown = (value: unknown) =>
    (value !== null && known.has(stringifyJson(value))) ||
    (typeof value === 'number' && !Number.isInteger(value) && known.has(String(Math.trunc(value))))
  return (value, context) => {
    if (!isKnown(value)) addError(context, 'FieldValueNotSupported', value, `supported values: ${supported}`)
  }
}

function itemChecks(schema: JSONSchemaProps, options: ValidatorOptions): Validator | undefined {
  const { maxItems, minItems } = schema
  const items = itemsOf(schema)
  if (!items && maxItems === undefined && minItems === undefined) return undefined
  const item = items && compileLazily(items, options)
  return (value, before, context) => {
    const list = value as readonly unknown[]
    let fitting = 0
    for (let i = 0; item && i < list.length && context.errors.length < errorsMax; i++) {
      context.path.push(i)
      fitting += ratcheted(item, list[i], before?.item(i), context)
      context.path.pop()
    }
    if (minItems !== undefined && list.length < minItems) addError(context, 'FieldValueTooFew', list.length, atLeast(minItems))
    if (maxItems !== undefined && list.length > maxItems) addError(context, 'FieldValueTooMany', list.length, atMost(maxItems))
    return fitting
  }
}

function memberChecks(schema: JSONSchemaProps, options: ValidatorOptions): Validator | undefined {
  const { required = [], maxProperties, minProperties } = schema
  const members = new Map(propertiesOf(schema).map(([name, member]) => [name, compileLazily(member, options)]))
  const additionalSchema = additionalOf(schema)
  const additional = additionalSchema && compileLazily(additionalSchema, options)
  const isClosed = schema.additionalProperties === false
  if (members.size === 0 && !additional && !isClosed && required.length === 0 && maxProperties === undefined && minProperties === undefined)
    return undefined
  return (value, before, context) => {
    const object = value as Record<string, unknown>
    const { path, errors } = context
    const names = Object.keys(object)
    if (minProperties !== undefined && names.length < minProperties)
      addError(context, 'FieldValueTooFew', names.length, atLeast(minProperties))
    if (maxProperties !== undefined && names.length > maxProperties)
      addError(context, 'FieldValueTooMany', names.length, atMost(maxProperties))
    let fitting = 0
    for (const name of names) {
      if (errors.length >= errorsMax) break
      const check = members.get(name) ?? additional
      if (!check && isClosed) addError(context, 'FieldValueInvalid', name, `${pathText(path, name)} in body is a forbidden property`)
      if (!check) continue
      path.push(name)
      fitting += ratcheted(check, object[name], before?.member(name), context)
      path.pop()
    }
    for (const name of required)
      if (!Object.hasOwn(object, name)) errors.push({ path: pathText(path, name), reason: 'FieldValueRequired', detail: '' })
    return fitting
  }
}

interface Outcome {
  readonly errors: readonly FieldError[]
  readonly fitting: number
}

/** The alternative that fits best: the first of those with the most fitting checks. */
function closest(outcomes: readonly Outcome[]): Outcome {
  return outcomes.reduce((best, outcome) => (outcome.fitting > best.fitting ? outcome : best))
}

function compoundChecks(schema: JSONSchemaProps, options: ValidatorOptions): Validator[] {
  const compile = (schemas: readonly JSONSchemaProps[] = []) => schemas.map((each) => compileLazily(each, options))
  const run = (validator: Validator, value: unknown, before: Correlation | undefined, { path }: Context): Outcome => {
    const errors: FieldError[] = []
    return { fitting: validator(value, before, { path, errors }), errors }
  }
  const checks: Validator[] = []
  const add = (schemas: readonly JSONSchemaProps[] | undefined, combine: (outcomes: readonly Outcome[], context: Context) => number) => {
    const validators = compile(schemas)
    if (validators.length > 0)
      checks.push((value, before, context) =>
        combine(
          validators.map((validator) => run(validator, value, before, context)),
          context,
        ),
      )
  }
  const isGood = ({ errors }: Outcome) => errors.length === 0
  /** Reports the failed combinator, followed by the errors of the closest alternative. */
  const fail = (context: Context, rule: string, meant?: Outcome) => {
    addRootError(context, `${JSON.stringify(pathText(context.path))} must ${rule}`)
    append(context.errors, meant?.errors)
    return meant?.fitting ?? 0
  }
  add(schema.anyOf, (outcomes, context) => {
    const good = outcomes.find(isGood)
    return good ? good.fitting : fail(context, 'validate at least one schema (anyOf)', closest(outcomes))
  })
  add(schema.oneOf, (outcomes, context) => {
    const good = outcomes.filter(isGood)
    if (good.length === 1) return (good[0] as Outcome).fitting
    const found = good.length === 0 ? 'Found none valid' : `Found ${good.length} valid alternatives`
    return fail(context, `validate one and only one schema (oneOf). ${found}`, good.length === 0 ? closest(outcomes) : undefined)
  })
  add(schema.allOf, (outcomes, context) => {
    if (!outcomes.every(isGood)) fail(context, `validate all the schemas (allOf)${outcomes.some(isGood) ? '' : '. None validated'}`)
    for (const { errors } of outcomes) append(context.errors, errors)
    return outcomes.reduce((sum, { fitting }) => sum + fitting, 0)
  })
  add(schema.not && [schema.not], ([outcome], context) => (outcome && isGood(outcome) ? fail(context, 'not validate the schema (not)') : 0))
  return checks
}

function compileLazily(schema: JSONSchemaProps, options: ValidatorOptions): Validator {
  let validator: Validator | undefined
  return (value, before, context) => {
    validator ??= compileValidator(schema, options)
    return validator(value, before, context)
  }
}
