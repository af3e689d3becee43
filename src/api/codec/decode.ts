/**
 * Decodes JSON as a round trip through the Go type would. It rejects fields of the wrong type, drops and optionally reports unknown fields,
 * omits or fills in empty fields as encoding/json does, and canonicalizes times and quantities. Each schema is compiled to closures once.
 */
import type { JsonValue } from '../object.js'
import { canonicalQuantity } from '../quantity.js'
import { isCanonicalBase64 } from './base64.js'
import { noteEmptied } from './emptied.js'
import { invalidBase64Offset, conversionErrorMessage, type GoForm, goPlace, goType, timeError } from './go-errors.js'
import { jsonTypeOf } from './json-syntax-error.js'
import { type Field, type Scalar, type Schema, type StructSchema, typeSchema } from '../schema/schema.js'

/** A field has the wrong type. `path` looks like "spec.containers[0].image". */
export class DecodeError extends Error {
  override readonly name = 'DecodeError'
  constructor(
    readonly path: string,
    message: string,
    /** The message to use if the value was converted rather than parsed from JSON. */
    readonly whenConverted = message,
  ) {
    super(message)
  }
}

/** The state of one decode call. `path` is maintained only if `tracking` is set. */
interface Context {
  unknown?: (path: string) => void
  readonly path: string[]
  readonly tracking: boolean
  /** The type being decoded, for error messages. */
  readonly root?: StructSchema
  /** How many more list items with required fields the object may have. */
  readonly budget?: { items: number }
}

type Decode = (value: unknown, context: Context) => unknown

/** The maximum number of unknown fields to report, as upstream. */
export const unknownMax = 100

/**
 * List items with required fields (containers, variables, ports ...) in one object. A valid one takes at least ten bytes, so no valid
 * request has more. Defaulting and validating the million empty ones that fit in a request would take seconds.
 */
const itemsMax = 320_000

/** Returns a decoded copy. Throws DecodeError at the first field of the wrong type. Calls `unknown` with each unknown field's path. */
export function decode(schema: StructSchema, value: JsonValue, unknown?: (path: string) => void): Record<string, unknown> {
  const run = structDecoder(schema)
  // Nearly every value is valid, so paths are tracked only in a second pass, if there is something to report.
  let hasUnknown = false
  const context: Context = { path: [], tracking: false, unknown: unknown && notice, budget: { items: itemsMax } }
  function notice() {
    hasUnknown = true
    delete context.unknown
  }
  try {
    const decoded = run(value, context)
    if (!hasUnknown) return decoded as Record<string, unknown>
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
  }
  return run(
    value,
    unknown ? trackingContext(schema, unknown) : { path: [], tracking: true, root: schema, budget: { items: itemsMax } },
  ) as Record<string, unknown>
}

function trackingContext(root: StructSchema, unknown: (path: string) => void): Context {
  let left = unknownMax
  const context: Context = {
    path: [],
    tracking: true,
    root,
    budget: { items: itemsMax },
    unknown(path) {
      unknown(path)
      if (--left === 0) delete context.unknown
    },
  }
  return context
}

const untracked: Context = { path: [], tracking: false }
const compiled = new WeakMap<StructSchema, Decode>()

interface Compiled {
  readonly decode: Decode
  /** Whether the decoded value is left out of the result. */
  readonly drop: (value: unknown) => boolean
  readonly isContainer: boolean
  readonly isText: boolean
}

