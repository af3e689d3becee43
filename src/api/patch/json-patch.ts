/**
 * Applies a JSON patch (RFC 6902) atomically, without modifying the target. It has the deviations of upstream's library:
 * - A missing value, or a copy of a missing field, is null.
 * - A negative index counts from the end.
 * - A replaced field need not exist.
 * - Only `replace` and `test` can address the root.
 */
import { parseJson, stringifyJson } from '../codec/exact-json.js'
import { jsonTypeOf } from '../codec/json-syntax-error.js'
import { isTooDeep } from '../codec/nesting.js'
import { cloneJson } from '../clone-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import { isObject, PatchError, setMember } from './json.js'

/** Upstream's limits on the number of operations and the total bytes copied. */
const operationsMax = 10_000
const copiedBytesMax = 3 * 2 ** 20
/** Limits the total number of shifted list items. Many operations on one long list would take seconds. */
const shiftedItemsMax = 10 ** 8

/** A `test` operation failed. Some callers then leave the object unchanged. */
export class FailedTestError extends PatchError {}

interface Budget {
  bytes: number
  items: number
}

interface Operation {
  op: string
  path: string
  from?: string
  value?: JsonValue
}

/** Throws PatchError if the patch is malformed or does not apply to this object. */
export function jsonPatch(target: JsonValue, patch: JsonValue): JsonValue {
  if (patch === null) return target
  if (!Array.isArray(patch)) throw new PatchError('error decoding patch: a JSON patch must be a list of operations')
  if (patch.length > operationsMax)
    throw new PatchError(`The allowed maximum operations in a JSON patch is ${operationsMax}, got ${patch.length}`, 'too large')
  const budget: Budget = { bytes: copiedBytesMax, items: shiftedItemsMax }
  let document = cloneJson(target)
  const operations = patch.map(checked)
  for (const operation of operations) document = apply(document, operation, budget)
  assertFlat(document)
  return document
}

function assertFlat(value: JsonValue): void {
  if (isTooDeep(value)) throw new PatchError('the patched object would be nested too deeply', 'unprocessable')
}

const texts = ['op', 'path', 'from']

function checked(given: JsonValue): Operation {
  const wrongType = (value: JsonValue, wanted: string) =>
    new PatchError(`error decoding patch: json: cannot unmarshal ${jsonTypeOf(value)} into Go ${wanted}`)
  const operation = given ?? {}
  if (!isObject(operation)) throw wrongType(operation, 'value of type handlers.jsonPatchOp')
  for (const name of texts) {
    const value = operation[name]
    if (value !== undefined && value !== null && typeof value !== 'string')
      throw wrongType(value, `struct field jsonPatchOp.${name} of type string`)
  }
  if (typeof operation['op'] !== 'string' || typeof operation['path'] !== 'string')
    throw new PatchError('a JSON patch operation must have the string fields "op" and "path"', 'unprocessable')
  return operation as unknown as Operation
}

function apply(document: JsonValue, { op, path, from, value }: Operation, budget: Budget): JsonValue {
  const to = pointer(path)
  switch (op) {
    case 'add':
      return add(document, to, cloneJson(value ?? null), budget)
    case 'remove':
      return remove(document, to, budget)
    case 'replace':
      if (path === '') return wholeDocument(value)
      return set(document, to, cloneJson(value ?? null))
    case 'move': {
      if (from === undefined) throw new PatchError('a move operation must have a "from" field', 'unprocessable')
      const source = pointer(from)
      const moved = read(document, source)
      return add(remove(document, source, budget), to, moved, budget)
    }
    case 'copy':
      if (from === undefined) throw new PatchError('a copy operation must have a "from" field', 'unprocessable')
      return add(document, to, charged(copied(document, pointer(from)), budget), budget)
    case 'test':
      if (!same(tested(document, to), value ?? null)) throw new FailedTestError(`testing value ${path} failed`, 'unprocessable')
      return document
    default:
      throw new PatchError(`Unexpected kind: ${op}`, 'unprocessable')
  }
}

/** Copies a value and charges the budget, because copying a document into itself doubles its size each time. */
function charged(value: JsonValue, budget: Budget): JsonValue {
  assertFlat(value)
  const text = stringifyJson(value)
  budget.bytes -= text.length
  if (budget.bytes < 0)
    throw new PatchError(
      `Unable to complete the copy, the accumulated size increase of copy is more than ${copiedBytesMax}`,
      'unprocessable',
    )
  return parseJson(text) as JsonValue
}

