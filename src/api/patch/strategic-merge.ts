/**
 * Strategic merge patch: a merge patch that knows from the schema which lists are maps by a key and which are sets
 * (API conventions: strategic merge patch, with its directives $patch, $retainKeys, $setElementOrder and
 * $deleteFromPrimitiveList). Neither argument is changed.
 */
import { stringifyJson } from '../codec/exact-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import type { Field, Schema, StructSchema } from '../schema/schema.js'
import { goText } from '../structured-merge/go-values.js'
import { isObject, PatchError, setMember } from './json.js'
import { type ItemKey, mergeOrder, positions } from './strategic-order.js'

const orderPrefix = '$setElementOrder/'
const deletePrefix = '$deleteFromPrimitiveList/'
const retainKeys = '$retainKeys'
const directive = '$patch'

/** A patch may name one list item many times, and each merge copies the item. This bounds the total size of those repeated merges. */
const remergedBytesMax = 3 * 2 ** 20

interface Budget {
  bytes: number
}

/** Throws PatchError when the patch does not fit the schema. null changes nothing. */
export function strategicMergePatch(schema: StructSchema, target: JsonValue | undefined, patch: JsonValue): JsonValue {
  if (patch === null && target !== undefined) return target
  if (!isObject(patch)) throw new PatchError('a strategic merge patch must be an object')
  return mergeObject(schema, isObject(target) ? target : {}, patch, { bytes: remergedBytesMax })
}

/** The schema and patch strategy of a value. */
interface Shape {
  readonly schema: Schema | undefined
  readonly strategies: readonly string[]
  /** The field that identifies list items, or undefined for a list of primitives. */
  readonly mergeKey: string | undefined
}

const plain: Shape = { schema: undefined, strategies: [], mergeKey: undefined }
const shapes = new WeakMap<Field, Shape>()

function shapeOf(schema: Schema | undefined, key: string): Shape {
  if (schema?.kind === 'map') return { ...plain, schema: schema.element }
  const field = schema?.kind === 'struct' ? schema.byName.get(key) : undefined
  if (!field) return plain
  let shape = shapes.get(field)
  if (!shape) {
    const strategies = field.patchStrategy?.split(',') ?? []
    shapes.set(field, (shape = { schema: field.schema, strategies, mergeKey: field.mergeKey }))
  }
  return shape
}

function mergeObject(schema: Schema | undefined, target: JsonObject, patch: JsonObject, budget: Budget): JsonObject {
  if (patch[directive] !== undefined) return byDirective(patch)
  const retained = retainedKeys(patch)
  const result: JsonObject = retained ? Object.fromEntries(Object.entries(target).filter(([key]) => retained.has(key))) : { ...target }
  const keys = Object.keys(patch)
  let ordered: Set<string> | undefined
  for (const key of keys) {
    if (!key.startsWith(orderPrefix)) continue
    const name = key.slice(orderPrefix.length)
    const order = asList(key, patch[key])
    if (!isListField(schema, name)) throw unexplained(`cannot apply $setElementOrder: ${name} is not a list field`)
    mergeOrdered(shapeOf(schema, name), result, name, patch, order, budget)
    ordered ??= new Set()
    ordered.add(name)
  }
  for (const key of keys) {
    if (key === retainKeys || key.startsWith(orderPrefix) || ordered?.has(key)) continue
    if (key.startsWith(deletePrefix)) deleteValues(result, key.slice(deletePrefix.length), patch[key])
    else mergeMember(shapeOf(schema, key), result, key, patch[key] as JsonValue, budget)
  }
  return result
}

/** Without a struct schema, any field may be a list. */
const isListField = (schema: Schema | undefined, name: string) =>
  schema?.kind !== 'struct' || schema.byName.get(name)?.schema.kind === 'list'

/** Applies `$patch: replace` or `$patch: delete`. */
function byDirective(patch: JsonObject): JsonObject {
  const { [directive]: what, ...rest } = patch
  if (what === 'replace') return rest
  if (what === 'delete') return {}
  throw badType(patch)
}

