/** Computes the status of a StatefulSet from its pods. */
import { findCondition, withConditionInPlace } from '../../api/conditions.js'
import type { StatefulSet, StatefulSetCondition, StatefulSetStatus } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isPodAvailable } from '../../api/pods/pod-state.js'
import { ordinalOf, replicasOf, revisionOfPod } from './identity.js'
import { isRunningAndReady, podsToRecreate } from './plan.js'

export interface Revisions {
  /** The name of the revision that the pods had before the update under way. */
  readonly current: string
  readonly update: string
  readonly collisionCount: number
}

const inProgress = { type: 'Progressing', status: 'True', reason: 'RecreateInProgress' }
const deletingPods = { ...inProgress, message: 'Deleting old revision pods' }
const creatingPods = { ...inProgress, message: 'Waiting for new-revision pods to be created' }
const recreated = { type: 'Progressing', status: 'False', reason: 'RecreateCompleted', message: 'All pods recreated successfully' }

export function statefulSetStatus(set: StatefulSet, pods: readonly Pod[], revisions: Revisions, nowMs: number): StatefulSetStatus {
  const count = { ready: 0, available: 0, current: 0, updated: 0, all: 0 }
  for (const pod of pods) {
    if (ordinalOf(set, pod) === undefined) continue
    count.all++
    if (isRunningAndReady(pod)) {
      count.ready++
      if (isPodAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs)) count.available++
    }
    if (pod.metadata.deletionTimestamp) continue
    if (revisionOfPod(pod) === revisions.current) count.current++
    if (revisionOfPod(pod) === revisions.update) count.updated++
  }
  // Once all desired pods are updated and ready, the update revision becomes the current revision.
  const complete = [count.updated, count.ready, count.all].every((each) => each === replicasOf(set))
  const current = complete ? count.updated : count.current
  const progress = recreateCondition(set, pods, revisions, complete)
  const conditions = progress ? withConditionInPlace(set.status?.conditions ?? [], progress, nowMs) : set.status?.conditions
  return {
    ...(set.metadata.generation === undefined ? {} : { observedGeneration: set.metadata.generation }),
    replicas: count.all,
    ...(count.ready ? { readyReplicas: count.ready } : {}),
    ...(current ? { currentReplicas: current } : {}),
    ...(count.updated ? { updatedReplicas: count.updated } : {}),
    availableReplicas: count.available,
    currentRevision: complete ? revisions.update : revisions.current,
    updateRevision: revisions.update,
    collisionCount: revisions.collisionCount,
    ...(conditions ? { conditions } : {}),
  }
}

/** Returns the Progressing condition of the Recreate strategy, or undefined to keep the conditions. Only an update adds the condition. */
function recreateCondition(
  set: StatefulSet,
  pods: readonly Pod[],
  revisions: Revisions,
  complete: boolean,
): StatefulSetCondition | undefined {
  if (set.spec?.updateStrategy?.type !== 'Recreate') return undefined
  const isUpdating = revisions.current !== revisions.update
  if (complete) return isUpdating || findCondition(set, 'Progressing') ? recreated : undefined
  if (set.metadata.deletionTimestamp) return undefined
  if (podsToRecreate(set, pods, revisions.update).length > 0) return deletingPods
  return isUpdating ? creatingPods : undefined
}
