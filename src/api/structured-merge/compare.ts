/** Computes the field sets that differ between two objects (structured-merge-diff's Compare). It skips shared subtrees. */
import { holdsEmptiedInList } from '../codec/emptied.js'
import { ownMember, sameJson } from '../same-json.js'
import { fieldElement, isEmptyMap, isInvalidElement, itemElement, type Members } from './elements.js'
import { markSettled } from './field-order.js'
import { type FieldTree, leaf } from './field-tree.js'
import type { ListType, MapType, MergeType } from './merge-type.js'
import { Shape, shapeLengthMax } from './shapes.js'

export interface Comparison {
  /** Fields that are new or have another value. */
  readonly changed: FieldTree | undefined
  /** Fields that no longer exist. */
  readonly removed: FieldTree | undefined
}

interface Pair {
  changed: FieldTree | undefined
  removed: FieldTree | undefined
}

/** Fields that are never owned, or that this endpoint does not write. */
export interface Unowned {
  readonly top: ReadonlySet<string>
  readonly metadata: ReadonlySet<string>
}

/** A list item has no valid key, so its ownership cannot be tracked. */
export class NamelessItemError extends Error {}

function nameOf(type: ListType, item: unknown): string {
  const element = itemElement(type, item)
  if (isInvalidElement(element)) throw new NamelessItemError(element.slice(1))
  return element
}

const noNames: ReadonlySet<string> = new Set()
const everything: Unowned = { top: noNames, metadata: noNames }

export function compareObjects(type: MergeType, before: Members, after: Members, unowned: Unowned = everything): Comparison {
  const result: Pair = { changed: undefined, removed: undefined }
  if (!type.map) return result
  compareMembers(type.map, before, after, result, unowned)
  return result
}

/** `unowned` applies only to this level. */
function compareMembers(type: MapType, before: Members, after: Members, into: Pair, unowned?: Unowned): void {
  for (const name in after) {
    const value = after[name]
    const old = ownMember(before, name)
    if (old === value || unowned?.top.has(name)) continue
    if (unowned && name === 'metadata') compareMetadata(type, old as Members | undefined, value as Members | undefined, into, unowned)
    else addTo(into, name, compareValues(memberType(type, name), old, value))
  }
  for (const name in before) {
    if (ownMember(after, name) !== undefined || before[name] === undefined || unowned?.top.has(name)) continue
    addTo(into, name, compareValues(memberType(type, name), before[name], undefined))
  }
}

/** The type of a field that the schema does not declare. */
const unknownType: MergeType = {}

function memberType(type: MapType, name: string): MergeType {
  return type.declared(name) ?? type.others() ?? unknownType
}

const nothing: Members = {}

function compareMetadata(type: MapType, before: Members = nothing, after: Members = nothing, into: Pair, unowned: Unowned): void {
  const map = type.declared('metadata')?.map
  if (!map) return addTo(into, 'metadata', compareValues(memberType(type, 'metadata'), before, after))
  const inner: Pair = { changed: undefined, removed: undefined }
  compareMembers(map, before, after, inner, { top: unowned.metadata, metadata: noNames })
  addTo(into, 'metadata', inner)
}

function addTo(into: Pair, name: string, inner: Pair | undefined): void {
  if (inner) addElement(into, fieldElement(name), inner)
}

function addElement(into: Pair, element: string, inner: Pair): void {
  if (inner.changed) (into.changed ??= {})[element] = inner.changed
  if (inner.removed) (into.removed ??= {})[element] = inner.removed
}

const changedLeaf: Pair = Object.freeze({ changed: leaf, removed: undefined })

/** Returns undefined if the values are equal. An undefined argument is absent, while null is present but empty. */
function compareValues(type: MergeType, before: unknown, after: unknown): Pair | undefined {
  if (before === after) return undefined
  if (before === undefined) return { changed: wholeFields(type, after), removed: undefined }
  if (after === undefined) return { changed: undefined, removed: wholeFields(type, before) }
  const old = kindOf(before)
  const next = kindOf(after)
  if (old === 'scalar' || next === 'scalar') return old === next ? changedLeaf : ofOtherKind(type, before, after)
  const kind = old === 'null' ? next : old
  if (next !== 'null' && next !== kind) return ofOtherKind(type, before, after)
  if (kind === 'map' && type.map && !type.map.isAtomic) return compareMaps(type.map, before as Members | null, after as Members | null)
  if (kind === 'list' && type.list && type.list.relation !== 'atomic')
    return compareLists(type.list, before as readonly unknown[] | null, after as readonly unknown[] | null)
  // Lists in atomic values are compared exactly, so an empty field that decoding dropped counts as a change.
  return sameJson(before, after) && !holdsEmptiedInList(after) ? undefined : changedLeaf
}

function kindOf(value: unknown): 'scalar' | 'list' | 'map' | 'null' {
  if (typeof value !== 'object') return 'scalar'
  if (value === null) return 'null'
  return Array.isArray(value) ? 'list' : 'map'
}

