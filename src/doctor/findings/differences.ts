/** Compares two versions of an object, and finds each field that differs. */
import { compareAmounts, parseAmount } from '../../api/resource-usage/amount.js'
import { sameJson } from '../../api/same-json.js'
import { isRecord } from '../../base/record.js'

/** A key of a map, or an item of a list by its name or index. */
export type Step = string | { readonly item: string }

export const stepName = (step: Step): string => (typeof step === 'string' ? step : step.item)

export interface Difference {
  readonly path: readonly Step[]
  /** Undefined for a field that was added, and `unknown` if no record has the value. */
  readonly before: unknown
  /** Undefined for a field that was removed. */
  readonly after: unknown
}

export type DifferenceTest = (difference: Difference) => boolean

/** Stands for a value that is not recorded, or must not be read. */
export const unknown = Symbol('unknown')

export function differences(before: unknown, after: unknown, path: readonly Step[] = []): readonly Difference[] {
  if (isRecord(before) && isRecord(after))
    return Object.keys({ ...before, ...after }).flatMap((key) => differences(before[key], after[key], [...path, key]))
  if (Array.isArray(before) && Array.isArray(after)) return listDifferences(before, after, path)
  return isSameValue(before, after, path) ? [] : [{ path, before, after }]
}

/** Splits a block that was added or removed into its single values. */
export function leavesOf(difference: Difference): readonly Difference[] {
  const { path, before, after } = difference
  const block = after === undefined ? before : after
  if (typeof block !== 'object' || block === null) return [difference]
  const leaves = Object.entries(block).flatMap(([key, value], at) => {
    const below = [...path, Array.isArray(block) ? itemStep(value, at) : key]
    return leavesOf(block === after ? { path: below, before, after: value } : { path: below, before: value, after })
  })
  return leaves.length > 0 ? leaves : [difference]
}

/** Leaves out the added fields, because the API server and controllers add many to a manifest. */
export function drift(manifest: unknown, live: unknown, path: readonly Step[] = []): readonly Difference[] {
  return differences(manifest, live, path).filter(({ before }) => !isEmpty(before))
}

/** Returns whether the API server would omit the value. */
function isEmpty(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.values(value).every(isEmpty) : !value
}

/** The maps from resource names to quantities. A custom resource can have other settings under these names, such as default.version. */
const quantityMaps = /^(?:requests|limits|overhead|capacity|min|max|default|defaultRequest|maxLimitRequestRatio)$/
const resourceName = /^(?:cpu|memory|(?:ephemeral-)?storage|hugepages-.+|.+\/.+)$/
const quantityFields = /^(?:hard\..+|emptyDir\.sizeLimit|resourceFieldRef\.divisor|target\.(?:value|averageValue))$/

function isQuantityField(path: readonly Step[]): boolean {
  const [parent, field] = [path.at(-2), path.at(-1)]
  if (typeof parent !== 'string' || typeof field !== 'string') return false
  return (quantityMaps.test(parent) && resourceName.test(field)) || quantityFields.test(`${parent}.${field}`)
}

/** Compares quantities by their amount, because the API server stores 0.5 as 500m. */
function isSameValue(before: unknown, after: unknown, path: readonly Step[]): boolean {
  if (sameJson(before, after)) return true
  if (!isQuantityField(path)) return false
  const [first, second] = [before, after].map((value) =>
    /^(?:string|number)$/.test(typeof value) ? parseAmount(String(value)) : undefined,
  )
  return first !== undefined && second !== undefined && compareAmounts(first, second) === 0
}

const nameOf = (item: unknown): string | undefined => (isRecord(item) && typeof item.name === 'string' ? item.name : undefined)

/** Returns the step to the item at an index of a list. */
export const itemStep = (item: unknown, at: number): Step => ({ item: nameOf(item) ?? String(at) })

function listDifferences(before: readonly unknown[], after: readonly unknown[], path: readonly Step[]): readonly Difference[] {
  const stepOf = (item: unknown, at: number): readonly Step[] => [...path, itemStep(item, at)]
  if (before.length === after.length) {
    const byName = new Map(after.map((item) => [nameOf(item), item]))
    const isReordered = byName.size === after.length && before.every((item) => nameOf(item) && byName.has(nameOf(item)))
    return before.flatMap((item, at) => differences(item, isReordered ? byName.get(nameOf(item)) : after[at], stepOf(item, at)))
  }
  const isSameItem = (old: unknown, item: unknown): boolean =>
    nameOf(old) ? nameOf(old) === nameOf(item) : typeof old === typeof item && drift(old, item, stepOf(old, 0)).length === 0
  const successorOf = (old: unknown): unknown => after.find((item) => isSameItem(old, item))
  return [
    ...before.flatMap((old, at) => differences(old, successorOf(old), stepOf(old, at))),
    ...after.flatMap((item, at) => (before.some((old) => isSameItem(old, item)) ? [] : differences(undefined, item, stepOf(item, at)))),
  ]
}

/** Returns a path such as "spec.containers[main].image" or "data[nginx.conf]". */
export function pathText(path: readonly Step[]): string {
  const steps = path.map((step) => (typeof step !== 'string' ? `[${step.item}]` : /^[\w-]+$/.test(step) ? `.${step}` : `[${step}]`))
  return steps.join('').replace(/^\./, '')
}
