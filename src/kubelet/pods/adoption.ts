/** Reads the status that an earlier kubelet wrote, which may be a real one of another version. */
import { findCondition } from '../../api/conditions.js'
import type { ContainerStatus, PodStatus } from '../../api/types/core-v1.js'

/** Returns whether a container was created. kwok reports running containers without an ID. */
export function wasCreated({ containerID, state }: ContainerStatus): boolean {
  return Boolean(containerID) || state?.running !== undefined || state?.terminated?.exitCode === 0
}

/** Returns whether any container of the pod was created. */
export function hasContainers({ initContainerStatuses = [], containerStatuses = [] }: PodStatus = {}): boolean {
  return containerStatuses.some(wasCreated) || initContainerStatuses.some(wasCreated)
}

/** Returns the pod's IP addresses. */
export function podIpsIn({ podIP, podIPs }: PodStatus = {}): string[] {
  return podIPs?.map(({ ip }) => ip) ?? (podIP ? [podIP] : [])
}

/** Returns whether a status is still true. It ignores the details in which kubelets and container runtimes differ. */
export function isStillTrue(old: PodStatus, computed: PodStatus): boolean {
  return (
    old.phase === computed.phase &&
    old.podIP === computed.podIP &&
    (old.observedGeneration ?? computed.observedGeneration) === computed.observedGeneration &&
    findCondition({ status: old }, 'Ready')?.status === findCondition({ status: computed }, 'Ready')?.status &&
    haveSameStates(old.initContainerStatuses, computed.initContainerStatuses) &&
    haveSameStates(old.containerStatuses, computed.containerStatuses) &&
    haveSameStates(old.ephemeralContainerStatuses, computed.ephemeralContainerStatuses)
  )
}

function haveSameStates(old: readonly ContainerStatus[] = [], computed: readonly ContainerStatus[] = []): boolean {
  return computed.every((now) => {
    const before = old.find(({ name }) => name === now.name)
    return before !== undefined && before.restartCount === now.restartCount && stateOf(before) === stateOf(now)
  })
}

function stateOf({ state, ready }: ContainerStatus): string | undefined {
  if (state?.running) return ready ? 'Ready' : 'Running'
  return state?.terminated ? 'Terminated' : state?.waiting?.reason
}
