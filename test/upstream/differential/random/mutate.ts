/** Changes an object at places that its schema describes. */
import { cloneJson } from '../../../../src/api/clone-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { isObject } from '../../../../src/api/patch/json.js'
import type { Field, Schema, StructSchema } from '../../../../src/api/schema/schema.js'
import { runLabel } from './step.js'
import { fieldValue, mapKey, newValue, type Source } from './values.js'

/** A field that an object has or could have. */
interface Place {
  readonly parent: JsonObject
  readonly struct: StructSchema
  readonly field: Field
  readonly path: string
}

export function* placesOf(schema: Schema, value: JsonValue | undefined, path = ''): Generator<Place> {
  if (schema.kind === 'scalar' || typeof value !== 'object' || value === null) return
  if (schema.kind !== 'struct') {
    for (const element of Object.values(value)) yield* placesOf(schema.element, element, path)
  } else if (isObject(value)) {
    for (const field of schema.fields) {
      yield { parent: value, struct: schema, field, path: `${path}.${field.name}` }
      yield* placesOf(field.schema, value[field.name], `${path}.${field.name}`)
    }
  }
}

/** Most changes go to the part of the object that the request is about. Every kind has the same metadata, so it gets few. */
function weightOf({ path, parent, field }: Place, focus: string): number {
  if (/^\.(apiVersion|kind|metadata)$/.test(path)) return 0
  if (/^\.metadata\.(labels|annotations|finalizers|ownerReferences)/.test(path)) return 0.2
  if (path.includes('.metadata.')) return 0.03
  const isInFocus = focus === '' ? !path.startsWith('.status') : path.startsWith(focus)
  const isLeaf = field.schema.kind === 'scalar'
  const weight = parent[field.name] === undefined ? (isLeaf ? 1 : 2) : field.schema.kind === 'struct' ? 0.3 : 1.5
  return isInFocus ? weight : weight / 50
}

function change(source: Source, { parent, struct, field }: Place): void {
  const { dice } = source
  const { name, schema } = field
  const current = parent[name]
  if (dice.chance(0.02)) Object.assign(parent, dice.pick<JsonObject>([{ [name]: null }, { unknownField: 1 }]))
  else if (current !== undefined && dice.chance(0.2)) delete parent[name]
  else if (schema.kind === 'list' && Array.isArray(current) && current.length > 0 && dice.chance(0.7)) {
    if (dice.chance(0.2)) current.splice(dice.below(current.length), 1)
    else if (dice.chance(0.1)) current.reverse()
    else current.push(dice.chance(0.2) ? cloneJson(dice.pick(current)) : newValue(source, schema.element, field))
  } else if (schema.kind === 'map' && isObject(current) && dice.chance(0.8))
    current[mapKey(dice, field)] = newValue(source, schema.element, field)
  else parent[name] = fieldValue(source, struct, field)
}

/** Returns a copy with `count` changes, most of them under the path `focus`. The copy keeps the label that marks its run. */
export function mutated(source: Source, schema: StructSchema, object: JsonObject, count: number, focus = ''): JsonObject {
  const copy = cloneJson(object)
  for (let done = 0; done < count; done++) {
    const place = source.dice.weighted([...placesOf(schema, copy)], (each) => weightOf(each, focus))
    change(source, place)
  }
  const [before, after] = [object['metadata'], copy['metadata']]
  if (isObject(before) && isObject(before['labels']) && isObject(after))
    after['labels'] = { ...(after['labels'] as JsonObject), [runLabel]: before['labels'][runLabel] ?? null }
  return copy
}
