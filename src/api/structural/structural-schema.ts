/**
 * The schema of a custom resource (structural schemas, KEP-95) as what is done with it: dropping what it does not know,
 * filling in defaults, judging values. Compiled once to closures; a value is walked, never the schema.
 */
import { errorsMax } from '../error-limits.js'
import { decode, DecodeError } from '../codec/decode.js'
import type { JsonObject, JsonValue, UnknownObject } from '../object.js'
import { typeSchema } from '../schema/schema.js'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { Correlation } from './correlation.js'
import { compileDefaults } from './defaults.js'
import { compileEmbedded, compileRepair } from './embedded-resources.js'
import { compileUniqueness } from './list-items.js'
import { compilePruner, type Pruner } from './prune.js'
import { compileRules, type SchemaRules } from './rules/rules.js'
import { type PatternCompiler, wholeObject } from './scalar-checks.js'
import { compileValidator, validateWith } from './validate.js'

export interface StructuralSchema {
  /** The value, pruned in place, its metadata coerced. Throws DecodeError; calls `unknown` with the path of what was dropped. */
  decode(value: JsonValue, unknown?: (path: string) => void): UnknownObject
  /** An object of the store, whatever the schema was when it was written: what cannot be read now is left out. */
  decodeStored(object: UnknownObject): UnknownObject
  /** The same of what an apply has made: a null that the schema does not allow is no member that is left out, but a fault. */
  decodeApplied(value: JsonValue): UnknownObject
  /** Fills in what is missing, in place. */
  /** Throws a 413 error if the defaults add up to more than `bytesMax` bytes. */
  applyDefaults(object: UnknownObject, bytesMax?: number): void
  /** Errors that `old` already had in unchanged fields are left out. */
  validate(object: UnknownObject, old?: UnknownObject): FieldError[]
  /** The same of a write of the status alone: nothing else is looked at but lists with doubles. */
  validateStatus(object: UnknownObject, old?: UnknownObject): FieldError[]
  /** Its x-kubernetes-validations, evaluated on an object that is otherwise right; undefined: it has none. */
  readonly rules: SchemaRules | undefined
}

const objectMeta = () => typeSchema('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta')

/** What is large is compiled when it is first needed: most definitions of an operator are never used. */
function whenUsed<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined
  return () => (made ??= { value: make() }).value
}

/** `source`: gives the schema; it is asked when something is compiled. */
export function compileStructural(source: () => JSONSchemaProps, patterns: PatternCompiler): StructuralSchema {
  const prune = whenUsed(() => compilePruner(source(), 'root'))
  const pruneUnknown = whenUsed(() => compilePruner(source(), 'root', true))
  const applyDefaults = whenUsed(() => compileDefaults(source()))
  // Held as long as the validator, which has most of it anyway.
  const held = whenUsed(source)
  const validator = whenUsed(() => compileValidator(held(), patterns))
  const embedded = whenUsed(() => compileEmbedded(source()))
  const repair = whenUsed(() => compileRepair(source()))
  const status = whenUsed(() => {
    const schema = held().properties?.status
    return schema && compileValidator(schema, patterns)
  })
  const doubles = whenUsed(() => compileUniqueness(source()))
  const rules = whenUsed(() => compileRules(source(), true))
  /** Lists that had doubles before may keep them. */
  const doublesOf = (object: UnknownObject, old: UnknownObject | undefined) => {
    const find = doubles()
    return !find || (old && find(old).length > 0) ? [] : find(object)
  }
  /** A stored object keeps the malformed owner references of its embedded resources, so that it stays updatable. */
  const embeddedOf = (object: UnknownObject, old: UnknownObject | undefined) => {
    const faults = embedded()?.(object) ?? []
    if (!old || faults.length === 0) return faults
    const isOwnerVersion = ({ path }: FieldError) => path.endsWith('.ownerReferences.apiVersion')
    const stored = new Set((embedded()?.(old) ?? []).filter(isOwnerVersion).map(({ value }) => value))
    return faults.filter((fault) => !(stored.has(fault.value) && isOwnerVersion(fault)))
  }
  return {
    decode: (value, unknown) => decodeWith(prune(), value, unknown),
    decodeStored(object) {
      repair()?.(object)
      return decodeWith(prune(), object as unknown as JsonValue)
    },
    decodeApplied: (value) => decodeWith(pruneUnknown(), value),
    applyDefaults: (object, bytesMax) => applyDefaults()(object as unknown as JsonValue, bytesMax),
    validate(object, old) {
      const faults = validateWith(validator(), object, old && new Correlation(held(), object, old))
      return [...faults, ...embeddedOf(object, old), ...doublesOf(object, old)]
    },
    validateStatus(object, old) {
      const check = status()
      const before = old && new Correlation(held(), object, old).member('status')
      const faults = check && 'status' in object ? validateWith(check, object.status, before) : []
      return [...faults.map((fault) => ({ ...fault, path: belowStatus(fault.path) })), ...doublesOf(object, old)]
    },
    get rules() {
      return rules()
    },
  }
}

/** Paths are told from the object; what a fault says of itself is told from the status. */
const belowStatus = (path: string) => (path === wholeObject ? 'status' : `status.${path}`)

function decodeWith(prune: Pruner, value: JsonValue, unknown?: (path: string) => void): UnknownObject {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new DecodeError('', 'it is not a JSON object')
  const { metadata, ...rest } = value
  const coerced = decode(objectMeta(), metadata ?? {}, unknown && ((path) => unknown(`metadata.${path}`)))
  const object: JsonObject = { ...rest, metadata: coerced as JsonObject }
  const dropped: string[] = []
  prune(object, [], unknown && ((path) => dropped.length < errorsMax && dropped.push(path)))
  if (unknown) for (const path of dropped.sort()) unknown(path)
  return object as unknown as UnknownObject
}
