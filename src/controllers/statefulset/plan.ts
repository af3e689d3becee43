/**
 * Plans a StatefulSet's next steps. OrderedReady creates pods one at a time in ascending order, waits for each to be available, and deletes
 * them in descending order. Parallel handles all pods concurrently. Scaling comes before a rolling update. The Recreate strategy does
 * nothing else until every pod of an old revision has been removed.
 */
import { isReady } from '../../api/conditions.js'
import type { StatefulSet } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { scaledValue } from '../common/int-or-percent.js'
import { isPodAvailable, isPodFinished } from '../../api/pods/pod-state.js'
import { isInRange, ordinalOf, replicasOf, revisionOfPod, startOrdinal } from './identity.js'

export interface Plan {
  /** Finished pods in the ordinal range, to be deleted and recreated. */
  readonly ended: readonly Pod[]
  /** Ordinals without a pod. */
  readonly missing: readonly number[]
  /** Pods in the ordinal range whose labels and PVCs must be reconciled. */
  readonly kept: readonly Pod[]
  /** The unavailable pod that blocks the others. While it is Pending, its missing PVCs are created. */
  readonly waitedFor: readonly Pod[]
  /** Pods out of range, highest ordinal first; empty while pods in range still need work. */
  readonly condemned: readonly Pod[]
  /** The condemned pods to delete now. */
  readonly scaleDown: readonly Pod[]
  /** The pods with an old revision to delete now. */
  readonly outdated: readonly Pod[]
}

const nothing: Plan = { ended: [], missing: [], kept: [], waitedFor: [], condemned: [], scaleDown: [], outdated: [] }

/** An ordinal in the desired range, and its pod if one exists. */
interface ReplicaSlot {
  readonly ordinal: number
  readonly pod: Pod | undefined
}

export function planOf(set: StatefulSet, pods: readonly Pod[], updateRevision: string, nowMs: number): Plan {
  if (set.metadata.deletionTimestamp) return nothing
  const old = podsToRecreate(set, pods, updateRevision)
  if (old.length > 0) return { ...nothing, outdated: old.filter((pod) => !pod.metadata.deletionTimestamp) }
  const { places, condemned } = arrange(set, pods)
  const health = new Health(set.spec?.minReadySeconds ?? 0, nowMs)
  const inRange = set.spec?.podManagementPolicy === 'Parallel' ? parallel(places) : ordered(places, health)
  if (inRange.waits) return { ...nothing, ...inRange.plan }
  const plan = { ...nothing, ...inRange.plan, condemned }
  const ending = condemned.filter((pod) => !pod.metadata.deletionTimestamp)
  if (set.spec?.podManagementPolicy === 'Parallel')
    return { ...plan, scaleDown: ending, outdated: toUpdate(set, places, updateRevision, health) }
  if (condemned.length > 0) return { ...plan, scaleDown: nextToDelete(condemned, health) }
  return { ...plan, outdated: toUpdate(set, places, updateRevision, health) }
}

/** Returns the pods of old revisions, including terminating ones, that the Recreate strategy removes before it creates a pod. */
export function podsToRecreate(set: StatefulSet, pods: readonly Pod[], updateRevision: string): Pod[] {
  if (set.spec?.updateStrategy?.type !== 'Recreate') return []
  return pods.filter((pod) => ordinalOf(set, pod) !== undefined && revisionOfPod(pod) !== updateRevision)
}

function arrange(set: StatefulSet, pods: readonly Pod[]): { places: ReplicaSlot[]; condemned: Pod[] } {
  const start = startOrdinal(set)
  const byOrdinal = new Map<number, Pod>()
  const outside: [number, Pod][] = []
  for (const pod of pods) {
    const ordinal = ordinalOf(set, pod)
    if (ordinal === undefined) continue
    if (isInRange(set, ordinal)) byOrdinal.set(ordinal, pod)
    else outside.push([ordinal, pod])
  }
  const places = Array.from({ length: replicasOf(set) }, (_, i) => ({ ordinal: start + i, pod: byOrdinal.get(start + i) }))
  return { places, condemned: outside.sort(([a], [b]) => b - a).map(([, pod]) => pod) }
}

