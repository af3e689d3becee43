/** Returns the index of the first item whose key is not before `key`, or the length if there is none. The items must be sorted by key. */
export function lowerBound(items: readonly { readonly key: string }[], key: string): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((items[middle] as { readonly key: string }).key < key) low = middle + 1
    else high = middle
  }
  return low
}
