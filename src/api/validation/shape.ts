/**
 * Validates an object of a built-in kind against its schema: required fields must be set, and enum fields must have a supported value.
 * Decoding has already checked the types. Every error is reported, with the field path that Kubernetes uses. The status is not validated
 * here, and metadata has its own rules.
 *
 * As in Go, a struct field that is not a pointer always exists, so a missing one is validated as an empty one. For example, a Deployment
 * without a template gets the error that its containers are required.
 */
import type { FieldError } from '../status.js'
import type { Field, Schema, StructSchema } from '../schema/schema.js'

/** On update, top-level fields that are identical (===) to those of `old` are skipped. */
export type ShapeValidator = (object: object, old?: object) => FieldError[]

type Check = (value: unknown, path: string, errors: FieldError[]) => void

/** The published schema marks these as required only because they lack omitempty. Upstream accepts them empty. */
const mayBeEmpty = new Set(['LimitRangeSpec.limits', 'CSINodeSpec.drivers'])

const checks = new Map<StructSchema, Check>()

/** Compiles the validator for a kind. */
export function shapeValidatorOf(schema: StructSchema): ShapeValidator {
  const validated = schema.fields.filter(({ name }) => name !== 'status' && name !== 'metadata')
  const members = validated.flatMap((field) => checkOfField(schema, field) ?? [])
  return (object, old) => {
    const errors: FieldError[] = []
    for (const { name, check } of members) {
      const value = (object as Record<string, unknown>)[name]
      if (!old || value !== (old as Record<string, unknown>)[name]) check(value, name, errors)
    }
    return errors
  }
}

interface Member {
  readonly name: string
  readonly check: Check
}

function checkOfStruct(schema: StructSchema): Check | undefined {
  let compiled: readonly Member[] | undefined
  let check = checks.get(schema)
  if (!check) {
    // Types may refer to themselves, so the members are compiled when a value is first seen.
    check = (value, path, errors) => {
      compiled ??= schema.fields.flatMap((field) => checkOfField(schema, field) ?? [])
      const object = (value ?? {}) as Record<string, unknown>
      for (const { name, check: member } of compiled) member(object[name], `${path}.${name}`, errors)
    }
    checks.set(schema, check)
  }
  return check
}

function checkOfField(owner: StructSchema, field: Field): Member | undefined {
  const { name, schema, pointer } = field
  const parts: Check[] = []
  if (isRequired(owner, field)) parts.push(required(schema, pointer))
  if (field.enum && field.enum.length > 0) parts.push(oneOf(new Set(field.enum)))
  const inner = checkOfSchema(schema, pointer)
  if (inner) parts.push(inner)
  const [only, ...more] = parts
  if (!only) return undefined
  if (more.length === 0) return { name, check: only }
  return {
    name,
    check: (value, path, errors) => {
      for (const part of parts) part(value, path, errors)
    },
  }
}

function checkOfSchema(schema: Schema, pointer: boolean): Check | undefined {
  if (schema.kind === 'struct') {
    // Template metadata and JSON schemas have their own validation.
    if (/\.(ObjectMeta|JSONSchemaProps)$/.test(schema.id)) return undefined
    const check = checkOfStruct(schema)
    return pointer && check ? (value, path, errors) => isPresent(value) && check(value, path, errors) : check
  }
  if (schema.kind === 'scalar') return undefined
  const element = checkOfSchema(schema.element, true)
  if (!element) return undefined
  if (schema.kind === 'list')
    return (value, path, errors) => {
      if (Array.isArray(value)) for (let i = 0; i < value.length; i++) element(value[i], `${path}[${i}]`, errors)
    }
  return (value, path, errors) => {
    if (isPresent(value)) for (const [key, item] of Object.entries(value as object)) element(item, `${path}[${key}]`, errors)
  }
}

/** Zero is a valid number or boolean, and an absent struct is validated through its fields. */
function isRequired(owner: StructSchema, { name, required: asked, schema, pointer }: Field): boolean {
  if (!asked || mayBeEmpty.has(`${owner.id.slice(owner.id.lastIndexOf('.') + 1)}.${name}`)) return false
  return pointer || schema.kind === 'list' || schema.kind === 'map' || (schema.kind === 'scalar' && schema.scalar === 'string')
}

function required(schema: Schema, pointer: boolean): Check {
  const isEmpty =
    schema.kind === 'list' || schema.kind === 'map'
      ? (value: unknown) => !isPresent(value) || Object.keys(value as object).length === 0
      : (value: unknown) => !isPresent(value) || (!pointer && value === '')
  return (value, path, errors) => {
    if (isEmpty(value)) errors.push({ path, reason: 'FieldValueRequired', detail: '' })
  }
}

/** An empty string counts as absent, which the required check handles. */
function oneOf(words: ReadonlySet<string>): Check {
  const detail = `supported values: ${[...words].map((word) => `"${word}"`).join(', ')}`
  const checkEnum = (value: unknown, path: string, errors: FieldError[]) => {
    if (typeof value === 'string' && value !== '' && !words.has(value))
      errors.push({ path, reason: 'FieldValueNotSupported', value, detail })
  }
  return (value, path, errors) => {
    if (Array.isArray(value)) for (let i = 0; i < value.length; i++) checkEnum(value[i], `${path}[${i}]`, errors)
    else checkEnum(value, path, errors)
  }
}

/** Go serializes a nil list without omitempty as null. */
function isPresent(value: unknown): boolean {
  return value !== undefined && value !== null
}
