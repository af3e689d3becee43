/** Validates uniqueness in lists of type set or map (KEP-2066). */
import { stringifyJson } from '../codec/exact-json.js'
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
    return repeated(isMap ? list.map((item) => keysOf(item, keys)) : list, path)
  }
}

/** Reports each duplicate value once, at its second occurrence. */
function repeated(list: readonly unknown[], path: () => string): FieldError[] {
  const times = new Map<string, number>()
  return list.flatMap((value, i): FieldError[] => {
    const text = stringifyJson(sortedMembers(value))
    const before = times.get(text) ?? 0
    times.set(text, before + 1)
    return before === 1 ? [{ path: `${path()}[${i}]`, reason: 'FieldValueDuplicate', value: sortedMembers(value), detail: '' }] : []
  })
}

function keysOf(item: Readonly<Record<string, unknown>> | null, keys: readonly string[]): unknown {
  return Object.fromEntries(keys.flatMap((key) => (item && Object.hasOwn(item, key) ? [[key, item[key]]] : [])))
}
