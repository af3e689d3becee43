/** The fields that an object has, as a set: what an applied configuration speaks about. */
import { limitedCauses } from '../error-limits.js'
import { fieldElement, isEmptyMap, isFaulty, isMap, itemElement, type Members } from './elements.js'
import { type FieldTree, leaf } from './field-tree.js'
import type { ListType, MapType, MergeType } from './merge-type.js'
import { fits, misfitsOf } from './misfits.js'

/** The object does not fit its schema. The message has every misfit with its path, as upstream's does. */
export class TypedError extends Error {
  override readonly name = 'TypedError'
}

/** The fields of an applied configuration. Throws TypedError when it has members that the schema does not know, or items twice. */
export function fieldsOfConfiguration(type: MergeType, object: Members): FieldTree | undefined {
  try {
    return fieldsOf(type, object, true, false)
  } catch (error) {
    if (!(error instanceof Misfit)) throw error
    const found = misfitsOf(type, object)
    throw new TypedError(
      found.length === 1
        ? found[0]
        : ['errors:', ...limitedCauses(found, (message) => ({ message })).map(({ message }) => `  ${message}`)].join('\n'),
    )
  }
}

/** Something does not fit; what and where is found out for the message alone. */
class Misfit extends Error {}

/** The fields of an object as it is. */
export function fieldsOfObject(type: MergeType, object: Members): FieldTree | undefined {
  return fieldsOf(type, object, false, false)
}

/**
 * `strict`: a configuration must fit its schema, and name an item once; an object that is there is taken as it is. `own`: the value
 * is a field itself, besides what it holds.
 */
function fieldsOf(type: MergeType, value: unknown, strict: boolean, own: boolean): FieldTree | undefined {
  if (typeof value === 'object' && value !== null) {
    if (Array.isArray(value)) {
      if (type.list) return listFields(type.list, value, strict, own)
    } else if (type.map) return mapFields(type.map, value as Members, strict, own)
  } else if (value === null) {
    return own ? leaf : nullFields(type)
  } else if (type.scalar && fits(type.scalar, value)) return leaf
  if (strict) throw new Misfit()
  return leaf
}

/** A container that falls apart has no field of its own when it is null: its parent says that it is there. */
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
  let result: FieldTree | undefined
  let twice: Set<string> | undefined
  for (const item of items) {
    const element = itemElement(list, item)
    if (isFaulty(element)) {
      if (strict) throw new Misfit()
      continue
    }
    result ??= own ? { '.': leaf } : {}
    if (result[element] === undefined) {
      result[element] = fieldsOf(itemType, item, strict, true) ?? leaf
    } else {
      if (strict) throw new Misfit()
      ;(twice ??= new Set()).add(element)
    }
  }
  // Of an item that is there more than once only the item itself can be owned.
  if (result && twice) for (const element of twice) result[element] = leaf
  return result ?? (own ? leaf : undefined)
}

function mapFields(map: MapType, members: Members, strict: boolean, own: boolean): FieldTree | undefined {
  if (map.isAtomic && !strict) return leaf
  let result: FieldTree | undefined
  for (const name in members) {
    const value = members[name]
    if (value === undefined) continue
    const declared = map.declared(name)
    const type = declared ?? map.others()
    if (!type) {
      if (strict) throw new Misfit()
      continue
    }
    const isOwn = !declared || value === null || (isMap(value) && isEmptyMap(value))
    const field = fieldsOf(type, value, strict, isOwn)
    if (field) (result ??= own ? { '.': leaf } : {})[fieldElement(name)] = field
  }
  return map.isAtomic ? leaf : (result ?? (own ? leaf : undefined))
}
