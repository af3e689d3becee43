/** Validates uniqueness in lists of type set or map (KEP-2066). */
import { jsonKey } from '../same-json.js'
import { sortedMembers } from '../sorted-members.js'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { compileWalk, type ValueCheck } from './schema-walk.js'

/** Returns a function that reports duplicate items, or undefined if the schema has no such lists. */
export function compileUniqueness(schema: JSONSchemaProps): ((value: object) => FieldError[]) | undefined {
  return compileWalk(schema, uniquenessCheck)
}

function uniquenessCheck(schema: JSONSchemaProps): ValueCheck | undefined {
  const listType = schema['x-kubernetes-list-type']
  const keys = schema['x-kubernetes-list-map-keys'] ?? []
  if (listType !== 'set' && (listType !== 'map' || keys.length === 0)) return undefined
  const isMap = listType === 'map'
  return (list, path) => {
    if (!Array.isArray(list)) return []
    const other = isMap ? list.findIndex((item) => typeof item !== 'object' || Array.isArray(item)) : -1
    // Without keys there is nothing to compare.
    if (other >= 0)
      return [
        {
          path: `${path()}[${other}]`,
          reason: 'FieldValueInvalid',
          value: list[other],
          detail: 'must be an object for an array of list-type map',
        },
      ]
    return repeated(list, (item) => (isMap ? keysText(item, keys) : jsonKey(item))).map((i) => ({
      path: `${path()}[${i}]`,
      reason: 'FieldValueDuplicate',
      value: sortedMembers(isMap ? keysOf(list[i], keys) : list[i]),
      detail: '',
    }))
  }
}

/** Returns the index of each duplicate's second occurrence. Items with the same `textOf` are duplicates. */
function repeated<T>(list: readonly T[], textOf: (item: T) => string): number[] {
  const times = new Map<string, number>()
  const indexes: number[] = []
  list.forEach((item, i) => {
    const text = textOf(item)
    const before = times.get(text) ?? 0
    times.set(text, before + 1)
    if (before === 1) indexes.push(i)
  })
  return indexes
}

type MapItem = Readonly<Record<string, unknown>> | null

function keysText(item: MapItem, keys: readonly string[]): string {
  return keys.map((key) => (item && Object.hasOwn(item, key) ? jsonKey(item[key]) : '')).join(',')
}

function keysOf(item: MapItem, keys: readonly string[]): unknown {
  return Object.fromEntries(keys.flatMap((key) => (item && Object.hasOwn(item, key) ? [[key, item[key]]] : [])))
}
