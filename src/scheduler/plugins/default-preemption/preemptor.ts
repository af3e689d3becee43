/** Evicts preemption victims. It sets the DisruptionTarget condition, deletes the pod and records an event. */
import type { Pod, PodCondition } from '../../../api/types/core-v1.js'
import { hasReason } from '../../../api/status.js'
import { type Clock, timestamp } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { warning } from '../../../base/warning.js'
import type { Client } from '../../../client/client.js'
import type { ActionRecorder } from '../../../client/event-recorder.js'
import { resources } from '../../../client/resources.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { preemptedReason } from './find.js'

export interface PreemptorDeps {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly events: ActionRecorder
}

/** Returns whether all victims are deleted or terminating. Never throws. */
export async function evict(victims: readonly PodInfo[], preemptor: PodInfo, node: string, deps: PreemptorDeps): Promise<boolean> {
  const outcomes = await Promise.all(victims.map((victim) => evictOne(victim, preemptor, node, deps)))
  return outcomes.every(Boolean)
}

async function evictOne(
  victim: PodInfo,
  preemptor: PodInfo,
  node: string,
  { client, clock, logger, events }: PreemptorDeps,
): Promise<boolean> {
  const { namespace, name, uid, pod } = victim
  const pods = client.resource<Pod>(resources.pods)
  try {
    if (!isMarked(pod)) {
      const condition: PodCondition = {
        type: 'DisruptionTarget',
        status: 'True',
        reason: preemptedReason,
        ...(pod.metadata.generation === undefined ? {} : { observedGeneration: pod.metadata.generation }),
        message: `${preemptor.schedulerName}: preempting to accommodate a higher priority pod`,
        lastTransitionTime: timestamp(clock.now()),
      }
      const body = { metadata: { uid }, status: { conditions: [condition] } }
      await pods.patch(namespace, name, { type: 'strategic', body }, { subresource: 'status' })
    }
    await pods.delete(namespace, name, { preconditions: { uid } })
  } catch (error) {
    // The pod was already deleted, or replaced by one with the same name.
    if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return true
    logger.warn(warning('Failed to preempt a pod', { sameAs: 'Kubernetes' }), {
      pod: victim.key,
      preemptor: preemptor.key,
      error: messageOf(error),
    })
    return false
  }
  const kind = { apiVersion: 'v1', kind: 'Pod' }
  events.event({ ...pod, ...kind }, 'Normal', 'Preempted', `Preempted by pod ${preemptor.uid} on node ${node}`, {
    action: 'Preempting',
    related: { ...preemptor.pod, ...kind },
    component: preemptor.schedulerName,
  })
  return true
}

function isMarked({ status }: Pod): boolean {
  return (
    status?.conditions?.some(
      ({ type, status: is, reason }) => type === 'DisruptionTarget' && is === 'True' && reason === preemptedReason,
    ) ?? false
  )
}
