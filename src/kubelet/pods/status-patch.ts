import type { JsonObject } from '../../api/object.js'
import type { PodCondition, PodStatus } from '../../api/types/core-v1.js'
import { hasSchedulerEvaluation, schedulerEvaluation, transientConditions } from './conditions.js'
import { jsonEqual } from './equal.js'

/**
 * Returns the strategic merge patch from `old` to `wanted`, or undefined if nothing changed. Conditions are patched individually, because
 * other clients own some. The UID keeps the patch from applying to a recreated pod.
 */
export function statusPatch(uid: string, old: PodStatus, wanted: PodStatus, isEvaluationOutdated = false): JsonObject | undefined {
  const status: Record<string, unknown> = {}
  for (const [field, value] of Object.entries(wanted)) {
    if (field === 'conditions' || value === undefined) continue
    const before = old[field as keyof PodStatus]
    if (jsonEqual(before, value)) continue
    // Replace address lists, because a merge would keep the addresses of an earlier sandbox.
    status[field] = addressLists.has(field) && before !== undefined ? [...(value as object[]), { $patch: 'replace' }] : value
  }
  const conditions = changedConditions(old.conditions ?? [], wanted.conditions ?? [])
  if (hasSchedulerEvaluation(old) && (isEvaluationOutdated || !isResizeDeferred(wanted)))
    conditions.push({ type: schedulerEvaluation, $patch: 'delete' })
  if (conditions.length > 0) status.conditions = conditions
  if (Object.keys(status).length === 0) return undefined
  return { metadata: { uid }, status } as JsonObject
}

function isResizeDeferred({ conditions = [] }: PodStatus): boolean {
  return conditions.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Deferred')
}

const addressLists: ReadonlySet<string> = new Set(['podIPs', 'hostIPs'])

/** Returns the changed conditions. An obsolete reason or message is set to null, because the merge would keep it. */
function changedConditions(old: readonly PodCondition[], wanted: readonly PodCondition[]): object[] {
  const changed: object[] = []
  for (const condition of wanted) {
    const before = old.find(({ type }) => type === condition.type)
    if (before && jsonEqual(comparable(before), comparable(condition))) continue
    changed.push({
      ...condition,
      ...(before?.reason && !condition.reason ? { reason: null } : {}),
      ...(before?.message && !condition.message ? { message: null } : {}),
    })
  }
  for (const type of transientConditions)
    if (old.some((condition) => condition.type === type) && !wanted.some((condition) => condition.type === type))
      changed.push({ type, $patch: 'delete' })
  return changed
}

/** Drops lastProbeTime, which the server may send as null. */
function comparable({ type, status, reason, message, observedGeneration, lastTransitionTime }: PodCondition): object {
  return { type, status, reason: reason || undefined, message: message || undefined, observedGeneration, lastTransitionTime }
}
