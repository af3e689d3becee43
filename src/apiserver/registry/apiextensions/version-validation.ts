/** Validates the schema, subresources, printer columns and selectable fields of a CRD version. */
import { findField } from '../../../api/structural/rules/field-path.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { step, type Steps } from '../../../base/steps.js'
import { validateDefaults } from './default-validation.js'
import { validateCelRules } from './rule-validation.js'
import { unsupportedKeyword, validateSchema } from './schema-validation.js'
import { validateStatusRoot } from './status-root-validation.js'
import { validateCompleteness, validateStructural } from './structural-validation.js'
import type { VersionParts } from '../../../api/structural/version-parts.js'

type Schema = JSONSchemaProps

export interface Place {
  /** The version's field path, or "spec" for the fields that all versions share. */
  readonly path: string
  readonly schemaName: 'schema' | 'validation'
  /** Whether the status subresource is enabled, which restricts the root schema. */
  readonly hasStatus: boolean
  /** The versions of the stored CRD. */
  readonly old: readonly VersionParts[]
}

export function* validateVersionParts(errors: FieldErrors, parts: VersionParts, place: Place): Steps<void> {
  const { path, schemaName } = place
  const { schema, subresources, additionalPrinterColumns = [], selectableFields } = parts
  const openApi = schema?.openAPIV3Schema
  if (openApi) {
    const at = `${path}.${schemaName}.openAPIV3Schema`
    const found = yield* validateWholeSchema(openApi, at, place)
    errors.addAll(found.length > 0 ? yield* withoutExistingErrors(found, at, place) : found)
  }
  validateScale(errors, `${path}.subresources`, subresources?.scale)
  for (const [i, column] of additionalPrinterColumns.entries()) validateColumn(errors, `${path}.additionalPrinterColumns[${i}]`, column)
  if (!selectableFields?.length) return
  // For the fields that all versions share, Kubernetes is satisfied with a `schema` that has no content.
  const selected = openApi ?? (schema && schemaName === 'validation' ? {} : undefined)
  if (selected) validateSelectable(errors, `${path}.selectableFields`, selectableFields, selected)
  else errors.invalid(`${path}.selectableFields`, '', 'may only be set when the version has a schema')
}

/** Each step walks the schema once. */
function* validateWholeSchema(schema: Schema, path: string, { hasStatus, old }: Place): Steps<readonly FieldError[]> {
  // Earlier releases stored incomplete schemas. Skipping the rule for them, instead of its errors, keeps their defaults and CEL checked.
  const wasIncomplete = old.some(({ schema: each }) => each?.openAPIV3Schema && validateCompleteness(each.openAPIV3Schema, path).length > 0)
  const foreign = yield* step(unsupportedKeyword(schema))
  const shape =
    foreign === undefined
      ? [...(yield* step(validateStructural(schema, path))), ...(wasIncomplete ? [] : validateCompleteness(schema, path))]
      : []
  const structural = foreign === undefined && shape.length === 0 ? yield* step(validateDefaults(schema, path)) : shape
  const invalidPaths = new Set<string>()
  const general = yield* step(validateSchema(schema, path, invalidPaths))
  // CEL rules are compiled only where the whole subtree is valid.
  const isReadable = (part: string) => foreign === undefined && structural.length === 0 && !invalidPaths.has(part)
  const found = [
    ...(hasStatus ? validateStatusRoot(schema, path) : []),
    ...structural,
    ...general,
    ...(yield* step(validateCelRules(schema, path, isReadable))),
  ]
  if (found.length > 0 || foreign === undefined) return found
  return [{ path, reason: 'FieldValueInvalid', value: '', detail: `OpenAPIV3Schema '${foreign}' is not supported` }]
}

/** Drops the errors that the stored CRD already has, so that newer validation does not block unrelated updates. */
function* withoutExistingErrors(found: readonly FieldError[], at: string, place: Place): Steps<readonly FieldError[]> {
  const known = new Set<string>()
  const form = ({ reason, detail }: FieldError) => `${reason} ${detail}`
  const before = { ...place, hasStatus: place.old.some(({ subresources }) => subresources?.status) }
  for (const { schema } of place.old)
    if (schema?.openAPIV3Schema) for (const error of yield* validateWholeSchema(schema.openAPIV3Schema, at, before)) known.add(form(error))
  return found.filter((error) => !known.has(form(error)))
}

const columnTypes = ['boolean', 'date', 'integer', 'number', 'string']
const columnFormats = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password']

type PrinterColumn = NonNullable<VersionParts['additionalPrinterColumns']>[number]

function validateColumn(errors: FieldErrors, path: string, { name, type, format, jsonPath }: PrinterColumn): void {
  if (!name) errors.required(`${path}.name`)
  const known = `must be one of ${columnTypes.join(',')}`
  if (!type) errors.required(`${path}.type`, known)
  else if (!columnTypes.includes(type)) errors.invalid(`${path}.type`, type, known)
  if (format && !columnFormats.includes(format)) errors.invalid(`${path}.format`, format, `must be one of ${columnFormats.join(',')}`)
  if (!jsonPath) errors.required(`${path}.JSONPath`)
  else validateSimplePath(errors, `${path}.JSONPath`, jsonPath)
}

function validateSimplePath(errors: FieldErrors, path: string, value: string): boolean {
  if (value.startsWith('.')) return false
  errors.invalid(path, value, 'must be a simple json path starting with .')
  return true
}

function validateScale(errors: FieldErrors, path: string, scale: NonNullable<VersionParts['subresources']>['scale']): void {
  if (!scale) return
  const check = (name: keyof typeof scale, prefixes: readonly string[], detail: string) => {
    const at = `${path}.scale.${name}`
    const value = scale[name]
    if (!value) {
      if (name !== 'labelSelectorPath') errors.required(at)
    } else if (!validateSimplePath(errors, at, value) && !prefixes.some((prefix) => value.startsWith(prefix)))
      errors.invalid(at, value, detail)
  }
  check('specReplicasPath', ['.spec.'], 'should be a json path under .spec')
  check('statusReplicasPath', ['.status.'], 'should be a json path under .status')
  check('labelSelectorPath', ['.spec.', '.status.'], 'should be a json path under either .spec or .status')
}

const selectableMax = 8
const selectableTypes = new Set(['string', 'boolean', 'integer'])

/** Validates selectableFields (KEP-4358). */
function validateSelectable(
  errors: FieldErrors,
  path: string,
  fields: NonNullable<VersionParts['selectableFields']>,
  schema: Schema,
): void {
  const seen = new Set<string>()
  for (const [i, { jsonPath }] of fields.entries()) {
    const at = `${path}[${i}].jsonPath`
    if (!jsonPath) {
      errors.required(at)
      continue
    }
    const field = findField(jsonPath, schema, { brackets: false })
    if (typeof field === 'string') {
      errors.invalid(at, jsonPath, `is an invalid path: ${field}`)
      continue
    }
    if (field.root === 'metadata') errors.invalid(at, jsonPath, 'must not point to fields in metadata')
    if (!selectableTypes.has(field.schema.type ?? '')) {
      const detail = 'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.'
      errors.invalid(at, jsonPath, detail)
    }
    if (seen.has(field.path)) errors.duplicate(at, jsonPath)
    seen.add(field.path)
  }
  if (seen.size > selectableMax) errors.tooMany(path, seen.size, selectableMax)
}
