/** The order of a list after a strategic merge patch (design: preserve order in strategic merge patch). */
import type { JsonValue } from '../object.js'

/** Returns an item's merge key, or undefined if it has none. */
export type ItemKey = (item: JsonValue) => JsonValue | undefined

/**
 * Orders the patch's items as the patch does, and the other items as the live list does. The two sequences are interleaved in live order,
 * with new items first.
 */
export function mergeOrder(
  merged: readonly JsonValue[],
  patchOrder: readonly JsonValue[],
  liveOrder: readonly JsonValue[],
  keyOf: ItemKey,
): JsonValue[] {
  const inPatch = positions(patchOrder, keyOf)
  const inLive = positions(liveOrder, keyOf)
  const ranked = merged.map((item) => ({ item, patch: inPatch.get(keyOf(item)) ?? -1, live: inLive.get(keyOf(item)) ?? -1 }))
  const mine = ranked.filter(({ patch }) => patch >= 0).sort((a, b) => a.patch - b.patch)
  const others = ranked.filter(({ patch }) => patch < 0).sort((a, b) => (a.live < 0 || b.live < 0 ? 0 : a.live - b.live))
  const result: JsonValue[] = []
  let m = 0
  let o = 0
  while (m < mine.length || o < others.length) {
    const next = mine[m]
    const other = others[o]
    const otherFirst = !next || (other !== undefined && other.live >= 0 && next.live >= 0 && other.live < next.live)
    const taken = otherFirst ? others[o++] : mine[m++]
    if (taken) result.push(taken.item)
  }
  return result
}

/** Returns the index of the first item with each key. */
export function positions(list: readonly JsonValue[], keyOf: ItemKey): Map<JsonValue | undefined, number> {
  const known = new Map<JsonValue | undefined, number>()
  for (let index = list.length - 1; index >= 0; index--) {
    const key = keyOf(list[index] as JsonValue)
    if (key !== undefined) known.set(key, index)
  }
  return known
}
