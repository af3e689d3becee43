import { stringifyJson } from './codec/exact-json.js'
import { sortedMembers } from './sorted-members.js'

/** Deep equality of JSON values; a field that is undefined counts as absent. Order matters in arrays, not in objects. Pure. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a)) return Array.isArray(b) && sameItems(a, b)
  return !Array.isArray(b) && sameMembers(a as Members, b as Members)
}

/** Returns a text that is equal for two JSON values exactly when `sameJson` holds, for use as a key of a Set or Map. */
export function jsonKey(value: unknown): string {
  return stringifyJson(sortedMembers(value))
}

function sameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (!sameJson(a[i], b[i])) return false
  return true
}

type Members = Readonly<Record<string, unknown>>

/** Counts the fields instead of looking them up in both directions, because this runs several times in every write. */
function sameMembers(a: Members, b: Members): boolean {
  let surplus = 0
  for (const name in a) {
    const value = a[name]
    if (value === undefined) continue
    if (!sameJson(value, ownMember(b, name))) return false
    surplus++
  }
  for (const name in b) if (b[name] !== undefined) surplus--
  return surplus === 0
}

/** Returns an own property. Inherited properties are functions or "__proto__", so only those need the slower check. */
export function ownMember(object: Members, name: string): unknown {
  const value = object[name]
  if (typeof value !== 'function' && name !== '__proto__') return value
  return Object.hasOwn(object, name) ? value : undefined
}
