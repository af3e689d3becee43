/** List operations in linear time. A request can hold lists of 100,000 items, too long for a search per item. */

/** Returns the indexes of the items that equal an earlier item. */
export function repeatedIndexes<T>(items: readonly T[]): ReadonlySet<number> {
  const seen = new Set<T>()
  const repeated = new Set<number>()
  for (const [index, item] of items.entries()) {
    if (seen.has(item)) repeated.add(index)
    else seen.add(item)
  }
  return repeated
}

/** Returns the items grouped by key, each group in its original order. */
export function groupBy<T, K>(items: readonly T[] | undefined, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>()
  for (const item of items ?? []) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group) group.push(item)
    else groups.set(key, [item])
  }
  return groups
}

/** Appends the items to `list`. `push(...items)` would overflow the stack on a long list. */
export function append<T>(list: T[], items: readonly T[] | undefined): void {
  if (items) for (const item of items) list.push(item)
}
