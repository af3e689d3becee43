import { repeatedIndexes } from '../../../api/lists.js'
import { jsonKey } from '../../../api/same-json.js'
import type { Toleration } from '../../../api/types/core-v1.js'

/** Comparing all pairs is quadratic. A longer list keeps its redundant tolerations, which do not change what the pod tolerates. */
const comparedMax = 1000

/** Removes the tolerations that another one covers, and keeps the first of any duplicates. */
export function mergeTolerations(all: readonly Toleration[]): Toleration[] {
  const repeated = repeatedIndexes(all.map(jsonKey))
  const unique = all.filter((_, i) => !repeated.has(i))
  if (unique.length > comparedMax) return unique
  const merged: Toleration[] = []
  for (const [i, toleration] of unique.entries()) {
    const isCovered = merged.some((kept) => covers(kept, toleration)) || unique.some((later, j) => j > i && covers(later, toleration))
    if (!isCovered) merged.push(toleration)
  }
  return merged
}

/** Returns true if `wide` tolerates every taint that `narrow` does. An empty effect is a wildcard, as is an empty key with Exists. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  const exists = wide.operator === 'Exists'
  if ((wide.key ?? '') !== (narrow.key ?? '') && (wide.key || !exists)) return false
  if (wide.effect && wide.effect !== narrow.effect) return false
  if (wide.effect === 'NoExecute' && wide.tolerationSeconds !== undefined)
    if (narrow.tolerationSeconds === undefined || narrow.tolerationSeconds > wide.tolerationSeconds) return false
  if (exists) return true
  return (wide.operator ?? 'Equal') === 'Equal' && narrow.operator === 'Equal' && (wide.value ?? '') === (narrow.value ?? '')
}
