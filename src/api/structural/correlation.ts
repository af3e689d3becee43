/**
 * Pairs a value with its old value for validation ratcheting (KEP-4008). Fields are matched by name and map list items by key. An unknown
 * field counts as changed, as do its ancestors.
 */
import { stringifyJson } from '../codec/exact-json.js'
import { sameJson } from '../same-json.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { additionalOf, itemsOf } from './members.js'

type JsonMap = Readonly<Record<string, unknown>>
const isMap = (value: unknown): value is JsonMap => typeof value === 'object' && value !== null && !Array.isArray(value)

export class Correlation {
  readonly old: unknown
  readonly #value: unknown
  readonly #schema: JSONSchemaProps
  #isUnchanged: boolean | undefined
  #oldItems: ReadonlyMap<string, unknown> | undefined

  constructor(schema: JSONSchemaProps, value: unknown, old: unknown) {
    this.#schema = schema
    this.#value = value
    this.old = old
  }

  /** Returns undefined if the field is new or unknown. */
  member(name: string): Correlation | undefined {
    const { old } = this
    const value = this.#value
    if (!isMap(value) || !isMap(old) || !Object.hasOwn(value, name) || !Object.hasOwn(old, name)) return undefined
    const { properties = {}, additionalProperties } = this.#schema
    const additional = additionalProperties === true ? undefined : additionalOf(this.#schema)
    const schema = Object.hasOwn(properties, name) ? properties[name] : additional
    return schema && new Correlation(schema, value[name], old[name])
  }

  /** Returns undefined if the item is new or the list is not a map list. */
  item(index: number): Correlation | undefined {
    const { old } = this
    const keys = mapKeysOf(this.#schema)
    const schema = itemsOf(this.#schema)
    if (!keys || !schema || !Array.isArray(this.#value) || !Array.isArray(old)) return undefined
    this.#oldItems ??= byKey(old, keys)
    const item: unknown = this.#value[index]
    const key = keyOf(item, keys)
    const before = key === undefined ? undefined : this.#oldItems.get(key)
    return before === undefined ? undefined : new Correlation(schema, item, before)
  }

  isUnchanged(): boolean {
    return (this.#isUnchanged ??= this.#compare())
  }

  #compare(): boolean {
    const { old } = this
    const value = this.#value
    if (Array.isArray(value) && Array.isArray(old) && mapKeysOf(this.#schema))
      return value.length === old.length && value.every((_, i) => this.item(i)?.isUnchanged() === true)
    if (!isMap(value) || !isMap(old)) return sameJson(value, old)
    const names = Object.keys(value)
    return names.length === Object.keys(old).length && names.every((name) => this.member(name)?.isUnchanged() === true)
  }
}

function mapKeysOf(schema: JSONSchemaProps): readonly string[] | undefined {
  const keys = schema['x-kubernetes-list-map-keys'] ?? []
  return schema['x-kubernetes-list-type'] === 'map' && keys.length > 0 ? keys : undefined
}

/** Indexes items by key. The first of several duplicates wins. */
function byKey(items: readonly unknown[], keys: readonly string[]): ReadonlyMap<string, unknown> {
  const found = new Map<string, unknown>()
  for (const item of items) {
    const key = keyOf(item, keys)
    if (key !== undefined && !found.has(key)) found.set(key, item)
  }
  return found
}

/** Returns undefined if a key field is missing or is not a scalar. */
function keyOf(item: unknown, keys: readonly string[]): string | undefined {
  if (!isMap(item)) return undefined
  const values = keys.map((key) => (Object.hasOwn(item, key) ? item[key] : undefined))
  return values.some((value) => value === undefined || typeof value === 'object') ? undefined : stringifyJson(values)
}