interface InRange {
  readonly plan: Partial<Plan>
  /** Whether this step blocks scale-down and updates. */
  readonly waits: boolean
}

function ordered(places: readonly ReplicaSlot[], health: Health): InRange {
  const kept: Pod[] = []
  for (const { ordinal, pod } of places) {
    if (!pod) return { plan: { kept, missing: [ordinal] }, waits: true }
    if (isPodFinished(pod)) return { plan: { kept, ended: pod.metadata.deletionTimestamp ? [] : [pod] }, waits: true }
    if (!health.isAvailable(pod)) return { plan: { kept, waitedFor: [pod] }, waits: true }
    kept.push(pod)
  }
  return { plan: { kept }, waits: false }
}

function parallel(places: readonly ReplicaSlot[]): InRange {
  const there = places.flatMap(({ pod }) => (pod ? [pod] : []))
  return {
    plan: {
      missing: places.filter(({ pod }) => !pod).map(({ ordinal }) => ordinal),
      ended: there.filter((pod) => isPodFinished(pod) && !pod.metadata.deletionTimestamp),
      kept: there.filter((pod) => !isPodFinished(pod)),
    },
    waits: false,
  }
}

/**
 * Returns the highest condemned pod if it is available. An unavailable pod is returned only if it is the lowest unavailable one, which
 * prevents a deadlock.
 */
function nextToDelete(condemned: readonly Pod[], health: Health): Pod[] {
  const [highest] = condemned
  if (!highest || highest.metadata.deletionTimestamp) return []
  const firstUnhealthy = condemned.findLast((pod) => !health.isAvailable(pod))
  return health.isReadyLongEnough(highest) || highest === firstUnhealthy ? [highest] : []
}

function toUpdate(set: StatefulSet, places: readonly ReplicaSlot[], updateRevision: string, health: Health): Pod[] {
  const { updateStrategy, podManagementPolicy } = set.spec ?? {}
  if (updateStrategy?.type === 'OnDelete') return []
  const { partition = 0, maxUnavailable = 1 } = updateStrategy?.rollingUpdate ?? {}
  // Pods below the partition neither enlarge a percentage nor use up the budget.
  const fromTop = places.slice(partition).reverse()
  const most = Math.max(1, scaledValue(maxUnavailable, fromTop.length, 'down'))
  const left = most - fromTop.filter(({ pod }) => !health.isAvailable(pod)).length
  const old = fromTop.flatMap(({ pod }) => (pod && !pod.metadata.deletionTimestamp && revisionOfPod(pod) !== updateRevision ? [pod] : []))
  if (podManagementPolicy !== 'Parallel') return old.slice(0, Math.max(0, left))
  // Replacing an unavailable pod does not reduce availability, and its old revision may be the cause (KEP-961).
  const down = old.filter((pod) => !health.isAvailable(pod))
  return [...down, ...old.filter((pod) => health.isAvailable(pod)).slice(0, Math.max(0, left))]
}

class Health {
  readonly #minReadySeconds: number
  readonly #nowMs: number

  constructor(minReadySeconds: number, nowMs: number) {
    this.#minReadySeconds = minReadySeconds
    this.#nowMs = nowMs
  }

  isReadyLongEnough(pod: Pod): boolean {
    return isRunningAndReady(pod) && isPodAvailable(pod, this.#minReadySeconds, this.#nowMs)
  }

  isAvailable(pod: Pod | undefined): boolean {
    return pod !== undefined && !pod.metadata.deletionTimestamp && this.isReadyLongEnough(pod)
  }
}

export function isRunningAndReady(pod: Pod): boolean {
  return pod.status?.phase === 'Running' && isReady(pod)
}

/**
 * Returns whether the ordinal is below rollingUpdate.partition, so that its pod uses the current revision instead of the update revision.
 */
export function usesCurrentRevision(set: StatefulSet, ordinal: number): boolean {
  const strategy = set.spec?.updateStrategy
  if (strategy?.type === 'OnDelete') return false
  return ordinal < startOrdinal(set) + (strategy?.rollingUpdate?.partition ?? 0)
}