function structDecoder(schema: StructSchema): Decode {
  let run = compiled.get(schema)
  if (run) return run
  let fields: Map<string, Compiled> | undefined
  let always: Readonly<Record<string, () => unknown>> = {}
  run = (value, context) => {
    if (value === null || typeof value !== 'object' || Array.isArray(value)) throw wrongType(context, value, goType(schema), 'struct')
    if (!fields) {
      fields = new Map(schema.fields.map((field) => [field.name, compileField(field, schema)]))
      always = Object.fromEntries(schema.fields.flatMap(alwaysPresent))
    }
    const source = value as Record<string, unknown>
    const result: Record<string, unknown> = {}
    for (const name in source) {
      const field = fields.get(name)
      if (!field) {
        context.unknown?.(pathOf(context, name))
        continue
      }
      // Unlike parsed JSON, an in-process object can have undefined fields.
      const member = source[name] ?? undefined
      // Fast path: most fields are strings, which need no conversion.
      if (field.isText && typeof member === 'string' && member !== '') {
        result[name] = member
        continue
      }
      if (context.tracking) context.path.push(name)
      const decoded = member === undefined ? undefined : field.decode(member, context)
      if (context.tracking) context.path.pop()
      if (decoded === undefined) continue
      if (!field.drop(decoded)) result[name] = decoded
      else if (field.isContainer) noteEmptied(result, name)
    }
    for (const name in always) if (!(name in result)) result[name] = always[name]?.()
    return result
  }
  compiled.set(schema, run)
  return run
}

/** Lists for which defaulting or validation distinguishes empty, which is an error, from unset. */
const emptyDiffersFromUnset: ReadonlySet<string> = new Set([
  'HPAScalingRules.policies',
  'JSONSchemaProps.dependencies',
  ...['ports', 'resizePolicy', 'restartPolicyRules'].map((name) => `EphemeralContainer.${name}`),
])

function compileField(field: Field, of: StructSchema): Compiled {
  const drops = field.omitEmpty && !field.pointer && !emptyDiffersFromUnset.has(`${goType(of).split('.').at(-1)}.${field.name}`)
  const isContainer = field.schema.kind === 'list' || field.schema.kind === 'map'
  const isText = field.schema.kind === 'scalar' && field.schema.scalar === 'string'
  return { decode: decoderOf(field.schema), drop: drops ? emptyTest(field) : never, isContainer, isText }
}

const never = () => false

/** Implements omitempty, which omits false, 0, "" and empty lists and maps. A struct is omitted only with omitzero. */
function emptyTest(field: Field): (value: unknown) => boolean {
  const { schema } = field
  if (schema.kind === 'struct') return field.omitZero ? (value) => Object.keys(value as object).length === 0 : never
  if (schema.kind === 'list') return (value) => (value as unknown[]).length === 0
  if (schema.kind === 'map') return (value) => Object.keys(value as object).length === 0
  if (schema.scalar === 'items') return (value) => (value as unknown[]).length === 0
  // These are structs in Go.
  if (schema.scalar === 'intOrString' || schema.scalar === 'quantity' || schema.scalar === 'raw' || schema.scalar === 'json') return never
  return (value) => value === '' || value === 0 || value === false
}

const structScalars = new Set<Scalar>(['time', 'microTime', 'quantity', 'intOrString'])

/** Returns the zero value of a field that Go serializes even if the input lacks it. */
function alwaysPresent(field: Field): (readonly [string, () => unknown])[] {
  const { schema, name } = field
  if (name === '') return []
  if (schema.kind === 'struct' && !field.pointer && !field.omitZero) {
    const make = structDecoder(schema)
    return [[name, () => make({}, untracked)]]
  }
  // A time, quantity or int-or-string is a struct in Go: omitempty does not leave it out.
  const isGoStruct = schema.kind === 'scalar' && structScalars.has(schema.scalar) && !field.pointer
  if (isGoStruct ? field.omitZero : field.omitEmpty || field.omitZero) return []
  if (field.pointer || schema.kind === 'list' || schema.kind === 'map') return [[name, () => null]]
  if (schema.kind === 'struct') return []
  return [[name, zeroOf(schema.scalar)]]
}

