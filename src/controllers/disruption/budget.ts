/** Computes the desired healthy pods, current healthy pods and allowed disruptions of a PodDisruptionBudget (KEP-85). */
import { isReady } from '../../api/conditions.js'
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from '../../api/types/policy-v1.js'
import type { Condition } from '../../api/types/meta-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { timestamp } from '../../base/clock.js'
import { scaledValue } from '../common/int-or-percent.js'

/** If a pod is not terminating this long after its eviction, the eviction is assumed to have failed. */
const deletionTimeoutMs = 2 * 60_000

export interface Expected {
  readonly expectedPods: number
  readonly desiredHealthy: number
}

/**
 * Returns whether the PDB is relative to the scale of the pods' owners. That applies to maxUnavailable and to a percentage in minAvailable.
 */
export function needsOwnerScale({ spec }: PodDisruptionBudget): boolean {
  return spec?.maxUnavailable !== undefined || typeof spec?.minAvailable === 'string'
}

/** Computes the expected and desired pod counts. `scale` is the total desired replicas of the pods' owners. Percentages round up. */
export function expectedOf({ spec }: PodDisruptionBudget, pods: number, scale: number): Expected {
  const { maxUnavailable, minAvailable } = spec ?? {}
  if (maxUnavailable !== undefined)
    return { expectedPods: scale, desiredHealthy: Math.max(0, scale - scaledValue(maxUnavailable, scale, 'up')) }
  if (typeof minAvailable === 'string') return { expectedPods: scale, desiredHealthy: scaledValue(minAvailable, scale, 'up') }
  return minAvailable === undefined ? { expectedPods: 0, desiredHealthy: 0 } : { expectedPods: pods, desiredHealthy: minAvailable }
}

export interface Disrupted {
  /** The pods whose eviction was allowed but that are not terminating yet. */
  readonly pods: Readonly<Record<string, string>>
  /** The pods that were not deleted in time. */
  readonly overdue: readonly Pod[]
  /** The delay until the next pod becomes overdue. */
  readonly recheckMs?: number
}

/** Returns status.disruptedPods without the pods that are terminating or overdue. */
export function disruptedOf({ status }: PodDisruptionBudget, pods: readonly Pod[], nowMs: number): Disrupted {
  const noted = status?.disruptedPods
  const still: Record<string, string> = {}
  const overdue: Pod[] = []
  let recheckMs: number | undefined
  if (noted) {
    for (const pod of pods) {
      const name = pod.metadata.name ?? ''
      const at = noted[name]
      if (at === undefined || pod.metadata.deletionTimestamp) continue
      const left = Date.parse(at) + deletionTimeoutMs - nowMs
      if (left < 0) {
        overdue.push(pod)
        continue
      }
      still[name] = at
      recheckMs = Math.min(left, recheckMs ?? left)
    }
  }
  return { pods: still, overdue, ...(recheckMs === undefined ? {} : { recheckMs }) }
}

/** Counts the ready pods that are neither terminating nor being evicted. */
export function healthyOf(pods: readonly Pod[], disrupted: Disrupted): number {
  return pods.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp && disrupted.pods[pod.metadata.name ?? ''] === undefined)
    .length
}

export function budgetStatus(
  budget: PodDisruptionBudget,
  { expectedPods, desiredHealthy }: Expected,
  currentHealthy: number,
  disrupted: Disrupted,
  nowMs: number,
): PodDisruptionBudgetStatus {
  // Allow no disruptions while no pods are expected. This protects the first pods until the status includes them.
  const disruptionsAllowed = expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0
  const allowed = disruptionsAllowed > 0
  return {
    ...(Object.keys(disrupted.pods).length > 0 ? { disruptedPods: { ...disrupted.pods } } : {}),
    currentHealthy,
    desiredHealthy,
    expectedPods,
    disruptionsAllowed,
    observedGeneration: budget.metadata.generation,
    conditions: withAllowed(
      budget,
      {
        status: allowed ? 'True' : 'False',
        reason: allowed ? 'SufficientPods' : 'InsufficientPods',
        message: '',
        observedGeneration: budget.metadata.generation,
      },
      nowMs,
    ),
  }
}

/** Returns a status that blocks all evictions, for use when the counts cannot be computed. */
export function failSafeStatus(budget: PodDisruptionBudget, message: string, nowMs: number): PodDisruptionBudgetStatus {
  return {
    ...budget.status,
    disruptionsAllowed: 0,
    // Keep the old observedGeneration, because the counts are still the old ones.
    conditions: withAllowed(
      budget,
      { status: 'False', reason: 'SyncFailed', message, observedGeneration: budget.status?.observedGeneration || undefined },
      nowMs,
    ),
  }
}

type Allowed = Pick<Condition, 'status' | 'reason' | 'message' | 'observedGeneration'>

function withAllowed(budget: PodDisruptionBudget, wanted: Allowed, nowMs: number): Condition[] {
  const conditions = budget.status?.conditions ?? []
  const old = conditions.find((each) => each.type === 'DisruptionAllowed')
  const condition: Condition = {
    type: 'DisruptionAllowed',
    ...wanted,
    lastTransitionTime: old?.status === wanted.status ? old.lastTransitionTime : timestamp(nowMs),
  }
  return old ? conditions.map((each) => (each === old ? condition : each)) : [...conditions, condition]
}
