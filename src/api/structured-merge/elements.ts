/** The path elements of FieldsV1: "f:name", "k:{keys}" and "v:value". */
import { parseJson, stringifyJson } from '../codec/exact-json.js'
import type { ListType, MergeKey } from './merge-type.js'

export type Members = Readonly<Record<string, unknown>>

export function isMap(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function isEmptyMap(map: Members): boolean {
  for (const _ in map) return false
  return true
}

const fieldElements = new Map<string, string>()
/** The cache is bounded, because label and data keys are unlimited. */
const fieldElementsMax = 4096
/** Longer names are not cached, because an invalid name can be megabytes. */
const charactersMax = 300

export function fieldElement(name: string): string {
  let element = fieldElements.get(name)
  if (element === undefined) {
    element = `f:${name}`
    if (fieldElements.size < fieldElementsMax && name.length < charactersMax) fieldElements.set(name, element)
  }
  return element
}

const invalidMarker = 0x21

/** Returns an item's path element, or an error message prefixed with "!". */
export function itemElement(list: ListType, item: unknown): string {
  return list.relation === 'set' ? setElement(item) : keyElement(list.keys, item)
}

export function isInvalidElement(element: string): boolean {
  return element.charCodeAt(0) === invalidMarker
}

function setElement(item: unknown): string {
  if (item === null) return "!associative list without keys has an element that's an explicit null"
  if (typeof item === 'object')
    return Array.isArray(item)
      ? '!not supported: associative list with lists as elements'
      : "!associative list without keys has an element that's a map type"
  return `v:${stringifyJson(item)}`
}

/** Caches the elements for single string keys, which are common and repeat often. */
const remembered = new WeakMap<readonly MergeKey[], Map<string, string>>()
const rememberedMax = 1024

function keyElement(keys: readonly MergeKey[], item: unknown): string {
  if (item === null) return '!associative list with keys may not have a null element'
  if (!isMap(item)) return '!associative list with keys may not have non-map elements'
  const [only] = keys
  const value = only && keys.length === 1 ? item[only.name] : undefined
  if (typeof value !== 'string') return newKeyElement(keys, item)
  let known = remembered.get(keys)
  if (!known) remembered.set(keys, (known = new Map()))
  let element = known.get(value)
  if (element === undefined) {
    element = newKeyElement(keys, item)
    if (known.size < rememberedMax && value.length < charactersMax) known.set(value, element)
  }
  return element
}

function newKeyElement(keys: readonly MergeKey[], item: Members): string {
  let text = ''
  for (const { name, default: standard } of keys) {
    const own = item[name]
    const value = own === undefined ? standard : own
    if (value !== undefined) text += `${text === '' ? 'k:{' : ','}${JSON.stringify(name)}:${stringifyJson(value)}`
  }
  if (text === '') {
    const names = keys.map(({ name }) => JSON.stringify(name)).join(' ')
    return `!associative list with keys has an element that omits all key fields [${names}] (and doesn't have default values for any key fields)`
  }
  return `${text}}`
}

/** Returns whether two items have the same path element, without building it. */
export function isSameItem(list: ListType, a: unknown, b: unknown): boolean {
  if (list.relation === 'set') return a === b && typeof a !== 'object'
  if (!isMap(a) || !isMap(b)) return false
  let count = 0
  for (const { name, default: standard } of list.keys) {
    // Null is a key of its own, even if the key has a default.
    if (a[name] === null || b[name] === null) return false
    const value = a[name] ?? standard
    if (value !== (b[name] ?? standard) || typeof value === 'object') return false
    if (value !== undefined) count++
  }
  return count > 0
}

const knownValues = new Map<string, readonly unknown[] | undefined>()

/** Parses an item's path element into its key names and values, its value, or its index. Returns undefined if it is invalid. */
export function elementValues(element: string): readonly unknown[] | undefined {
  if (knownValues.has(element)) return knownValues.get(element)
  const values = readValues(element)
  if (knownValues.size < fieldElementsMax && element.length < charactersMax) knownValues.set(element, values)
  return values
}

function readValues(element: string): readonly unknown[] | undefined {
  if (!/^[kvi]:/.test(element)) return undefined
  try {
    const value = parseJson(element.slice(2))
    if (element.startsWith('k:')) return isMap(value) ? Object.entries(value).flat() : undefined
    return element.startsWith('v:') || Number.isSafeInteger(value) ? [value] : undefined
  } catch {
    return undefined
  }
}

/** Formats a path element for messages, as in ".name", `[name="web"]` or `[="value"]`. */
export function elementText(element: string): string {
  const value = element.slice(2)
  switch (element.slice(0, 2)) {
    case 'f:':
      return `.${value}`
    case 'v:':
      return `[=${value}]`
    case 'k:': {
      const keys = parseJson(value) as Record<string, unknown>
      const parts = Object.keys(keys).map((name) => `${name}=${stringifyJson(keys[name])}`)
      return `[${parts.join(',')}]`
    }
    default:
      return `[${value}]`
  }
}
