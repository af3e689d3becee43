/** Defaults that would not be accepted if a client sent them (KEP-95 "Defaulting"): unknown members, what the schema or a rule refuses. */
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

/** An embedded resource around a schema that is part of its type or metadata: a default there must make a sound one. */
interface Resource {
  readonly schema: Schema
  /** The least of it that has a value where the schema stands. */
  around(value: unknown): Record<string, unknown>
}

const typeMembers = new Set(['apiVersion', 'kind', 'metadata'])

/** Defaults below additionalProperties are refused elsewhere. */
export function defaultFaults(schema: Schema, path: string): FieldError[] {
  // The whole is a resource like those within it.
  return faultsBelow({ ...schema, 'x-kubernetes-embedded-resource': true }, path, { isRoot: true })
}

function faultsBelow(schema: Schema, path: string, { isRoot = false, within }: { isRoot?: boolean; within?: Resource }): FieldError[] {
  const own = schema.default
  const items = itemsOf(schema)
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true
  const inside = (name: string): { within?: Resource } => {
    if (isEmbedded) return typeMembers.has(name) ? { within: { schema, around: (value) => ({ ...anyType, [name]: value }) } } : {}
    return within ? { within: { ...within, around: (value) => within.around({ [name]: value }) } } : {}
  }
  const inItems = within && !isEmbedded ? { within: { ...within, around: (value: unknown) => within.around([value]) } } : {}
  return [
    ...(own === undefined || own === null ? [] : valueFaults(schema, own, `${path}.default`, isRoot, isEmbedded ? undefined : within)),
    ...(items ? faultsBelow(items, `${path}.items`, inItems) : []),
    ...propertiesOf(schema).flatMap(([name, member]) => faultsBelow(member, `${path}.properties[${name}]`, inside(name))),
  ]
}

/** Stands in for a type that is not what is looked at. */
const anyType = { apiVersion: 'validation/v1', kind: 'Validation' }

function valueFaults(schema: Schema, value: unknown, path: string, isRoot: boolean, within: Resource | undefined): FieldError[] {
  const invalid = (detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
  if (within) {
    const [first] = embeddedFaults(within.schema, within.around(value))
    if (first) return [invalid(`must result in valid metadata: ${first.path}: ${first.detail ?? ''}`)]
    return usedFaults(schema, value, path, isRoot)
  }
  const unpruned = isPruned(schema, value) ? [] : [invalid('must not have unknown fields')]
  const embedded = embeddedFaults(schema, value).map((fault) => ({ ...fault, path: childPath(path, fault.path) }))
  return [...unpruned, ...(embedded.length > 0 ? embedded : usedFaults(schema, value, path, isRoot))]
}

/** What is wrong with the value as a part of an object. */
function usedFaults(schema: Schema, value: unknown, path: string, isRoot: boolean): FieldError[] {
  // An int-or-string is one here by what its schema says in plain OpenAPI alone.
  const { default: _, 'x-kubernetes-int-or-string': __, ...rest } = schema
  const shape = validateWith(compileValidator(rest, patterns), value).map((fault) => ({ ...fault, path: below(path, fault.path) }))
  return shape.length > 0 ? shape : brokenRules(schema, value, path, isRoot)
}

/** Metadata of embedded resources is another matter: what it does not know goes in silence. */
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

function embeddedFaults(schema: Schema, value: unknown): readonly FieldError[] {
  if (typeof value !== 'object' || value === null) return []
  const malformed = compileMalformed(schema)?.(value) ?? []
  // The first is told alone.
  return malformed.length > 0 ? malformed.slice(0, 1) : (compileEmbedded(schema)?.(value) ?? [])
}

const childPath = (path: string, inner: string) => (inner.startsWith('[') ? `${path}${inner}` : below(path, inner))

/** What the schema finds is told with a dot, even before an index. */
function below(path: string, inner: string): string {
  if (inner === '' || inner === '<nil>') return path
  return `${path}.${inner}`
}

/** A default must be right when it has been there before, and when it is there from the start. */
function brokenRules(schema: Schema, value: unknown, path: string, root: boolean): FieldError[] {
  const rules = compileRules(schema, root)
  const unchanged = rules?.validate(value, value, path) ?? []
  // What is unchanged is forgiven, so a rule is asked of a new value as well.
  return unchanged.length > 0 ? unchanged : (rules?.validate(value, undefined, path) ?? [])
}
