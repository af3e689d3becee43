/**
 * Evaluates x-kubernetes-validations. It walks only the paths that lead to a rule and compiles each rule on first use. Failures on
 * unchanged values are ratcheted (KEP-4008), except for transition rules. All rules of an object share one cost budget.
 */
import type { Program } from '../../cel/environment.js'
import { perCallCostLimit, runtimeCostBudget } from '../../cel/kubernetes/environment.js'
import { type SchemaType, schemaType } from '../../cel/kubernetes/schema-type.js'
import { CelError, CelOptional, type CelValue, noOptional } from '../../cel/values.js'
import { describeFieldError, type FieldError } from '../../status.js'
import type { JSONSchemaProps } from '../../types/apiextensions-v1.js'
import { Correlation } from '../correlation.js'
import { additionalOf, itemsOf, propertiesOf } from '../members.js'
import { type CompiledRule, compileRule, ruleEnvironments } from './compile-rule.js'
import { ruleFieldPath } from './field-path.js'
import { CostExceeded } from '../../cel/compile.js'

export interface SchemaRules {
  /** `path` is the path of the value. `warn` receives the ratcheted errors. */
  validate(value: unknown, old: unknown, path?: string, warn?: (message: string) => void): FieldError[]
}

/** Returns undefined if the schema has no rules. */
export function compileRules(schema: JSONSchemaProps, root: boolean): SchemaRules | undefined {
  if (!hasRules(schema)) return undefined
  const type = schemaType(schema, 'selfType', root)
  const node = compileNode(schema, type)
  return {
    validate(value, old, path = '', warn) {
      const run: Run = { errors: [], steps: path === '' ? [] : [path], budget: runtimeCostBudget, warn }
      if (node)
        visit(node, value, { old, own: old === undefined ? undefined : new Correlation(schema, value, old), around: undefined }, run)
      return run.errors
    },
  }
}

/** Whether there is a rule anywhere in the schema. */
export function hasRules(schema: JSONSchemaProps): boolean {
  if (schema['x-kubernetes-validations']?.length) return true
  const items = itemsOf(schema)
  const additional = additionalOf(schema)
  return (
    (items !== undefined && hasRules(items)) ||
    (additional !== undefined && hasRules(additional)) ||
    propertiesOf(schema).some(([, member]) => hasRules(member))
  )
}

interface Node {
  readonly schema: JSONSchemaProps
  readonly type: SchemaType | undefined
  readonly rules: () => readonly CompiledRule[]
  readonly members: readonly (readonly [name: string, node: Node])[]
  readonly items?: Node
  readonly additional?: Node
}

interface Run {
  readonly errors: FieldError[]
  /** The current path, as steps such as ".name", "[0]" and "[key]". */
  readonly steps: string[]
  /** The remaining cost budget. Evaluation stops when it is negative. */
  budget: number
  readonly warn: ((message: string) => void) | undefined
}

interface Before {
  /** The value of `oldSelf`, or undefined if there is no correlated old value. */
  readonly old: unknown
  /** The value's correlation with its old value. */
  readonly own: Correlation | undefined
  /** The correlation of the nearest ancestor, used if the value has none. */
  readonly around: Correlation | undefined
}

function compileNode(schema: JSONSchemaProps, type: SchemaType | undefined): Node | undefined {
  const below = (inner: JSONSchemaProps | undefined) => (inner && hasRules(inner) ? compileNode(inner, type?.element) : undefined)
  const members = propertiesOf(schema).flatMap(([name, member]): [string, Node][] => {
    const node = hasRules(member) ? compileNode(member, type?.members?.get(name) ?? schemaType(member, name)) : undefined
    return node ? [[name, node]] : []
  })
  const items = below(itemsOf(schema))
  const additional = below(additionalOf(schema))
  const own = schema['x-kubernetes-validations'] ?? []
  if (own.length === 0 && members.length === 0 && !items && !additional) return undefined
  let compiled: readonly CompiledRule[] | undefined
  const rules = () => {
    if (compiled) return compiled
    if (own.length === 0 || !type) return (compiled = [])
    const environments = ruleEnvironments(type)
    return (compiled = own.map((rule) => compileRule(rule, environments)))
  }
  return { schema, type, rules, members, ...(items ? { items } : {}), ...(additional ? { additional } : {}) }
}

function visit(node: Node, value: unknown, before: Before, run: Run): void {
  if (value === null || value === undefined || run.budget < 0) return
  evaluateRules(node, value, before, run)
  if (run.budget < 0 || typeof value !== 'object') return
  if (Array.isArray(value)) visitItems(node, value, before, run)
  else visitMembers(node, value as Record<string, unknown>, before, run)
}

/** Returns the old state of a field or item. */
function beforeOf(inner: Correlation | undefined, { old, own, around }: Before): Before {
  return { old: old !== undefined ? inner?.old : undefined, own: inner, around: own ?? around }
}

function visitItems({ items }: Node, list: readonly unknown[], before: Before, run: Run): void {
  if (!items) return
  for (let i = 0; i < list.length && run.budget >= 0; i++) {
    run.steps.push(`[${i}]`)
    visit(items, list[i], beforeOf(before.own?.item(i), before), run)
    run.steps.pop()
  }
}