const unexplained = (message: string) => new PatchError(message, 'unexplained')

function badType(patch: JsonObject): PatchError {
  return unexplained(`unknown patch type: ${goText(patch[directive])} in map: ${goText(patch)}`)
}

/** Returns the $retainKeys set, or undefined to keep all fields. */
function retainedKeys(patch: JsonObject): ReadonlySet<JsonValue> | undefined {
  const list = patch[retainKeys]
  if (list === undefined) return undefined
  const invalidFormat = () => new PatchError('invalid patch format of retainKeys')
  if (!Array.isArray(list)) throw invalidFormat()
  const retained = new Set(list)
  for (const key of Object.keys(patch)) {
    const isDirective = key === retainKeys || key.startsWith(orderPrefix) || key.startsWith(deletePrefix)
    if (!isDirective && patch[key] !== null && !retained.has(key)) throw invalidFormat()
  }
  return retained
}

function asList(key: string, value: JsonValue | undefined): readonly JsonValue[] {
  if (!Array.isArray(value)) throw unexplained(`expected ${key} to be a list`)
  return value
}

function mergeMember(shape: Shape, result: JsonObject, key: string, value: JsonValue, budget: Budget): void {
  if (value === null) {
    delete result[key]
    return
  }
  const old = Object.hasOwn(result, key) ? result[key] : undefined
  if (isObject(value) && isObject(old)) {
    const replaces = shape.strategies.includes('replace')
    setMember(result, key, replaces ? value : mergeObject(shape.schema, old, value, budget))
  } else if (Array.isArray(value) && Array.isArray(old)) setMember(result, key, mergeList(shape, old, value, budget))
  else {
    const clean = withoutDirectives(value)
    if (clean === undefined) delete result[key]
    else setMember(result, key, clean)
  }
}

/**
 * Strips nulls and $patch directives from a value that has nothing to merge with. Returns undefined if the value itself is a directive. As
 * upstream, the other directives stay, and decoding reports them as unknown fields.
 */
function withoutDirectives(value: JsonValue): JsonValue | undefined {
  if (Array.isArray(value)) return value.map(withoutDirectives).filter((item) => item !== undefined)
  if (!isObject(value)) return value
  if (directive in value) return undefined
  const result: JsonObject = {}
  for (const key of Object.keys(value)) {
    const member = value[key] === null ? undefined : withoutDirectives(value[key] as JsonValue)
    if (member !== undefined) setMember(result, key, member)
  }
  return result
}

/** Merges a list and applies $setElementOrder. If the patch has no elements for the list, it only reorders. */
function mergeOrdered(shape: Shape, result: JsonObject, key: string, patch: JsonObject, order: readonly JsonValue[], budget: Budget): void {
  const old = Object.hasOwn(result, key) ? asList(key, result[key]) : undefined
  const wanted = Object.hasOwn(patch, key) ? asList(key, patch[key]) : undefined
  if (wanted && order.length > 0) assertOrder(shape, wanted, order)
  const merged = !wanted ? old : old ? mergeList(shape, old, wanted, budget) : (withoutDirectives([...wanted]) as JsonValue[])
  if (!merged) return
  const { mergeKey } = shape
  const misfit = mergeKey !== undefined && merged.length > 0 && order.find((item) => !isObject(item) || !(mergeKey in item))
  if (misfit) throw unexplained(`${goText(misfit)} in ${orderPrefix}${key} does not contain declared merge key: ${mergeKey}`)
  setMember(result, key, mergeOrder(merged, order, old ?? [], itemKey(mergeKey)))
}

/** Checks that the patch's elements follow its own $setElementOrder. */
function assertOrder({ mergeKey }: Shape, wanted: readonly JsonValue[], order: readonly JsonValue[]): void {
  const keyOf = itemKey(mergeKey)
  let at = 0
  for (const item of wanted) {
    const word = isObject(item) ? item[directive] : undefined
    if (word === 'delete') continue
    // A list directive has no position in the order, but must come before the last ordered element.
    while (word === undefined && at < order.length && keyOf(item) !== keyOf(order[at] as JsonValue)) at++
    if (at === order.length)
      throw unexplained(`The order in patch list:\n${goText(wanted)}\n doesn't match $setElementOrder list:\n${goText(order)}\n`)
    if (word === undefined) at++
  }
}

