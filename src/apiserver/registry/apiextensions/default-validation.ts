/**
 * Validates a schema's defaults as if a client had sent them (KEP-95, "Defaulting"). They must be pruned and must satisfy the schema and
 * its rules.
 */
import { cloneJson } from '../../../api/clone-json.js'
import { patternOf } from '../../../api/cel/patterns.js'
import type { JsonValue } from '../../../api/object.js'
import { sameJson } from '../../../api/same-json.js'
import { compileEmbedded, compileMalformed } from '../../../api/structural/embedded-resources.js'
import { itemsOf, propertiesOf } from '../../../api/structural/members.js'
import { compilePruner } from '../../../api/structural/prune.js'
import { compileRules } from '../../../api/structural/rules/rules.js'
import { compileWalk } from '../../../api/structural/schema-walk.js'
import type { PatternCompiler } from '../../../api/structural/scalar-checks.js'
import { compileValidator, validateWith } from '../../../api/structural/validate.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'

type Schema = JSONSchemaProps

const patterns: PatternCompiler = (source) => {
  const pattern = patternOf(source)
  return typeof pattern === 'string' ? () => true : (text) => pattern.test(text)
}

/** The embedded resource whose apiVersion, kind or metadata contains the current schema. A default there must yield a valid resource. */
interface Resource {
  readonly schema: Schema
  /** Builds a minimal resource with `value` at the position of the current schema. */
  around(value: unknown): Record<string, unknown>
}

const typeMembers = new Set(['apiVersion', 'kind', 'metadata'])

/** Validates the defaults in a schema. It does not descend into additionalProperties. */
export function validateDefaults(schema: Schema, path: string): FieldError[] {
  // Treat the root like an embedded resource.
  return validateDefaultsRecursively({ ...schema, 'x-kubernetes-embedded-resource': true }, path, { isRoot: true })
}

function validateDefaultsRecursively(
  schema: Schema,
  path: string,
  { isRoot = false, within }: { isRoot?: boolean; within?: Resource },
): FieldError[] {
  const own = schema.default
  const items = itemsOf(schema)
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true
  const inside = (name: string): { within?: Resource } => {
    if (isEmbedded) return typeMembers.has(name) ? { within: { schema, around: (value) => ({ ...anyType, [name]: value }) } } : {}
    return within ? { within: { ...within, around: (value) => within.around({ [name]: value }) } } : {}
  }
  const inItems = within && !isEmbedded ? { within: { ...within, around: (value: unknown) => within.around([value]) } } : {}
  return [
    ...(own === undefined || own === null ? [] : validateValue(schema, own, `${path}.default`, isRoot, isEmbedded ? undefined : within)),
    ...(items ? validateDefaultsRecursively(items, `${path}.items`, inItems) : []),
    ...propertiesOf(schema).flatMap(([name, member]) => validateDefaultsRecursively(member, `${path}.properties[${name}]`, inside(name))),
  ]
}

/** Placeholder values for the type fields that are not being checked. */
const anyType = { apiVersion: 'validation/v1', kind: 'Validation' }

function validateValue(schema: Schema, value: unknown, path: string, isRoot: boolean, within: Resource | undefined): FieldError[] {
  const invalid = (detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
  if (within) {
    const [first] = validateEmbedded(within.schema, within.around(value))
    if (first) return [invalid(`must result in valid metadata: ${first.path}: ${first.detail ?? ''}`)]
    return validateAgainstSchema(schema, value, path, isRoot)
  }
  const unpruned = isPruned(schema, value) ? [] : [invalid('must not have unknown fields')]
  const embedded = validateEmbedded(schema, value).map((error) => ({ ...error, path: childPath(path, error.path) }))
  return [...unpruned, ...(embedded.length > 0 ? embedded : validateAgainstSchema(schema, value, path, isRoot))]
}

/** Validates a default against its schema and CEL rules. */
function validateAgainstSchema(schema: Schema, value: unknown, path: string, isRoot: boolean): FieldError[] {
  // Ignore x-kubernetes-int-or-string here, so that only the plain OpenAPI constraints apply.
  const { default: _, 'x-kubernetes-int-or-string': __, ...rest } = schema
  // Kubernetes removes unsupported formats from the schema of a custom resource, but not from that of a default.
  const validator = compileValidator(rest, { patterns, keepsFormats: true })
  const shape = validateWith(validator, value).map((error) => ({ ...error, path: below(path, error.path) }))
  return shape.length > 0 ? shape : brokenRules(schema, value, path, isRoot)
}

/** Returns true if pruning leaves the value unchanged. Embedded metadata is ignored, because its unknown fields are dropped silently. */
function isPruned(schema: Schema, value: unknown): boolean {
  const bare = cloneJson(value) as JsonValue
  if (typeof bare === 'object' && bare !== null) withoutMetadata(schema)?.(bare)
  const pruned = cloneJson(bare)
  compilePruner(schema, 'value', true)(pruned, [])
  return sameJson(pruned, bare)
}

function withoutMetadata(schema: Schema) {
  return compileWalk(schema, (each) =>
    each['x-kubernetes-embedded-resource']
      ? (resource) => {
          delete (resource as { metadata?: unknown }).metadata
          return []
        }
      : undefined,
  )
}

function validateEmbedded(schema: Schema, value: unknown): readonly FieldError[] {
  if (typeof value !== 'object' || value === null) return []
  const malformed = compileMalformed(schema)?.(value) ?? []
  // Report only the first malformed field.
  return malformed.length > 0 ? malformed.slice(0, 1) : (compileEmbedded(schema)?.(value) ?? [])
}

const childPath = (path: string, inner: string) => (inner.startsWith('[') ? `${path}${inner}` : below(path, inner))

/** Joins the path of a schema error with a dot, even before an index. */
function below(path: string, inner: string): string {
  if (inner === '' || inner === '<nil>') return path
  return `${path}.${inner}`
}

/** Evaluates the CEL rules on a default, both as an unchanged value and as a new one. */
function brokenRules(schema: Schema, value: unknown, path: string, root: boolean): FieldError[] {
  const rules = compileRules(schema, root)
  const unchanged = rules?.validate(value, value, path) ?? []
  // Ratcheting ignores errors in unchanged values, so also evaluate without an old value.
  return unchanged.length > 0 ? unchanged : (rules?.validate(value, undefined, path) ?? [])
}