function zeroOf(scalar: Scalar): () => unknown {
  switch (scalar) {
    case 'int32':
    case 'int64':
    case 'float64':
    case 'intOrString':
      return () => 0
    case 'bool':
      return () => false
    case 'string':
      return () => ''
    case 'quantity':
      return () => '0'
    default:
      return () => null
  }
}

/** A null bytes value in a map is read back from storage as empty. */
const elementZero = (schema: Schema) =>
  schema.kind !== 'scalar' ? undefined : schema.scalar === 'bytes' ? () => '' : zeroOf(schema.scalar)

function decoderOf(schema: Schema): Decode {
  switch (schema.kind) {
    case 'struct':
      return structDecoder(schema)
    case 'list':
      return listDecoder(schema.element)
    case 'map':
      return mapDecoder(schema.element)
    case 'scalar':
      return scalarDecoders[schema.scalar]
  }
}

function listDecoder(elementSchema: Schema): Decode {
  let element: Decode | undefined
  let isCounted: boolean | undefined
  const zero = elementZero(elementSchema)
  return (value, context) => {
    if (!Array.isArray(value)) throw wrongType(context, value, `[]${goType(elementSchema)}`, 'slice')
    element ??= decoderOf(elementSchema)
    isCounted ??= elementSchema.kind === 'struct' && elementSchema.fields.some(({ required }) => required)
    if (isCounted && context.budget && (context.budget.items -= value.length) < 0)
      throw new DecodeError(pathOf(context), `${pathOf(context)}: the object has more than ${itemsMax} list items`)
    const result = new Array<unknown>(value.length)
    for (let i = 0; i < value.length; i++) {
      if (context.tracking) context.path.push(`[${i}]`)
      const item: unknown = value[i]
      // Go reads a null element as the element's zero value.
      result[i] = item === null ? (zero ? zero() : element({}, context)) : element(item, context)
      if (context.tracking) context.path.pop()
    }
    return result
  }
}

function mapDecoder(elementSchema: Schema): Decode {
  let element: Decode | undefined
  const zero = elementZero(elementSchema)
  const isStruct = elementSchema.kind === 'struct'
  return (value, context) => {
    if (value === null || typeof value !== 'object' || Array.isArray(value))
      throw wrongType(context, value, goType({ kind: 'map', element: elementSchema }), 'map')
    element ??= decoderOf(elementSchema)
    const result: Record<string, unknown> = {}
    for (const key in value) {
      if (context.tracking) context.path.push(key)
      const item = (value as Record<string, unknown>)[key]
      setMember(result, key, item === null ? (zero ? zero() : isStruct ? element({}, context) : null) : element(item, context))
      if (context.tracking) context.path.pop()
    }
    return result
  }
}

/** Sets an own property, even if the key is "__proto__". */
function setMember(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__') Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
  else object[key] = value
}

const canonicalTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/
const rfc3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/

const isInt32 = (value: unknown) => Number.isInteger(value) && (value as number) >= -(2 ** 31) && (value as number) < 2 ** 31
/** Large int64 values arrive as bigints (exact-json.ts), so an unsafe number does not fit in 64 bits. */
const isInt64 = (value: unknown) => Number.isSafeInteger(value) || typeof value === 'bigint'