/** Handles a value whose type changed. The old value's fields are removed and the new value's are added. */
function ofOtherKind(type: MergeType, before: unknown, after: unknown): Pair {
  const isGranular = (value: unknown) => kindOf(value) === 'map' && type.map && !type.map.isAtomic && !isEmptyMap(value as Members)
  const gone = isGranular(before) ? { ...wholeFields(type, before) } : undefined
  if (gone) delete gone['.']
  return { changed: isGranular(after) ? wholeFields(type, after) : leaf, removed: gone }
}

function compareMaps(type: MapType, before: Members | null, after: Members | null): Pair | undefined {
  const old = before ?? nothing
  const next = after ?? nothing
  // A change between null and empty is a change to the field itself.
  if (isEmptyMap(old) && isEmptyMap(next)) return before === null || after === null ? changedLeaf : undefined
  const result: Pair = { changed: undefined, removed: undefined }
  compareMembers(type, old, next, result)
  return result.changed || result.removed ? result : undefined
}

const noItems: readonly unknown[] = []

function compareLists(type: ListType, before: readonly unknown[] | null, after: readonly unknown[] | null): Pair | undefined {
  const old = before ?? noItems
  const next = after ?? noItems
  if (old.length === 0 && next.length === 0) return before === null || after === null ? changedLeaf : undefined
  if (sameJson(old, next) && !holdsEmptiedInList(next)) return undefined
  const result: Pair = { changed: undefined, removed: undefined }
  const known = itemsByElement(type, old)
  const wanted = itemsByElement(type, next)
  wanted.forEach((items, element) => compareItems(type, element, known.get(element) ?? noItems, items, result))
  known.forEach((items, element) => wanted.has(element) || compareItems(type, element, items, noItems, result))
  return result.changed || result.removed ? result : undefined
}

function itemsByElement(type: ListType, items: readonly unknown[]): Map<string, unknown[]> {
  const byElement = new Map<string, unknown[]>()
  for (const item of items) {
    const element = nameOf(type, item)
    const same = byElement.get(element)
    if (same) same.push(item)
    else byElement.set(element, [item])
  }
  return byElement
}

/** Items with duplicate keys are compared together, as one atomic field. */
function compareItems(type: ListType, element: string, before: readonly unknown[], after: readonly unknown[], into: Pair): void {
  const wasTwice = before.length > 1
  const isTwice = after.length > 1
  if (wasTwice && isTwice) {
    if (!sameJson(before, after)) addElement(into, element, changedLeaf)
    return
  }
  const single = compareValues(type.item(), wasTwice ? undefined : before[0], isTwice ? undefined : after[0])
  if (single && !(isTwice && before.length === 0) && !(wasTwice && after.length === 0)) addElement(into, element, single)
  if (wasTwice) addElement(into, element, { changed: undefined, removed: leaf })
  if (isTwice) addElement(into, element, changedLeaf)
}

/** Returns the field set of an added or removed value, including the value itself. */
function wholeFields(type: MergeType, value: unknown): FieldTree {
  if (typeof value !== 'object' || value === null) return leaf
  return (Array.isArray(value) ? wholeList(type.list, value) : wholeMap(type.map, value as Members)) ?? leaf
}

function wholeMap(type: MapType | undefined, members: Members): FieldTree | undefined {
  if (!type || type.isAtomic) return undefined
  const names = Object.keys(members)
  if (names.length > shapeLengthMax) return wholeLargeMap(type, members, names)
  let shape = Shape.empty()
  for (const name of names) {
    const value = members[name]
    if (value !== undefined)
      shape = shape.and(fieldElement(name), typeof value === 'object' ? wholeFields(memberType(type, name), value) : leaf)
  }
  return shape.fields()
}

/** Builds the set directly in its final order, which takes a third of the time that going through shapes would. */
function wholeLargeMap(type: MapType, members: Members, names: string[]): FieldTree {
  const fields: FieldTree = { '.': leaf }
  for (const name of names.sort()) {
    const value = members[name]
    if (value !== undefined) fields[`f:${name}`] = typeof value === 'object' ? wholeFields(memberType(type, name), value) : leaf
  }
  return markSettled(fields)
}

function wholeList(type: ListType | undefined, items: readonly unknown[]): FieldTree | undefined {
  if (!type || type.relation === 'atomic') return undefined
  if (items.length > shapeLengthMax && type.relation === 'set' && items.every((item) => typeof item === 'string'))
    return wholeLargeSet(type, items)
  let shape = Shape.empty()
  const itemType = type.item()
  for (const item of items) shape = shape.and(nameOf(type, item), wholeFields(itemType, item))
  return shape.fields()
}

/** Sorting the strings themselves is several times as fast as sorting their path elements. */
function wholeLargeSet(type: ListType, items: readonly string[]): FieldTree {
  const fields: FieldTree = { '.': leaf }
  for (const item of items.toSorted()) fields[nameOf(type, item)] = leaf
  return markSettled(fields)
}
