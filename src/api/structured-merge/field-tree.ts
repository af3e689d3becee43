/**
 * A field set in FieldsV1 form, with fields as "f:name" and list items as "k:{keys}" or "v:value". A node belongs to the set if it is empty
 * or has the child ".". Sets are immutable, and results share subtrees with their arguments.
 */
import { abbreviate, lengthMax } from '../error-limits.js'
import { elementText, elementValues } from './elements.js'
import type { MergeType } from './merge-type.js'

export interface FieldTree {
  [element: string]: FieldTree
}

const self = '.'
/** The shared node for a field without children. */
export const leaf: FieldTree = Object.freeze({})

/** V8 collects all keys before a `for in` starts, so nodes with many members are remembered instead of enumerated again. */
const largeTrees = new WeakSet<FieldTree>()
const largeSize = 128

export function isLeaf(tree: FieldTree): boolean {
  if (tree === leaf) return true
  if (self in tree || largeTrees.has(tree)) return false
  let size = 0
  for (const _ in tree) if (++size === largeSize) break
  if (size === largeSize) largeTrees.add(tree)
  return size === 0
}

export function isMember(tree: FieldTree): boolean {
  return self in tree || isLeaf(tree)
}

/** Returns the set with its root node included. */
export function withSelf(tree: FieldTree | undefined): FieldTree {
  if (!tree) return leaf
  return isMember(tree) ? tree : { [self]: leaf, ...tree }
}

/** Replaces a node whose only child is "." with a leaf. */
function trimmed(tree: FieldTree | undefined): FieldTree | undefined {
  return tree && isOnlySelf(tree) ? leaf : tree
}

function isOnlySelf(tree: FieldTree): boolean {
  if (!(self in tree)) return false
  for (const element in tree) if (element !== self) return false
  return true
}

export function union(a: FieldTree, b: FieldTree): FieldTree {
  if (a === b) return a
  const aLeaf = isLeaf(a)
  const bLeaf = isLeaf(b)
  if (aLeaf && bLeaf) return a
  if (aLeaf || bLeaf) return withSelf(aLeaf ? b : a)
  let result: FieldTree | undefined
  for (const element in b) {
    const other = a[element]
    const both = other ? union(other, b[element] as FieldTree) : (b[element] as FieldTree)
    if (both !== other) (result ??= { ...a })[element] = both
  }
  return result ?? a
}

/** Returns the union of one or more sets. Merging halves avoids copying the growing result once per set. */
export function unionAll(trees: readonly FieldTree[]): FieldTree {
  if (trees.length === 1) return trees[0] as FieldTree
  const half = trees.length >> 1
  return union(unionAll(trees.slice(0, half)), unionAll(trees.slice(half)))
}

/** Returns the fields of `a` that are not in `b`, or undefined if there are none. */
export function difference(a: FieldTree, b: FieldTree): FieldTree | undefined {
  const isInA = isMember(a)
  const isInB = isMember(b)
  let result: FieldTree | undefined
  let changed = isInA && isInB
  if (isInA && !isInB && !isLeaf(a)) result = { [self]: leaf }
  for (const element in a) {
    if (element === self) continue
    const mine = a[element] as FieldTree
    const theirs = b[element]
    const left = theirs ? difference(mine, theirs) : mine
    if (left !== mine) changed = true
    if (left) (result ??= {})[element] = left
  }
  if (!changed) return a
  return trimmed(result)
}

/** Returns the fields in both sets, or undefined if there are none. */
export function intersection(a: FieldTree, b: FieldTree): FieldTree | undefined {
  if (a === b) return a
  let result: FieldTree | undefined = isMember(a) && isMember(b) ? { [self]: leaf } : undefined
  for (const element in a) {
    const other = element === self ? undefined : b[element]
    const both = other && intersection(a[element] as FieldTree, other)
    if (both) (result ??= {})[element] = both
  }
  return trimmed(result)
}

/** Returns whether every field of `a` is in `b`. */
export function isSubset(a: FieldTree, b: FieldTree): boolean {
  if (a === b) return true
  if (isMember(a) && !isMember(b)) return false
  for (const element in a) {
    if (element === self) continue
    const other = b[element]
    if (!other || !isSubset(a[element] as FieldTree, other)) return false
  }
  return true
}

export function hasPath(tree: FieldTree, path: readonly string[]): boolean {
  const end = subtree(tree, path)
  return end !== undefined && isMember(end)
}

function subtree(tree: FieldTree, path: readonly string[]): FieldTree | undefined {
  let at: FieldTree | undefined = tree
  for (const element of path) at = at?.[element]
  return at
}

/** The set of one field. */
export function setOfPath(path: readonly string[]): FieldTree {
  return path.reduceRight<FieldTree>((below, element) => ({ [element]: below }), leaf)
}

/** Returns the paths of all fields for messages. At each level, direct members come before nested ones. */
export function pathTexts(tree: FieldTree, at = '', into: string[] = []): string[] {
  for (const element in tree) if (element !== self && isMember(tree[element] as FieldTree)) into.push(at + elementText(element))
  for (const element in tree)
    if (element !== self) pathTexts(tree[element] as FieldTree, abbreviate(at + elementText(element), lengthMax.name), into)
  return into
}

/** Adds to the set each declared struct field that has a descendant in it. Map keys are not added. */
export function withNamedFields(tree: FieldTree, type: MergeType | undefined): FieldTree {
  let result: FieldTree | undefined
  for (const element in tree) {
    const inner = tree[element] as FieldTree
    if (element === self || isLeaf(inner)) continue
    const named = element.startsWith('f:') ? type?.map?.declared(element.slice(2)) : undefined
    const below = element.startsWith('f:') ? (named ?? type?.map?.others()) : type?.list?.item()
    const wider = withNamedFields(inner, below)
    const next = named ? withSelf(wider) : wider
    if (next !== inner) (result ??= { ...tree })[element] = next
  }
  return result ?? tree
}

/** Returns whether a client's value is valid FieldsV1. */
export function isFieldTree(value: unknown): value is FieldTree {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  for (const element in value) if (!isElement(element) || !isFieldTree((value as FieldTree)[element])) return false
  return true
}

function isElement(element: string): boolean {
  return element === self || element.startsWith('f:') || elementValues(element) !== undefined
}

/**
 * Reconciles a set with the current schema. If a field has become atomic, owning a part of it becomes owning all of it. A field that has
 * become granular keeps its ownership.
 */
export function reconciled(tree: FieldTree, type: MergeType | undefined): FieldTree {
  let result: FieldTree | undefined
  for (const element in tree) {
    const inner = tree[element] as FieldTree
    if (element === self || isLeaf(inner)) continue
    const below = element.startsWith('f:')
      ? (type?.map?.declared(element.slice(2)) ?? type?.map?.others())
      : type?.list?.relation === 'keyed'
        ? type.list.item()
        : undefined
    // A deduced type does not depend on the schema.
    if (!below || (below.scalar && below.map)) continue
    const isAtomic = below.map ? below.map.isAtomic : below.list?.relation === 'atomic'
    const next = isAtomic ? leaf : reconciled(inner, below)
    if (next !== inner) (result ??= { ...tree })[element] = next
  }
  return result ?? tree
}