function visitMembers(node: Node, object: Readonly<Record<string, unknown>>, before: Before, run: Run): void {
  const enter = (inner: Node, name: string, step: string) => {
    if (run.budget < 0) return
    run.steps.push(step)
    visit(inner, object[name], beforeOf(before.own?.member(name), before), run)
    run.steps.pop()
  }
  for (const [name, inner] of node.members) if (Object.hasOwn(object, name)) enter(inner, name, `.${name}`)
  if (node.additional) for (const name of Object.keys(object)) enter(node.additional, name, `[${name}]`)
}

function evaluateRules(node: Node, value: unknown, before: Before, run: Run): void {
  if (!node.type && node.schema['x-kubernetes-validations']?.length) {
    report(run, node, undefined, 'rule compiler initialization error: failed to convert to declType for CEL validation rules')
    return
  }
  const rules = node.rules()
  if (rules.length === 0 || !node.type) return
  const { old } = before
  const self = node.type.adapt(value)
  const oldSelf = old === undefined || old === null ? undefined : node.type.adapt(old)
  for (const compiled of rules) {
    if (run.budget < 0) return
    const { program, rule, usesOldSelf, error } = compiled
    if (error !== undefined) report(run, node, undefined, `rule compile error: ${error}`)
    if (!program) continue
    // Skip a transition rule if there is no old value.
    if (usesOldSelf && oldSelf === undefined && !rule.optionalOldSelf) continue
    const variables = rule.optionalOldSelf
      ? { self, oldSelf: oldSelf === undefined ? noOptional : new CelOptional(oldSelf) }
      : { self, ...(oldSelf === undefined ? {} : { oldSelf }) }
    const outcome = spend(run, program, variables)
    if (outcome === true) continue
    if (outcome === undefined || outcome instanceof CostExceeded) {
      report(run, node, undefined, costText(outcome, rule))
      return
    }
    if (outcome instanceof CelError) {
      report(run, node, undefined, errorText(outcome, rule))
      continue
    }
    const isOld = !usesOldSelf && (before.own ?? before.around)?.isUnchanged() === true
    if (isOld && !run.warn) continue
    const broken = ruleError(run, node, { compiled, value }, messageOf(run, compiled, variables))
    if (isOld) run.warn?.(describeFieldError(broken, true))
    else run.errors.push(broken)
  }
}

/** Evaluates a program and charges its cost. Returns undefined if the budget is exhausted. */
function spend(run: Run, program: Program, variables: Readonly<Record<string, CelValue>>): CelValue | CostExceeded | undefined {
  const { value, cost } = program.evaluate(variables, perCallCostLimit)
  run.budget -= cost
  if (run.budget < 0) return undefined
  if (cost <= perCallCostLimit) return value
  run.budget = -1
  return new CostExceeded()
}

function costText(exceeded: CostExceeded | undefined, rule: CompiledRule['rule']): string {
  // words-ok: Kubernetes returns this message.
  const stop = 'no further validation rules will be run'
  // words-ok: Kubernetes returns this message.
  if (!exceeded) return `validation failed due to running out of cost budget, ${stop}`
  return `'${exceeded.message}': ${stop} due to call cost exceeds limit for rule: ${ruleText(rule)}`
}

/** The type of an int-or-string is known only at run time, so a checked rule can still fail to find an overload. */
function errorText({ message }: CelError, rule: CompiledRule['rule']): string {
  if (!message.startsWith('no such overload')) return `${message} evaluating rule: ${ruleText(rule)}`
  return `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${ruleText(rule)}`
}

const ruleText = ({ message, rule }: CompiledRule['rule']) => (message || rule || '').trim()

/** Longer messages, and those of several lines, are not shown. */
const messageBytesMax = 5 * 1024

function messageOf(run: Run, { rule, message }: CompiledRule, variables: Readonly<Record<string, CelValue>>): string {
  const shown = message && spend(run, message, variables)
  const text = typeof shown === 'string' ? shown.trim() : ''
  if (text !== '' && text.length <= messageBytesMax && !text.includes('\n')) return text
  return rule.message ? rule.message.trim() : `failed rule: ${ruleText(rule)}`
}

const reasons = new Set(['FieldValueForbidden', 'FieldValueRequired', 'FieldValueDuplicate'])

interface Broken {
  readonly compiled: CompiledRule
  readonly value: unknown
}

function report(run: Run, node: Node, broken: Broken | undefined, detail: string): void {
  run.errors.push(ruleError(run, node, broken, detail))
}

function ruleError({ steps }: Run, { schema }: Node, broken: Broken | undefined, detail: string): FieldError {
  const at = steps.join('').replace(/^\./, '')
  const { fieldPath, reason } = broken?.compiled.rule ?? {}
  const below = fieldPath ? ruleFieldPath(fieldPath, schema) : undefined
  const path = below === undefined ? at : at === '' ? below : `${at}${below.startsWith('[') ? '' : '.'}${below}`
  const isCompound = schema.type === 'object' || schema.type === 'array'
  return {
    path: path === '' ? '<nil>' : path,
    reason: reason !== undefined && reasons.has(reason) ? (reason as FieldError['reason']) : 'FieldValueInvalid',
    // Objects and lists can be large, so the error omits them.
    value: broken ? (isCompound ? undefined : broken.value) : (schema.type ?? ''),
    detail,
  }
}
