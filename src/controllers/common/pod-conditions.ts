import { findCondition } from '../../api/conditions.js'
import type { Pod, PodCondition } from '../../api/types/core-v1.js'
import { timestamp } from '../../base/clock.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'

interface StatusChange {
  readonly condition?: Omit<PodCondition, 'lastTransitionTime'>
  readonly phase?: 'Failed'
}

/** Patches a condition or phase into a pod's status, with the UID as a precondition. Returns false if nothing needed to change. */
export async function patchPodStatus(client: Client, pod: Pod, change: StatusChange, nowMs: number): Promise<boolean> {
  const { namespace = '', name = '', uid } = pod.metadata
  const { condition, phase } = change
  const old = condition && findCondition(pod, condition.type)
  const hasChanged = condition && (old?.status !== condition.status || old.reason !== condition.reason || old.message !== condition.message)
  if (!hasChanged && (phase === undefined || phase === pod.status?.phase)) return false
  const conditions = hasChanged
    ? [{ ...condition, ...(old?.status === condition.status ? {} : { lastTransitionTime: timestamp(nowMs) }) }]
    : undefined
  const body = { metadata: { uid }, status: { ...(phase ? { phase } : {}), ...(conditions ? { conditions } : {}) } }
  await client.resource<Pod>(resources.pods).patch(namespace, name, { type: 'strategic', body }, { subresource: 'status' })
  return true
}

/**
 * Returns the condition that marks a pod that the control plane is about to terminate. A Job's pod failure policy can match it (KEP-3329).
 */
export function disruptionTarget(pod: Pod, reason: string, message: string): Omit<PodCondition, 'lastTransitionTime'> {
  const { generation } = pod.metadata
  return { type: 'DisruptionTarget', status: 'True', reason, message, ...(generation ? { observedGeneration: generation } : {}) }
}