const scalarDecoders: Readonly<Record<Scalar, Decode>> = {
  string: (value, context) => (typeof value === 'string' ? value : fail(context, value, 'string')),
  bool: (value, context) => (typeof value === 'boolean' ? value : fail(context, value, 'bool')),
  int32: (value, context) => (isInt32(value) ? value : fail(context, value, 'int32')),
  int64: (value, context) => (isInt64(value) ? value : fail(context, value, 'int64')),
  float64: (value, context) => (typeof value === 'number' || typeof value === 'bigint' ? Number(value) : fail(context, value, 'float64')),
  bytes: (value, context) => {
    if (typeof value !== 'string') throw wrongType(context, value, '[]uint8', 'slice')
    if (isCanonicalBase64(value)) return value
    const invalidAt = invalidBase64Offset(value)
    if (invalidAt !== undefined) throw new DecodeError(pathOf(context), `illegal base64 data at input byte ${invalidAt}`)
    return value
  },
  time: (value, context) => {
    if (typeof value !== 'string') throw wrongType(context, value, 'string')
    if (canonicalTime.test(value)) return value
    return `${new Date(timeMs(value, context)).toISOString().slice(0, 19)}Z`
  },
  microTime: (value, context) => {
    if (typeof value !== 'string') throw wrongType(context, value, 'string')
    const ms = timeMs(value, context)
    const fraction = /\.(\d{6})(?!\d)/.exec(value)?.[1]
    if (!fraction) {
      const rest = /\.\d{6}(\d.*)$/.exec(value)?.[1]
      const why = rest ? `${JSON.stringify(rest)} as "Z07:00"` : `${JSON.stringify(value.slice(19))} as ".000000"`
      throw new DecodeError(
        pathOf(context),
        `parsing time ${JSON.stringify(value)} as "2006-01-02T15:04:05.000000Z07:00": cannot parse ${why}`,
      )
    }
    return `${new Date(ms).toISOString().slice(0, 19)}.${fraction}Z`
  },
  quantity: (value, context) => {
    try {
      return canonicalQuantity(typeof value === 'object' ? '' : String(value))
    } catch (error) {
      throw new DecodeError(context.path.join('.'), (error as Error).message)
    }
  },
  intOrString: (value, context) => (typeof value === 'string' || isInt32(value) ? value : fail(context, value, 'int32')),
  // The kind's validation checks whether the value is an object.
  raw: (value) => value,
  fields: (value, context) => (typeof value === 'object' ? value : fail(context, value, 'object')),
  json: (value) => value,
  schemaOrArray: (value, context) => schemaOr(value, context, (item) => schemaOr(item, context)),
  schemaOrBool: (value, context) => (typeof value === 'boolean' ? value : schemaOr(value, context)),
  schemaOrStrings: (value, context) => schemaOr(value, context, (item) => scalarDecoders.string(item, context)),
  any: (value) => value,
  items: listDecoder({ kind: 'scalar', scalar: 'string' }),
}

/**
 * Decodes a schema or, if `item` is given, a list. In that case a scalar decodes to null. Go unmarshals these types separately, so their
 * unknown fields are not reported.
 */
function schemaOr(value: unknown, context: Context, item?: (item: unknown) => unknown): unknown {
  if (item && Array.isArray(value)) return value.map(item)
  if (item && typeof value !== 'object') return null
  const { unknown: _, ...rest } = context
  return structDecoder(typeSchema('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps'))(value, rest)
}

/** Parses an RFC 3339 time into milliseconds. Returns NaN if it is invalid. */
export const timeOf = (text: string): number => (rfc3339.test(text) ? Date.parse(text) : Number.NaN)

function timeMs(text: string, context: Context): number {
  const ms = timeOf(text)
  if (Number.isNaN(ms)) throw new DecodeError(pathOf(context), timeError(text))
  return ms
}

function fail(context: Context, value: unknown, wanted: string): never {
  throw wrongType(context, value, wanted)
}

const int = /^int\d\d$/

function wrongType(context: Context, value: unknown, wanted: string, form: GoForm = 'scalar'): DecodeError {
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  // Go quotes a number that does not fit the integer type.
  const got = isNumber && int.test(wanted) ? `number ${value}` : jsonTypeOf(value)
  const place = goPlace(context.root, context.path)
  const message = `json: cannot unmarshal ${got} into Go ${place} of type ${wanted}`
  return new DecodeError(pathOf(context), message, conversionErrorMessage(value, wanted, form))
}

function pathOf({ path }: Context, last?: string): string {
  let text = ''
  for (const step of last === undefined ? path : [...path, last]) text += step.startsWith('[') || text === '' ? step : `.${step}`
  return text
}
