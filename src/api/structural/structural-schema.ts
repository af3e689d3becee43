/** Prunes, defaults and validates custom resources by their structural schema (KEP-95). Each schema is compiled to closures once. */
import { lazily } from '../../base/lazily.js'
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
  /** Prunes the value in place and coerces its metadata. Throws DecodeError, and calls `unknown` with each pruned path. */
  decode(value: JsonValue, unknown?: (path: string) => void): UnknownObject
  /** Decodes a stored object, dropping the fields that the current schema cannot read. */
  decodeStored(object: UnknownObject): UnknownObject
  /** Decodes the result of a server-side apply. It keeps disallowed nulls, so that validation rejects them. */
  decodeApplied(value: JsonValue): UnknownObject
  /** Sets defaults in place. Throws a 413 error if they add up to more than `bytesMax` bytes. */
  applyDefaults(object: UnknownObject, bytesMax?: number): void
  /** Errors that `old` already had in unchanged fields are left out. */
  validate(object: UnknownObject, old?: UnknownObject): FieldError[]
  /** Validates a status update. Outside the status, it checks only for duplicate list items. */
  validateStatus(object: UnknownObject, old?: UnknownObject): FieldError[]
  /** The x-kubernetes-validations rules, if any. They run on an object that is otherwise valid. */
  readonly rules: SchemaRules | undefined
}

const objectMeta = () => typeSchema('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta')

/** `source` returns the schema. Each part calls it on first use, because most of an operator's CRDs are never used. */
export function compileStructural(source: () => JSONSchemaProps, patterns: PatternCompiler): StructuralSchema {
  const prune = lazily(() => compilePruner(source(), 'root'))
  const pruneUnknown = lazily(() => compilePruner(source(), 'root', true))
  const applyDefaults = lazily(() => compileDefaults(source()))
  // Caching the schema costs little, because the validator retains most of it anyway.
  const held = lazily(source)
  const validator = lazily(() => compileValidator(held(), { patterns }))
  const embedded = lazily(() => compileEmbedded(source()))
  const repair = lazily(() => compileRepair(source()))
  const status = lazily(() => {
    const schema = held().properties?.status
    return schema && compileValidator(schema, { patterns })
  })
  const duplicates = lazily(() => compileUniqueness(source()))
  const rules = lazily(() => compileRules(source(), true))
  /** Duplicates are allowed if the old object already had some. */
  const duplicatesOf = (object: UnknownObject, old: UnknownObject | undefined) => {
    const find = duplicates()
    const errors = find?.(object) ?? []
    return errors.length > 0 && old && find?.(old).length ? [] : errors
  }
  /** A stored object keeps the malformed owner references of its embedded resources, so that it stays updatable. */
  const embeddedOf = (object: UnknownObject, old: UnknownObject | undefined) => {
    const errors = embedded()?.(object) ?? []
    if (!old || errors.length === 0) return errors
    const isOwnerVersion = ({ path }: FieldError) => path.endsWith('.ownerReferences.apiVersion')
    const stored = new Set((embedded()?.(old) ?? []).filter(isOwnerVersion).map(({ value }) => value))
    return errors.filter((error) => !(stored.has(error.value) && isOwnerVersion(error)))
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
      const errors = validateWith(validator(), object, old && new Correlation(held(), object, old))
      return [...errors, ...embeddedOf(object, old), ...duplicatesOf(object, old)]
    },
    validateStatus(object, old) {
      const check = status()
      const before = old && new Correlation(held(), object, old).member('status')
      // As upstream, a null that an apply left counts as unchanged if there was no status.
      const hasStatus = 'status' in object && (object.status !== null || old?.status !== undefined)
      const errors = check && hasStatus ? validateWith(check, object.status, before) : []
      return [...errors.map((error) => ({ ...error, path: belowStatus(error.path) })), ...duplicatesOf(object, old)]
    },
    get rules() {
      return rules()
    },
  }
}

/** Makes an error's path relative to the object. Its message stays relative to the status. */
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
