/** Computes the field set of an object or an applied configuration. */
import { limitedCauses } from '../error-limits.js'
import { fieldElement, isEmptyMap, isInvalidElement, isMap, itemElement, type Members } from './elements.js'
import { type FieldTree, leaf } from './field-tree.js'
import type { ListType, MapType, MergeType } from './merge-type.js'
import { Shape } from './shapes.js'
import { fits, schemaViolations } from './schema-violations.js'

/** The object does not match its schema. As upstream, the message lists each error with its path. */
export class TypedError extends Error {
  override readonly name = 'TypedError'
}

/** Returns the fields of an applied configuration. Throws TypedError for a schema violation or a duplicate item. */
export function fieldsOfConfiguration(type: MergeType, object: Members): FieldTree | undefined {
  try {
    return fieldsOf(type, object, true, false)
  } catch (error) {
    if (!(error instanceof SchemaViolation)) throw error
    const found = schemaViolations(type, object)
    throw new TypedError(
      found.length === 1
        ? found[0]
        : ['errors:', ...limitedCauses(found, (message) => ({ message })).map(({ message }) => `  ${message}`)].join('\n'),
    )
  }
}

/** Signals a schema violation. A second pass finds the details for the message. */
class SchemaViolation extends Error {}

/** Returns the fields of an object without validating it. */
export function fieldsOfObject(type: MergeType, object: Members): FieldTree | undefined {
  return fieldsOf(type, object, false, false)
}

/** `strict` rejects schema violations and duplicate items. `own` includes the value itself in the set, in addition to its children. */
function fieldsOf(type: MergeType, value: unknown, strict: boolean, own: boolean): FieldTree | undefined {
  if (typeof value === 'object' && value !== null) {
    if (Array.isArray(value)) {
      if (type.list) return listFields(type.list, value, strict, own)
    } else if (type.map) return mapFields(type.map, value as Members, strict, own)
  } else if (value === null) {
    return own ? leaf : nullFields(type)
  } else if (type.scalar && fits(type.scalar, value)) return leaf
  if (strict) throw new SchemaViolation()
  return leaf
}

/** A null granular list or map adds no field here. Its parent records that it is present. */
function nullFields(type: MergeType): FieldTree | undefined {
  if (type.map) return type.map.isAtomic ? leaf : undefined
  if (type.scalar) return leaf
  return type.list?.relation === 'atomic' ? leaf : undefined
}

function listFields(list: ListType, items: readonly unknown[], strict: boolean, own: boolean): FieldTree | undefined {
  const itemType = list.item()
  if (list.relation === 'atomic') {
    if (!strict) return leaf
    for (const item of items) fieldsOf(itemType, item, true, false)
    return leaf
  }
  let shape = Shape.empty()
  const seen = strict && items.length > 1 ? new Set<string>() : undefined
  for (const item of items) {
    const element = itemElement(list, item)
    if (isInvalidElement(element) || seen?.has(element)) {
      if (strict) throw new SchemaViolation()
      continue
    }
    seen?.add(element)
    shape = shape.and(element, fieldsOf(itemType, item, strict, true) ?? leaf)
  }
  return own ? shape.fields() : shape.contents()
}

function mapFields(map: MapType, members: Members, strict: boolean, own: boolean): FieldTree | undefined {
  if (map.isAtomic && !strict) return leaf
  let shape = Shape.empty()
  for (const name in members) {
    const value = members[name]
    if (value === undefined) continue
    const declared = map.declared(name)
    const type = declared ?? map.others()
    if (!type) {
      if (strict) throw new SchemaViolation()
      continue
    }
    const isOwn = !declared || value === null || (isMap(value) && isEmptyMap(value))
    const field = fieldsOf(type, value, strict, isOwn)
    if (field && !map.isAtomic) shape = shape.and(fieldElement(name), field)
  }
  if (map.isAtomic) return leaf
  return own ? shape.fields() : shape.contents()
}
