/** Returns a copy with all object keys sorted, as Go serializes maps, so that equal values serialize identically. */
export function sortedMembers<T>(value: T): T
export function sortedMembers(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(sortedMembers)
  const names = Object.keys(value).sort()
  return Object.fromEntries(names.map((name) => [name, sortedMembers((value as Record<string, unknown>)[name])]))
}
