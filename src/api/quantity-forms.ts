/** Kubernetes compares quantities by value, so "1Gi" and "1073741824" are equal although their canonical forms differ. */
import { isRecord } from '../base/record.js'
import { parseAmount } from './resource-usage/amount.js'
import { sameJson } from './same-json.js'
import { type Schema, typeSchema } from './schema/schema.js'
import type { PodTemplateSpec } from './types/core-v1.js'

/**
 * Returns `value` with each quantity in the form of the equal quantity at the same place in `model`, so that `sameJson` can compare the
 * two. It copies only the parts that change.
 */
export function withQuantityFormsOf<T>(schema: Schema, value: T, model: unknown): T {
  if (value === model || !hasQuantities(schema)) return value
  if (schema.kind === 'scalar') return isSameAmount(value, model) ? (model as T) : value
  if (!isContainer(value) || !isContainer(model)) return value
  let copy: Record<string, unknown> | undefined
  for (const key of Object.keys(value)) {
    const member = value[key]
    // Most members are equal strings, which need no schema.
    if (member === model[key]) continue
    const memberSchema = schema.kind === 'struct' ? schema.byName.get(key)?.schema : schema.element
    const changed = memberSchema ? withQuantityFormsOf(memberSchema, member, model[key]) : member
    if (changed === member) continue
    copy ??= Object.assign(Array.isArray(value) ? [] : {}, value)
    copy[key] = changed
  }
  return (copy ?? value) as T
}

export function samePodTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  return sameJson(a, b) || sameJson(withQuantityFormsOf(typeSchema('io.k8s.api.core.v1.PodTemplateSpec'), a, b), b)
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return isRecord(value) || Array.isArray(value)
}

function isSameAmount(a: unknown, b: unknown): boolean {
  if (typeof a !== 'string' || typeof b !== 'string') return false
  const amount = parseAmount(a)
  return amount !== undefined && amount.nanos === parseAmount(b)?.nanos
}

const knownStructs = new Map<Schema, boolean>()

/** Lets every update skip the fields that cannot have a quantity. */
function hasQuantities(schema: Schema): boolean {
  if (schema.kind === 'scalar') return schema.scalar === 'quantity'
  if (schema.kind !== 'struct') return hasQuantities(schema.element)
  let isFound = knownStructs.get(schema)
  if (isFound === undefined) {
    // A CRD's schema refers to itself.
    knownStructs.set(schema, false)
    isFound = schema.fields.some((field) => hasQuantities(field.schema))
    knownStructs.set(schema, isFound)
  }
  return isFound
}
