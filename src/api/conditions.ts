/** Reads and sets the status conditions of any kind. */
import { timestamp } from '../base/clock.js'

/** The fields that workload conditions have in common. */
export interface Condition {
  type: string
  status: string
  reason?: string
  message?: string
  lastTransitionTime?: string
  lastUpdateTime?: string
}

interface WithConditions<C> {
  readonly status?: { readonly conditions?: readonly C[] }
}

export function findCondition<C extends Partial<Condition>>(object: WithConditions<C> | undefined, type: string): C | undefined {
  return object?.status?.conditions?.find((condition) => condition.type === type)
}

export function isConditionTrue(object: WithConditions<Partial<Condition>> | undefined, type: string): boolean {
  return findCondition(object, type)?.status === 'True'
}

/** Returns whether the Ready condition of a pod, a node or another object is True. */
export function isReady(object: WithConditions<Partial<Condition>> | undefined): boolean {
  return isConditionTrue(object, 'Ready')
}

/**
 * Returns a copy of the list with the condition set. A changed condition moves to the end. `lastTransitionTime` changes only if the status
 * does.
 */
export function withCondition<C extends Condition>(conditions: readonly C[] | undefined, condition: C, nowMs: number): C[] {
  const list = conditions ?? []
  const old = list.find((each) => each.type === condition.type)
  if (old && old.status === condition.status && old.reason === condition.reason && old.message === condition.message) return [...list]
  const lastTransitionTime = old && old.status === condition.status ? old.lastTransitionTime : timestamp(nowMs)
  return [...list.filter((each) => each.type !== condition.type), { ...condition, lastTransitionTime }]
}

/** Like `withCondition`, but an existing condition keeps its position. */
export function withConditionInPlace<C extends Condition>(conditions: readonly C[], condition: C, nowMs: number): C[] {
  const list = withCondition(conditions, condition, nowMs)
  const set = list.find(({ type }) => type === condition.type) as C
  return list.length > conditions.length ? list : conditions.map((each) => (each.type === condition.type ? set : each))
}

export function withoutCondition<C extends Condition>(conditions: readonly C[] | undefined, type: string): C[] {
  return (conditions ?? []).filter((each) => each.type !== type)
}
