/** The order that structured-merge-diff writes a set of fields in: the field itself, members by name, then items by their keys or value. */
import { elementValues } from './elements.js'
import { type FieldTree, leaf } from './field-tree.js'

const settledTrees = new WeakSet<FieldTree>()

/** Returns a frozen set with these members in order, which `inOrder` skips. Each member must be a leaf or settled itself. */
export function settled(members: ReadonlyMap<string, FieldTree>): FieldTree {
  const tree: FieldTree = {}
  for (const element of sortedElements([...members.keys()])) tree[element] = members.get(element) as FieldTree
  return markSettled(Object.freeze(tree))
}

/** Records that a set is in order at every level and will not change. */
export function markSettled(tree: FieldTree): FieldTree {
  settledTrees.add(tree)
  return tree
}

/** Sorts a field set. Returns the same tree if it is already sorted, as stored sets are. */
export function inOrder(tree: FieldTree): FieldTree {
  if (tree === leaf || settledTrees.has(tree)) return tree
  let last: string | undefined
  let isSorted = true
  let moved: Map<string, FieldTree> | undefined
  for (const element in tree) {
    if (isSorted && last !== undefined && compareElements(last, element) > 0) isSorted = false
    last = element
    const fields = tree[element] as FieldTree
    const ordered = inOrder(fields)
    if (ordered !== fields) (moved ??= new Map()).set(element, ordered)
  }
  if (isSorted && !moved) return tree
  const elements = Object.keys(tree)
  const result: FieldTree = {}
  for (const element of isSorted ? elements : sortedElements(elements))
    result[element] = moved?.get(element) ?? (tree[element] as FieldTree)
  return result
}

const kinds = '.fkvi'

function sortedElements(elements: string[]): string[] {
  // The default order is right for member names, and several times faster than a comparison function.
  if (elements.every((element) => element === '.' || element.startsWith('f'))) return elements.sort()
  const parsed = new Map(elements.map((element) => [element, elementValues(element)]))
  const valuesOf = (element: string) => parsed.get(element)
  return elements.sort((a, b) => compareElements(a, b, valuesOf))
}

function compareElements(a: string, b: string, valuesOf = elementValues): number {
  const kind = a.charAt(0)
  const other = b.charAt(0)
  if (kind !== other) return kinds.indexOf(kind) - kinds.indexOf(other)
  if (kind === 'f') return a < b ? -1 : 1
  const values = valuesOf(a) ?? []
  const others = valuesOf(b) ?? []
  for (let i = 0; i < values.length && i < others.length; i++) {
    const difference = compareValues(values[i], others[i])
    if (difference !== 0) return difference
  }
  return values.length - others.length
}

const types = ['number', 'bigint', 'string', 'boolean', 'object']

function compareValues(a: unknown, b: unknown): number {
  if (a === b) return 0
  const isNumeric = (value: unknown) => typeof value === 'number' || typeof value === 'bigint'
  if (typeof a !== typeof b && !(isNumeric(a) && isNumeric(b))) return types.indexOf(typeof a) - types.indexOf(typeof b)
  return (a as string) < (b as string) ? -1 : 1
}
