/**
 * Computes the next size of each ReplicaSet. The rules come from the Deployment documentation on rolling updates and proportional scaling.
 */
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import { compareInt64 } from '../common/int64.js'
import { boundsOf, isRolling } from './bounds.js'
import { annotations, availableOf, byAge, replicasOf, totalOf, totalReplicas } from './replica-sets.js'

export interface Scale {
  readonly set: ReplicaSet
  readonly replicas: number
}

/** Returns the size of the new ReplicaSet. It grows as far as maxSurge allows, up to the desired replicas. */
export function newSetReplicas(deployment: Deployment, newSet: ReplicaSet, all: readonly ReplicaSet[]): number {
  const { wanted, maxSurge } = boundsOf(deployment)
  if (!isRolling(deployment)) return wanted
  const has = replicasOf(newSet)
  const room = wanted + maxSurge - totalReplicas(all)
  if (room <= 0) return Math.min(has, wanted) === has ? has : wanted
  return has + Math.min(room, wanted - has)
}

/**
 * Scales down old ReplicaSets by their unhealthy pods first, then as far as availability allows. If a ReplicaSet reports more available
 * pods than it specifies, its status is stale and nothing is scaled down.
 */
export function shrinkOldSets(deployment: Deployment, old: readonly ReplicaSet[], newSet: ReplicaSet): Scale[] {
  const { wanted, maxUnavailable } = boundsOf(deployment)
  if (totalReplicas(old) === 0) return []
  const minAvailable = wanted - maxUnavailable
  const newUnavailable = replicasOf(newSet) - availableOf(newSet)
  let maxScaledDown = totalReplicas([...old, newSet]) - minAvailable - newUnavailable
  if (maxScaledDown <= 0) return []

  const sizes = new Map(old.map((set) => [set, replicasOf(set)]))
  const sorted = [...old].sort(byAge)
  if (sorted.some((set) => replicasOf(set) > 0 && availableOf(set) > replicasOf(set))) return []
  for (const set of sorted) {
    const unhealthy = replicasOf(set) - availableOf(set)
    const gone = Math.min(maxScaledDown, Math.max(0, unhealthy))
    sizes.set(set, replicasOf(set) - gone)
    maxScaledDown -= gone
  }
  let spare = Math.max(0, totalOf([...old, newSet], 'availableReplicas') - minAvailable)
  for (const set of sorted) {
    const size = sizes.get(set) ?? 0
    const gone = Math.min(spare, size)
    sizes.set(set, size - gone)
    spare -= gone
  }
  return sorted.map((set) => ({ set, replicas: sizes.get(set) ?? 0 })).filter(({ set, replicas }) => replicas !== replicasOf(set))
}

/** Returns whether spec.replicas has changed since the active ReplicaSets were last scaled. */
export function isScalingEvent(deployment: Deployment, sets: readonly ReplicaSet[]): boolean {
  const wanted = deployment.spec?.replicas ?? 1
  return sets.some((set) => {
    const desired = set.metadata.annotations?.[annotations.desiredReplicas]
    return replicasOf(set) > 0 && desired !== undefined && Number(desired) !== wanted
  })
}

/**
 * Returns the ReplicaSet sizes after spec.replicas has changed. If several are active, they share the difference in proportion to their
 * size.
 */
export function proportionalScale(deployment: Deployment, newSet: ReplicaSet | undefined, old: readonly ReplicaSet[]): Scale[] {
  const { wanted, maxSurge } = boundsOf(deployment)
  const all = newSet ? [...old, newSet] : [...old]
  const active = all.filter((set) => replicasOf(set) > 0)
  if (active.length <= 1) {
    const target = active[0] ?? newSet ?? [...old].sort(byAge).at(-1)
    return target && replicasOf(target) !== wanted ? [{ set: target, replicas: wanted }] : []
  }
  if (newSet && isSaturated(newSet, wanted)) {
    return old.filter((set) => replicasOf(set) > 0).map((set) => ({ set, replicas: 0 }))
  }
  if (!isRolling(deployment)) return []
  const allowed = wanted > 0 ? wanted + maxSurge : 0
  return distribute(active, allowed - totalReplicas(active), { allowed, existing: deployment.status?.replicas ?? 0 })
}

/** Returns whether the new ReplicaSet has all desired replicas available, so that the old ones can scale to zero. */
function isSaturated(newSet: ReplicaSet, wanted: number): boolean {
  const desired = Number(newSet.metadata.annotations?.[annotations.desiredReplicas] ?? Number.NaN)
  return replicasOf(newSet) === wanted && desired === wanted && availableOf(newSet) === wanted
}

/**
 * Distributes `difference` in proportion to size, and gives the remainder to the largest ReplicaSet. On a tie, the newest grows first and
 * the oldest shrinks first.
 */
function distribute(active: readonly ReplicaSet[], difference: number, size: Size): Scale[] {
  const order = [...active].sort((a, b) => {
    const size = replicasOf(b) - replicasOf(a)
    if (size !== 0) return size
    return difference > 0 ? byAge(b, a) : byAge(a, b)
  })
  let given = 0
  const sizes = order.map((set) => {
    const share = given === difference ? 0 : fraction(set, difference, given, size)
    given += share
    return { set, replicas: replicasOf(set) + share }
  })
  const first = sizes[0]
  if (first && given !== difference) sizes[0] = { set: first.set, replicas: Math.max(0, first.replicas + difference - given) }
  return sizes
}

interface Size {
  /** The new limit on the total number of pods. */
  readonly allowed: number
  /** The current number of pods. */
  readonly existing: number
}

/** Returns one ReplicaSet's share of the difference, based on the Deployment's size when that ReplicaSet was last scaled. */
function fraction(set: ReplicaSet, difference: number, given: number, { allowed, existing }: Size): number {
  const before = Number(set.metadata.annotations?.[annotations.maxReplicas] ?? 0) || existing
  const target = allowed === 0 ? 0 : before === 0 ? replicasOf(set) : Math.round((replicasOf(set) * allowed) / before)
  const share = target - replicasOf(set)
  const left = difference - given
  return difference > 0 ? Math.min(share, left) : Math.max(share, left)
}

/** Returns the empty old ReplicaSets that exceed revisionHistoryLimit, oldest revision first. */
export function replicaSetsToCleanUp(
  deployment: Deployment,
  old: readonly ReplicaSet[],
  revision: (set: ReplicaSet) => bigint,
): ReplicaSet[] {
  const limit = deployment.spec?.revisionHistoryLimit
  if (limit === undefined) return []
  const idle = old.filter((set) => !set.metadata.deletionTimestamp)
  const excess = idle.length - limit
  if (excess <= 0) return []
  return [...idle]
    .sort((a, b) => compareInt64(revision(a), revision(b)))
    .slice(0, excess)
    .filter(
      (set) =>
        (set.status?.replicas ?? 0) === 0 &&
        replicasOf(set) === 0 &&
        (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0),
    )
}
