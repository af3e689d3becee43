import type { ReplicaSetCondition, ReplicaSetStatus } from '../../api/types/apps-v1.js'
import type { PodTemplateSpec } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { isReady, withCondition, withoutCondition } from '../../api/conditions.js'
import { isPodAvailable } from '../../api/pods/pod-state.js'
import { countPods, type PodGroup } from './pod-groups.js'

export interface StatusInput {
  readonly old: ReplicaSetStatus | undefined
  readonly generation: number | undefined
  readonly template: PodTemplateSpec | undefined
  readonly minReadySeconds: number
  /** Active pods of the owner. */
  readonly pods: readonly PodGroup[]
  /** Pods of the owner that are being deleted and have not finished; undefined when the kind does not report them. */
  readonly terminating?: number
  /** The error from creating or deleting pods, if any. */
  readonly error?: unknown
  /** Desired minus active pods. The sign shows whether `error` came from a create or a delete. */
  readonly missing: number
  readonly nowMs: number
}

/** The status of a ReplicaSet (or ReplicationController) from its pods. */
export function replicaStatus(input: StatusInput): ReplicaSetStatus {
  const wanted = Object.entries(input.template?.metadata?.labels ?? {})
  const fullyLabeledReplicas = countPods(input.pods, ({ metadata }) => wanted.every(([key, value]) => metadata.labels?.[key] === value))
  const readyReplicas = countPods(input.pods, isReady)
  const availableReplicas = countPods(input.pods, (pod) => isPodAvailable(pod, input.minReadySeconds, input.nowMs))
  const conditions = failureCondition(input)
  return {
    replicas: countPods(input.pods),
    ...(fullyLabeledReplicas ? { fullyLabeledReplicas } : {}),
    ...(readyReplicas ? { readyReplicas } : {}),
    ...(availableReplicas ? { availableReplicas } : {}),
    ...(input.terminating === undefined ? {} : { terminatingReplicas: input.terminating }),
    ...(input.generation === undefined ? {} : { observedGeneration: input.generation }),
    ...(conditions.length ? { conditions } : {}),
  }
}

function failureCondition(input: StatusInput): ReplicaSetCondition[] {
  const old = input.old?.conditions
  if (input.error === undefined) return withoutCondition(old, 'ReplicaFailure')
  const reason = input.missing > 0 ? 'FailedCreate' : 'FailedDelete'
  // Keep the first failure's condition until a sync succeeds, so that the message does not flap.
  if (old?.some((condition) => condition.type === 'ReplicaFailure')) return [...old]
  return withCondition(old, { type: 'ReplicaFailure', status: 'True', reason, message: messageOf(input.error) }, input.nowMs)
}
