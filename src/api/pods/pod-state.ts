import { findCondition, isReady } from '../conditions.js'
import type { Pod } from '../types/core-v1.js'
import { configMirrorAnnotation } from '../well-known.js'

/** A pod that is neither finished nor being deleted. */
export function isPodActive(pod: Pod): boolean {
  return !isPodFinished(pod) && !pod.metadata.deletionTimestamp
}

/** Returns whether the pod represents a static pod in the API. */
export function isMirrorPod({ metadata }: Pod): boolean {
  return metadata.annotations?.[configMirrorAnnotation] !== undefined
}

export function isPodFinished(pod: Pod): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed'
}

/** Returns whether the pod has finished, or is being deleted and has no running containers. Its volumes can then be released. */
export function isPodStopped(pod: Pod): boolean {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {}
  const all = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses]
  return (
    isPodFinished(pod) || (pod.metadata.deletionTimestamp !== undefined && all.every(({ state }) => state?.terminated ?? state?.waiting))
  )
}

/** When the pod became Ready, in ms since 1970; undefined when it is not. */
export function readySinceMs(pod: Pod): number | undefined {
  const ready = findCondition(pod, 'Ready')
  if (ready?.status !== 'True') return undefined
  return ready.lastTransitionTime ? Date.parse(ready.lastTransitionTime) : 0
}

/** Ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, nowMs: number): boolean {
  if (minReadySeconds === 0) return isReady(pod)
  const since = readySinceMs(pod)
  return since !== undefined && since + minReadySeconds * 1000 <= nowMs
}

/** How long until a Ready pod becomes available; undefined when it is not Ready or already available. */
export function msUntilAvailable(pod: Pod, minReadySeconds: number, nowMs: number): number | undefined {
  const since = readySinceMs(pod)
  if (since === undefined) return undefined
  const left = since + minReadySeconds * 1000 - nowMs
  return left > 0 ? left : undefined
}

export function restartsOf(pod: Pod): number {
  let most = 0
  for (const status of pod.status?.containerStatuses ?? []) most = Math.max(most, status.restartCount)
  return most
}