function itemKey(mergeKey: string | undefined): ItemKey {
  if (mergeKey === undefined) return (item) => item
  return (item) => (isObject(item) ? item[mergeKey] : undefined)
}

function deleteValues(result: JsonObject, key: string, gone: JsonValue | undefined): void {
  const list = Object.hasOwn(result, key) ? result[key] : undefined
  if (gone === null) delete result[key]
  if (!Array.isArray(list) || !Array.isArray(gone)) return
  if (gone.some(isObject)) throw unexplained(`list element types are not identical: ${goText([list, gone])}`)
  const values = new Set(gone)
  const left = list.filter((item) => !values.has(item))
  setMember(result, key, left)
}

function mergeList(shape: Shape, old: readonly JsonValue[], patch: readonly JsonValue[], budget: Budget): JsonValue[] {
  if (!shape.strategies.includes('merge')) return [...patch]
  if (old.length === 0 && patch.length === 0) return []
  const all = [...old, ...patch]
  if (all.some(Array.isArray)) throw new PatchError('lists of lists are not supported', 'unprocessable')
  if (all.every(isObject)) return mergeByKey(shape, old as readonly JsonObject[], patch as readonly JsonObject[], budget)
  if (all.some(isObject)) throw unexplained(`list element types are not identical: ${goText([old, patch])}`)
  const merged = [...new Set(all)]
  return mergeOrder(merged, patch, old, itemKey(undefined))
}

function mergeByKey({ schema, mergeKey }: Shape, old: readonly JsonObject[], patch: readonly JsonObject[], budget: Budget): JsonValue[] {
  if (mergeKey === undefined) throw unexplained('cannot merge lists without merge key')
  const element = schema?.kind === 'list' ? schema.element : undefined
  const { kept, given } = applyListDirectives(mergeKey, old, patch)
  const merged: JsonObject[] = [...kept]
  const places = positions(kept, itemKey(mergeKey))
  const seen = new Set<JsonValue>()
  for (const item of given) {
    const key = keyOf(mergeKey, item)
    const at = places.get(key)
    if (at !== undefined && seen.has(key)) budget.bytes -= stringifyJson(merged[at]).length
    if (budget.bytes < 0)
      throw new PatchError(`the patch repeats the same ${mergeKey} too many times in one list; specify each item only once`, 'too large')
    seen.add(key)
    // A new element is added verbatim, including its directives.
    if (at === undefined) places.set(key, merged.push(item) - 1)
    else merged[at] = mergeObject(element, merged[at] as JsonObject, item, budget)
  }
  return mergeOrder(merged, given, kept, itemKey(mergeKey))
}

function keyOf(mergeKey: string, item: JsonObject): JsonValue {
  const key = item[mergeKey]
  if (key === undefined) throw unexplained(`map: ${goText(item)} does not contain declared merge key: ${mergeKey}`)
  return key
}

/** Applies the list's $patch directives. Returns the elements that remain and the patch elements still to merge. */
function applyListDirectives(
  mergeKey: string,
  old: readonly JsonObject[],
  patch: readonly JsonObject[],
): { readonly kept: readonly JsonObject[]; readonly given: readonly JsonObject[] } {
  const gone = new Set<JsonValue>()
  let replaced = false
  const given: JsonObject[] = []
  for (const item of patch) {
    const what = item[directive]
    if (what === undefined) given.push(item)
    else if (what === 'replace') replaced = true
    else if (what === 'merge') throw unexplained('merging lists cannot yet be specified in the patch')
    else if (what !== 'delete') throw badType(item)
    else gone.add(keyOf(mergeKey, item))
  }
  if (replaced) return { kept: given, given: [] }
  return { kept: gone.size === 0 ? old : old.filter((each) => !gone.has(each[mergeKey] ?? null)), given }
}
