/** Reads the state of a pod's in-place resize. */
import { findCondition } from '../../../api/conditions.js'
import type { Container, ContainerStatus, Pod } from '../../../api/types/core-v1.js'

/** The condition with which the scheduler reports that a deferred resize fits. The kubelet removes it to request another evaluation. */
export const evaluationCompleted = { type: 'SchedulerEvaluationCompleted', status: 'True', reason: 'DeferredPodResize' } as const

/** Returns whether the kubelet has postponed the pod's resize for lack of room. */
export function isResizeDeferred(pod: Pod): boolean {
  return findCondition(pod, 'PodResizePending')?.reason === 'Deferred'
}

/** Returns whether the pod has a deferred resize that the scheduler has not yet found room for. */
export function awaitsResizeEvaluation(pod: Pod): boolean {
  if (!isResizeDeferred(pod) || pod.metadata.deletionTimestamp) return false
  const { status, reason, observedGeneration } = findCondition(pod, evaluationCompleted.type) ?? {}
  return !(status === 'True' && reason === evaluationCompleted.reason && observedGeneration === pod.metadata.generation)
}

/** Returns the pod with the requests that the kubelet has granted, in place of the desired ones. */
export function withAllocatedRequests(pod: Pod): Pod {
  const { spec, status } = pod
  if (!spec || !status) return pod
  const containers = spec.containers.map((each) => withAllocated(each, status.containerStatuses))
  const initContainers = spec.initContainers?.map((each) => withAllocated(each, status.initContainerStatuses))
  if (!spec.resources?.requests || !status.allocatedResources) return { ...pod, spec: { ...spec, containers, initContainers } }
  // The pod-level allocation is the pod's total, which includes its overhead.
  return { ...pod, spec: { ...spec, containers, initContainers, resources: { requests: status.allocatedResources }, overhead: undefined } }
}

function withAllocated(container: Container, statuses: readonly ContainerStatus[] = []): Container {
  const status = statuses.find(({ name }) => name === container.name)
  if (!status?.allocatedResources && !status?.state?.running) return container
  return { ...container, resources: { requests: status.allocatedResources } }
}
