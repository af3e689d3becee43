import type { Container, ContainerStateTerminated, ContainerStatus, Pod, PodStatus } from '../../api/types/core-v1.js'
import { isSidecar, restartsAfter } from './containers.js'

/** The termination reason of containers that RestartAllContainers stopped (KEP-5532). */
export const restartingAll = 'RestartingAllContainers'

type Exit = Pick<ContainerStateTerminated, 'exitCode' | 'reason'>
type Statuses = Pick<PodStatus, 'initContainerStatuses' | 'containerStatuses'>

/** Computes the pod's phase from its container states. If `ending` is true, the pod is terminating and every exit is final. */
export function getPhase(pod: Pod, statuses: Statuses, ending: boolean): NonNullable<PodStatus['phase']> {
  const byName = (list: readonly ContainerStatus[] | undefined, container: Container) =>
    list?.find((status) => status.name === container.name)
  const ends = (container: Container, { exitCode, reason }: Exit, init: boolean) =>
    ending || (reason !== restartingAll && !restartsAfter(pod, container, exitCode, init))
  let pendingInit = false
  for (const container of pod.spec?.initContainers ?? []) {
    const status = byName(statuses.initContainerStatuses, container)
    const ended = exitOf(status)
    if (isSidecar(container)) {
      if (!status?.state?.running && !ended) pendingInit = true
      continue
    }
    if (ended?.exitCode === 0) continue
    if (ended && ends(container, ended, true)) return 'Failed'
    pendingInit = true
  }

  let waiting = 0
  let running = 0
  let restarting = 0
  let failed = 0
  for (const container of pod.spec?.containers ?? []) {
    const status = byName(statuses.containerStatuses, container)
    const ended = exitOf(status)
    if (status?.state?.running) running++
    else if (!ended) waiting++
    else if (!ends(container, ended, false)) restarting++
    else if (ended.exitCode !== 0) failed++
  }
  const everRan = running > 0 || restarting > 0 || failed > 0
  if (pendingInit && !everRan) return 'Pending'
  if (waiting > 0) return 'Pending'
  if (running > 0 || restarting > 0) return 'Running'
  // The app containers have finished, but the pod stays Running until its sidecars exit.
  const sidecarRuns = (pod.spec?.initContainers ?? []).some(
    (container) => isSidecar(container) && byName(statuses.initContainerStatuses, container)?.state?.running,
  )
  if (sidecarRuns) return 'Running'
  return failed > 0 ? 'Failed' : 'Succeeded'
}

/** Returns the container's last exit, even while it waits to restart. */
function exitOf(status: ContainerStatus | undefined): Exit | undefined {
  if (!status) return undefined
  if (status.state?.terminated) return status.state.terminated
  return status.state?.waiting ? status.lastState?.terminated : undefined
}
