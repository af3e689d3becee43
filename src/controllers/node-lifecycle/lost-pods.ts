import { findCondition } from '../../api/conditions.js'
import { hasReason } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { patchPodStatus } from '../common/pod-conditions.js'
import type { View } from '../controller.js'

/** Marks a pod on an unhealthy node as not ready, so that Services stop sending it traffic. The node's kubelet may be unable to. */
export async function markNotReady(pod: Pod, view: View): Promise<void> {
  const ready = findCondition(pod, 'Ready')
  if (!ready || ready.status === 'False') return
  const { lastTransitionTime: _, ...rest } = ready
  try {
    await patchPodStatus(view.client, pod, { condition: { ...rest, status: 'False' } }, view.clock.now())
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return
    throw error
  }
  view.events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', 'NodeNotReady', 'Node is not ready')
}
