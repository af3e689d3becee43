import { isReady } from '../../api/conditions.js'
import type { Pod } from '../../api/types/core-v1.js'
import { readySinceMs, restartsOf } from '../../api/pods/pod-state.js'
import { deletionCostAnnotation } from '../../api/well-known.js'

const phaseRank: Readonly<Record<string, number>> = { Pending: 0, Unknown: 1, Running: 2 }

/**
 * Selects the pods to delete in a scale-down (KEP-2255 and the ReplicaSet documentation). In order, it prefers pods that are unscheduled,
 * pending, not ready, lower in deletion cost, on a node with more `related` pods, ready for less time, restarted more often, and newer.
 */
export function podsToDelete(pods: readonly Pod[], count: number, related: readonly Pod[], nowMs: number): Pod[] {
  if (count >= pods.length) return [...pods]
  const crowd = new Map<string, number>()
  for (const pod of related) {
    const node = pod.spec?.nodeName
    if (node) crowd.set(node, (crowd.get(node) ?? 0) + 1)
  }
  const ranked = pods.map((pod) => ({ pod, rank: rankOf(pod, crowd, nowMs) }))
  ranked.sort((a, b) => {
    for (let i = 0; i < a.rank.length; i++) {
      const difference = (a.rank[i] ?? 0) - (b.rank[i] ?? 0)
      if (difference !== 0) return difference
    }
    return 0
  })
  return ranked.slice(0, count).map(({ pod }) => pod)
}

/** Returns a sort key that is compared element by element. The lowest is deleted first. */
function rankOf(pod: Pod, crowd: ReadonlyMap<string, number>, nowMs: number): number[] {
  return [
    pod.spec?.nodeName ? 1 : 0,
    phaseRank[pod.status?.phase ?? 'Unknown'] ?? 1,
    isReady(pod) ? 1 : 0,
    deletionCost(pod),
    -(crowd.get(pod.spec?.nodeName ?? '') ?? 0),
    ageBucket(nowMs - (readySinceMs(pod) ?? nowMs)),
    -restartsOf(pod),
    ageBucket(nowMs - Date.parse(pod.metadata.creationTimestamp ?? '')),
  ]
}

function deletionCost(pod: Pod): number {
  const cost = Number(pod.metadata.annotations?.[deletionCostAnnotation] ?? 0)
  return Number.isInteger(cost) ? cost : 0
}

const nanosecondsPerMs = 1_000_000

/** Ages are compared on a logarithmic scale of nanoseconds, so that pods of about the same age go in no particular order (KEP-2185). */
function ageBucket(ms: number): number {
  return ms > 0 ? Math.floor(Math.log2(ms * nanosecondsPerMs)) : -1
}
