import type { PodCondition, PodStatus } from '../../../api/types/core-v1.js'

/**
 * Adds a condition or replaces it in place. Its `lastTransitionTime` becomes `now` unless its status stays the same. Unlike
 * `withConditionInPlace`, it also replaces an unchanged condition, because kube-apiserver resets the other fields of that one too.
 */
export function setPodCondition(status: PodStatus, condition: PodCondition, now: string): void {
  const conditions = status.conditions ?? []
  const index = conditions.findIndex(({ type }) => type === condition.type)
  const old = conditions[index]
  const lastTransitionTime = old?.status === condition.status ? old.lastTransitionTime : now
  // Go serializes an unset time as null.
  const complete = { ...condition, lastProbeTime: null, lastTransitionTime } as unknown as PodCondition
  status.conditions = old ? conditions.with(index, complete) : [...conditions, complete]
}
