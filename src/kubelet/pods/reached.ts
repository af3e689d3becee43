import type { Container, ContainerStatus, Pod, PodStatus } from '../../api/types/core-v1.js'
import type { RuntimePod } from '../runtime.js'
import { currentAttempt, isSidecar } from './containers.js'
import type { ProbeResults } from './plan.js'

export interface Progress {
  readonly pod: Pod
  readonly old: PodStatus
  readonly runtime: RuntimePod | undefined
  readonly probes: ProbeResults
}

/**
 * Returns whether a container was due to start before its pod terminated. Other containers stay waiting, because a terminated state would
 * suggest that they had run.
 */
export function wasReached(progress: Progress, container: Container): boolean {
  const inits = progress.pod.spec?.initContainers ?? []
  const at = inits.indexOf(container)
  return at < 0 ? isInitialized(progress) : at === 0 || inits.slice(at).some((later) => hasBegun(progress, later))
}

function isInitialized(progress: Progress): boolean {
  const last = progress.pod.spec?.initContainers?.at(-1)
  if (!last || progress.pod.spec?.containers.some((container) => hasBegun(progress, container))) return true
  const attempt = currentAttempt(progress.runtime, last.name)
  if (isSidecar(last)) return attempt?.state === 'running' && progress.probes.started(attempt)
  return (attempt?.exitCode ?? statusOf(progress, last)?.state?.terminated?.exitCode) === 0
}

function hasBegun(progress: Progress, container: Container): boolean {
  const { state, lastState } = statusOf(progress, container) ?? {}
  const hadBegun = state?.running ?? state?.terminated ?? lastState?.terminated
  return hadBegun !== undefined || currentAttempt(progress.runtime, container.name) !== undefined
}

function statusOf({ old }: Progress, { name }: Container): ContainerStatus | undefined {
  return [...(old.initContainerStatuses ?? []), ...(old.containerStatuses ?? [])].find((status) => status.name === name)
}
