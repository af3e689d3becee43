/** Expresses the change between two objects as each type of patch. */
import { cloneJson } from '../../../../src/api/clone-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { isObject } from '../../../../src/api/patch/json.js'
import { sameJson } from '../../../../src/api/same-json.js'
import type { StructSchema } from '../../../../src/api/schema/schema.js'
import type { Dice } from './dice.js'
import { placesOf } from './mutate.js'

const changedKeys = (from: JsonObject, to: JsonObject): string[] =>
  Object.keys({ ...from, ...to }).filter((key) => !sameJson(from[key], to[key]))

export function mergePatchOf(from: JsonObject, to: JsonObject): JsonObject {
  const entryOf = (key: string): [string, JsonValue] => {
    const [before, after] = [from[key], to[key]]
    return [key, isObject(before) && isObject(after) ? mergePatchOf(before, after) : (after ?? null)]
  }
  return Object.fromEntries(changedKeys(from, to).map(entryOf))
}

function operationsOf(from: JsonValue | undefined, to: JsonValue | undefined, path: string): JsonObject[] {
  if (sameJson(from, to)) return []
  if (to === undefined) return [{ op: 'remove', path }]
  if (from === undefined) return [{ op: 'add', path, value: to }]
  if (isObject(from) && isObject(to))
    return changedKeys(from, to).flatMap((key) => operationsOf(from[key], to[key], `${path}/${key.replaceAll('/', '~1')}`))
  if (Array.isArray(from) && Array.isArray(to) && to.length >= from.length)
    return to.flatMap((item, index) => operationsOf(from[index], item, `${path}/${index}`))
  return [{ op: 'replace', path, value: to }]
}

const otherOperations: readonly JsonObject[] = [
  { op: 'test', path: '/metadata/labels/a', value: 'a' },
  { op: 'copy', from: '/metadata/labels', path: '/metadata/annotations' },
  { op: 'move', from: '/metadata/labels/a', path: '/metadata/labels/b' },
  { op: 'add', path: '/metadata/finalizers/-', value: 'example.com/c' },
]

export function jsonPatchOf(dice: Dice, from: JsonObject, to: JsonObject): JsonObject[] {
  return [...operationsOf(from, to, ''), ...(dice.chance(0.15) ? [dice.pick(otherOperations)] : [])]
}

/** Returns a merge patch that sometimes has one of the directives that kubectl sends. */
export function strategicPatchOf(dice: Dice, schema: StructSchema, from: JsonObject, to: JsonObject): JsonObject {
  const patch = cloneJson(mergePatchOf(from, to))
  const places = [...placesOf(schema, patch)].filter(({ parent, field }) => parent[field.name] && field.schema.kind !== 'scalar')
  if (places.length === 0 || dice.chance(0.6)) return patch
  const { parent, field } = dice.pick(places)
  const { name, mergeKey, patchStrategy } = field
  const value = parent[name]
  if (isObject(value) && patchStrategy === 'retainKeys') value['$retainKeys'] = Object.keys(value)
  else if (isObject(value) && name !== 'metadata' && name !== 'labels') value['$patch'] = dice.pick(['replace', 'delete'])
  else if (Array.isArray(value) && mergeKey) {
    const keys = value.filter(isObject).map((item) => ({ [mergeKey]: item[mergeKey] ?? null }))
    if (dice.chance(0.4)) parent[`$setElementOrder/${name}`] = keys
    else parent[name] = dice.chance(0.5) ? [...value, { $patch: 'replace' }] : keys.slice(0, 1).map((key) => ({ ...key, $patch: 'delete' }))
  } else if (Array.isArray(value) && patchStrategy === 'merge') {
    parent[`$deleteFromPrimitiveList/${name}`] = value.slice(0, 1)
    delete parent[name]
  }
  return patch
}