function wholeDocument(value: JsonValue | undefined): JsonValue {
  if (typeof value !== 'object') throw new PatchError('replace operation value must be object or array', 'unprocessable')
  return cloneJson(value)
}

/** Parses a JSON pointer (RFC 6901), ignoring any text before the first slash. The only valid path without a slash is "", the root. */
function pointer(path: string): string[] {
  if (path === '') return []
  const parts = path.split('/')
  if (parts.length === 1) throw missing(parts)
  return parts.slice(1).map((part) => part.replace(/~1/g, '/').replace(/~0/g, '~'))
}

function readOrAbsent(document: JsonValue, path: readonly string[]): JsonValue | undefined {
  let value: JsonValue | undefined = document
  for (const part of path) {
    if (Array.isArray(value)) value = /^[-+]?\d+$/.test(part) ? value.at(Number(part)) : undefined
    else if (isObject(value)) value = Object.hasOwn(value, part) ? value[part] : undefined
    else return undefined
  }
  return value
}

function read(document: JsonValue, path: readonly string[]): JsonValue {
  const value = readOrAbsent(document, path)
  if (value === undefined) throw missing(path)
  return value
}

/** A missing field is copied as null, but a missing list item is an error. */
function copied(document: JsonValue, path: readonly string[]): JsonValue {
  const value = readOrAbsent(document, path)
  if (value !== undefined && path.length > 0) return value
  if (!isObject(parentOf(document, path))) throw missing(path)
  return null
}

/** Like `copied`, but also accepts the root. */
function tested(document: JsonValue, path: readonly string[]): JsonValue {
  return path.length === 0 ? document : copied(document, path)
}

function parentOf(document: JsonValue, path: readonly string[]): JsonObject | JsonValue[] {
  if (path.length === 0) throw missing(path)
  const parent = readOrAbsent(document, path.slice(0, -1))
  if (!isObject(parent) && !Array.isArray(parent)) throw missing(path)
  return parent
}

function add(document: JsonValue, path: readonly string[], value: JsonValue, budget: Budget): JsonValue {
  const parent = parentOf(document, path)
  const last = path[path.length - 1] as string
  if (Array.isArray(parent)) splice(parent, last === '-' ? parent.length : indexIn(parent, last, path, 1), 0, [value], budget)
  else setMember(parent, last, value)
  return document
}

function set(document: JsonValue, path: readonly string[], value: JsonValue): JsonValue {
  const parent = parentOf(document, path)
  const last = path[path.length - 1] as string
  if (Array.isArray(parent)) parent[indexIn(parent, last, path, 0)] = value
  else setMember(parent, last, value)
  return document
}

function remove(document: JsonValue, path: readonly string[], budget: Budget): JsonValue {
  const parent = parentOf(document, path)
  read(document, path)
  const last = path[path.length - 1] as string
  if (Array.isArray(parent)) splice(parent, indexIn(parent, last, path, 0), 1, [], budget)
  else delete parent[last]
  return document
}

function splice(list: JsonValue[], at: number, gone: number, added: readonly JsonValue[], budget: Budget): void {
  budget.items -= list.length - at
  if (budget.items < 0) throw new PatchError('the patch has too many operations on long lists', 'unprocessable')
  list.splice(at, gone, ...added)
}

function indexIn(list: readonly JsonValue[], part: string, path: readonly string[], beyond: 0 | 1): number {
  const index = /^[-+]?\d+$/.test(part) ? Number(part) : Number.NaN
  const size = list.length + beyond
  if (!(index < size && index >= -size)) throw missing(path)
  return index < 0 ? index + size : index
}

function missing(path: readonly string[]): PatchError {
  return new PatchError(`jsonpatch: doc is missing path: "/${path.join('/')}": missing value`, 'unprocessable')
}

function same(a: JsonValue, b: JsonValue): boolean {
  if (a === b) return true
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, i) => same(item, b[i] as JsonValue))
  if (!isObject(a) || !isObject(b)) return false
  const keys = Object.keys(a)
  return (
    keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && same(a[key] as JsonValue, b[key] as JsonValue))
  )
}
