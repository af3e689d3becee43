/**
 * Validates x-kubernetes-validations (KEP-2876). A rule must compile, must stay within the cost budget, and can use oldSelf only where old
 * values can be correlated.
 */
import { append } from '../../../api/lists.js'
import { estimatedCostLimit, estimatedTotalCostLimit, compatibleMinor } from '../../../api/cel/kubernetes/environment.js'
import { requestBytesMax, type SchemaType, schemaType, sizeHint } from '../../../api/cel/kubernetes/schema-type.js'
import { type CompiledRule, compileRule, ruleEnvironments } from '../../../api/structural/rules/compile-rule.js'
import { hasRules } from '../../../api/structural/rules/rules.js'
import { additionalOf, itemsOf, propertiesOf } from '../../../api/structural/members.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps, ValidationRule } from '../../../api/types/apiextensions-v1.js'

type Schema = JSONSchemaProps

const invalid = (path: string, value: unknown, detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
const forbidden = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueForbidden', detail })

/** `isReadable` returns true if the schema at a path is valid enough to compile its rules. */
export function validateCelRules(schema: Schema, path: string, isReadable: (path: string) => boolean): FieldError[] {
  if (!hasRules(schema)) return []
  const total: Total = { cost: 0, expensive: [] }
  const place: Place = { path, type: undefined, isBelowRule: false, cardinality: 1, uncorrelated: undefined, root: true, total }
  return [...check(schema, place, isReadable), ...validateTotalCost(total, path)]
}

interface Total {
  cost: number
  readonly expensive: { readonly path: string; readonly cost: number }[]
}

interface Place {
  readonly path: string
  /** The value's CEL type, if an ancestor with rules has already computed it. It is 'none' if the value or an ancestor cannot have one. */
  readonly type: SchemaType | 'none' | undefined
  readonly isBelowRule: boolean
  /** The maximum number of occurrences in one object, or undefined if unbounded. */
  readonly cardinality: number | undefined
  /** The path of the ancestor list whose items cannot be correlated with old values. */
  readonly uncorrelated: string | undefined
  readonly root: boolean
  readonly total: Total
}

/** Validates the rules of a schema and its descendants. */
function check(schema: Schema, place: Place, isReadable: (path: string) => boolean): FieldError[] {
  const own = schema['x-kubernetes-validations'] ?? []
  const isBelowRule = place.isBelowRule || own.length > 0
  const type = place.type ?? (isBelowRule ? (schemaType(schema, 'selfType', place.root) ?? 'none') : undefined)
  const errors = childrenOf(schema, { ...place, type, isBelowRule }).flatMap(([child, at]) => check(child, at, isReadable))
  if (own.length > 0 && isReadable(place.path)) append(errors, validateExpression(own, type, place))
  return errors
}

function childrenOf(schema: Schema, place: Place): [Schema, Place][] {
  const { path, type, cardinality } = place
  const most = elementsMax(schema)
  const times = cardinality === undefined || most === undefined ? undefined : cardinality * most
  const below = (at: string, inner: Place['type'], uncorrelated = false): Place => ({
    ...place,
    path: at,
    type: inner,
    cardinality: times,
    root: false,
    uncorrelated: place.uncorrelated ?? (uncorrelated ? path : undefined),
  })
  const element = typeof type === 'object' ? (type.element ?? 'none') : type
  const memberType = (name: string) => (typeof type === 'object' ? type.members?.get(name) : type)
  const hasUnknownMapType = !['atomic', 'granular'].includes(schema['x-kubernetes-map-type'] ?? 'granular')
  const children: [Schema, Place][] = []
  const additional = additionalOf(schema)
  if (additional) children.push([additional, below(`${path}.additionalProperties`, element)])
  for (const [name, member] of propertiesOf(schema))
    children.push([member, below(`${path}.properties[${name}]`, memberType(name), hasUnknownMapType)])
  const items = itemsOf(schema)
  if (items) children.push([items, below(`${path}.items`, element, schema['x-kubernetes-list-type'] !== 'map')])
  return children
}

/** Returns how often a child schema can occur in this value, or undefined if only the request size limits it. */
function elementsMax({ type, additionalProperties, maxProperties, maxItems }: Schema): number | undefined {
  if (type === 'array') return maxItems === undefined ? undefined : Math.max(0, maxItems)
  if (type !== 'object' || additionalProperties === undefined) return 1
  return maxProperties === undefined ? undefined : Math.max(0, maxProperties)
}

function validateExpression(rules: readonly ValidationRule[], type: Place['type'], place: Place): FieldError[] {
  const base = `${place.path}.x-kubernetes-validations`
  if (typeof type !== 'object')
    return [{ path: base, reason: 'InternalError', detail: 'failed to construct type information for x-kubernetes-validations rules' }]
  const environments = ruleEnvironments(type, compatibleMinor)
  return rules.flatMap((rule, i) => validateCompiledRule(compileRule(rule, environments), type, place, `${base}[${i}]`))
}

function validateCompiledRule(compiled: CompiledRule, type: SchemaType, place: Place, path: string): FieldError[] {
  const { rule, program, error, message, messageError, usesOldSelf } = compiled
  const errors: FieldError[] = []
  const hint = sizeHint(type)
  if (program) {
    const often = place.cardinality ?? Math.floor(requestBytesMax / (type.minBytes + 1))
    const { max } = program.estimate(hint)
    const cost = max === 0 || often === 0 ? 0 : max * often
    if (cost > estimatedCostLimit) errors.push(forbidden(`${path}.rule`, costText('estimated rule cost', cost, estimatedCostLimit)))
    observe(place.total, `${path}.rule`, cost)
  }
  if (error !== undefined) errors.push(invalid(`${path}.rule`, shown(rule), error))
  if (messageError !== undefined) errors.push(invalid(`${path}.messageExpression`, shown(rule), messageError))
  if (message) {
    const { max } = message.estimate(hint)
    if (max > estimatedCostLimit)
      errors.push(forbidden(`${path}.messageExpression`, costText('estimated messageExpression cost', max, estimatedCostLimit)))
    observe(place.total, `${path}.messageExpression`, max)
  }
  if (usesOldSelf && place.uncorrelated !== undefined)
    errors.push(
      invalid(`${path}.rule`, rule.rule, `oldSelf cannot be used on the uncorrelatable portion of the schema within ${place.uncorrelated}`),
    )
  if (!usesOldSelf && rule.optionalOldSelf !== undefined)
    errors.push(invalid(`${path}.optionalOldSelf`, rule.optionalOldSelf, 'may not be set if oldSelf is not used in rule'))
  return errors
}

/** A rule as upstream's messages show it. */
function shown({ rule, message, messageExpression, reason, fieldPath, optionalOldSelf }: ValidationRule): unknown {
  return {
    Rule: rule,
    Message: message ?? '',
    MessageExpression: messageExpression ?? '',
    Reason: reason ?? null,
    FieldPath: fieldPath ?? '',
    OptionalOldSelf: optionalOldSelf ?? null,
  }
}

/** The error names up to this many of the most expensive rules. Rules below 1% of the total limit are never named. */
const namedMax = 4

function observe(total: Total, path: string, cost: number): void {
  total.cost += cost
  if (cost >= estimatedTotalCostLimit / 100) total.expensive.push({ path, cost })
}

function validateTotalCost({ cost, expensive }: Total, path: string): FieldError[] {
  if (cost <= estimatedTotalCostLimit) return []
  const named = [...expensive].sort((a, b) => b.cost - a.cost).slice(0, namedMax)
  return [
    ...named.map((each) =>
      forbidden(each.path, 'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema'),
    ),
    forbidden(
      path,
      costText('x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema', cost, estimatedTotalCostLimit),
    ),
  ]
}

function costText(what: string, cost: number, limit: number): string {
  const factor = cost / limit
  const shown = factor > 100 ? 'more than 100x' : factor < 1.5 ? `${factor.toFixed(6)}x` : `${factor.toFixed(1)}x`
  return `${what} exceeds budget by factor of ${shown} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`
}
