import type { Container, Pod } from '../../api/types/core-v1.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import { currentAttempt, ephemeralContainers, isActive, isSidecar, mainStageEntered, restartsAfter, restartSources } from './containers.js'
import type { RestartBackoff } from './restart-backoff.js'

/**
 * Decides which containers of a pod to start or stop next, based on the pod's spec and the runtime's state. The functions here are pure.
 * The pod worker executes a plan and requests a new one until nothing is left to do.
 */
export interface PodView {
  readonly pod: Pod
  readonly runtime: RuntimePod | undefined
  readonly probes: ProbeResults
  readonly backoff: RestartBackoff
  /** Returns the restart count from before a kubelet restart. It is used if the runtime has no record of the container. */
  readonly restartsBefore: (container: string) => number
  readonly nowMs: number
}

/** The latest probe results of a running container. Without a probe, it counts as started, ready and alive. */
export interface ProbeResults {
  started(container: RuntimeContainer): boolean
  ready(container: RuntimeContainer): boolean
  alive(container: RuntimeContainer): boolean
}

export interface PodActions {
  readonly sandbox: boolean
  readonly start: readonly ContainerStart[]
  readonly stop: readonly ContainerStop[]
  /** Containers that wait for their back-off. */
  readonly backingOff: readonly { readonly container: string; readonly delayMs: number; readonly untilMs: number }[]
  /** The containers to remove for RestartAllContainers, in order. */
  readonly forget?: readonly string[]
}

export interface ContainerStart {
  readonly container: Container
  readonly attempt: number
  /** The exit time of the previous attempt, or undefined for the first start of an image, which adds no backoff. */
  readonly after: number | undefined
}

export interface ContainerStop {
  readonly container: Container
  /** The failed probe, or another reason for the stop. */
  readonly why: 'liveness' | 'startup' | 'image-changed' | 'all-restart' | 'pod-ends'
}

interface Draft {
  start: ContainerStart[]
  stop: ContainerStop[]
  backingOff: { container: string; delayMs: number; untilMs: number }[]
}

/** Returns the next actions for a pod that should be running. */
export function computePodActions(view: PodView): PodActions {
  if (!view.runtime) return { sandbox: true, start: [], stop: [], backingOff: [] }
  // Containers that outlive their sandbox have lost its shared namespaces.
  if (view.runtime.sandboxLost && view.runtime.containers.some(isActive)) return planStop(view)
  const sources = restartSources(view.pod, view.runtime)
  if (sources.length > 0) return planRestartOfAll(view, sources)
  const draft: Draft = { start: [], stop: [], backingOff: [] }
  const entered = mainStageEntered(view.pod, view.runtime)
  if (entered || planInit(view, draft)) {
    const mainsOver = planMains(view, draft)
    if (mainsOver) return planStop(view)
    if (entered) planSidecars(view, draft)
  }
  planEphemeral(view, draft)
  if (view.runtime.sandboxLost && draft.start.length > 0) return { ...draft, sandbox: true, start: [] }
  return { sandbox: false, ...draft }
}

/** Stops all containers, then removes them. The triggering containers go last, because their exits mark the restart as pending. */
function planRestartOfAll({ pod, runtime }: PodView, sources: readonly Container[]): PodActions {
  const all = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])]
  const running = all.filter(({ name }) => isActive(currentAttempt(runtime, name)))
  const stop = running.map((container) => ({ container, why: 'all-restart' as const }))
  const others = all.filter((container) => !sources.includes(container))
  const forget = running.length > 0 ? {} : { forget: [...others, ...sources].map(({ name }) => name) }
  return { sandbox: false, start: [], stop, backingOff: [], ...forget }
}

/** Plans a termination, which stops app containers first and then sidecars in reverse order (KEP-753). */
export function planStop(view: Pick<PodView, 'pod' | 'runtime'>): PodActions {
  const { pod, runtime } = view
  const running = (container: Container) => isActive(currentAttempt(runtime, container.name))
  const inits = pod.spec?.initContainers ?? []
  const ephemeral = ephemeralContainers(pod)
  const ordinary = [...(pod.spec?.containers ?? []), ...inits.filter((container) => !isSidecar(container)), ...ephemeral].filter(running)
  const ending = ordinary.length > 0 ? ordinary : inits.filter((container) => isSidecar(container) && running(container)).slice(-1)
  return { sandbox: false, start: [], stop: ending.map((container) => ({ container, why: 'pod-ends' })), backingOff: [] }
}

/** Starts init containers in order. Returns true when all have succeeded or, for sidecars, started. */
function planInit(view: PodView, draft: Draft): boolean {
  for (const container of view.pod.spec?.initContainers ?? []) {
    const current = currentAttempt(view.runtime, container.name)
    if (isSidecar(container)) {
      if (current?.state === 'running' && planHealthy(view, draft, container, current) && view.probes.started(current)) continue
      if (!isActive(current)) planStart(view, draft, container, current, true)
      return false
    }
    if (current?.earlierSandbox) {
      // Run the init container again, because its work may have been lost with the old sandbox.
      draft.start.push({ container, attempt: current.attempt + 1, after: undefined })
      return false
    }
    if (current?.state === 'exited' && current.exitCode === 0) continue
    if (!isActive(current)) planStart(view, draft, container, current, true)
    return false
  }
  return true
}

function planEphemeral(view: PodView, draft: Draft): void {
  for (const container of ephemeralContainers(view.pod)) {
    const known = view.pod.status?.ephemeralContainerStatuses?.find(({ name }) => name === container.name)
    if (currentAttempt(view.runtime, container.name) || known?.containerID) continue
    draft.start.push({ container, attempt: 0, after: undefined })
  }
}

function planSidecars(view: PodView, draft: Draft): void {
  for (const container of view.pod.spec?.initContainers ?? []) {
    if (!isSidecar(container)) continue
    const current = currentAttempt(view.runtime, container.name)
    if (current?.state === 'running') planHealthy(view, draft, container, current)
    else if (!isActive(current)) planStart(view, draft, container, current, true)
  }
}

/** Plans the app containers. Returns true if all have exited and none will restart. */
function planMains(view: PodView, draft: Draft): boolean {
  let over = true
  for (const container of view.pod.spec?.containers ?? []) {
    const current = currentAttempt(view.runtime, container.name)
    if (current && isActive(current)) {
      over = false
      if (current.state === 'running') planHealthy(view, draft, container, current)
    } else if (planStart(view, draft, container, current, false)) over = false
  }
  return over
}

function hasNewImage({ image }: Container, { specImage }: RuntimeContainer): boolean {
  return specImage !== undefined && specImage !== image
}

function planHealthy(view: PodView, draft: Draft, container: Container, current: RuntimeContainer): boolean {
  if (hasNewImage(container, current)) {
    draft.stop.push({ container, why: 'image-changed' })
    return false
  }
  if (view.probes.alive(current)) return true
  draft.stop.push({ container, why: view.probes.started(current) ? 'liveness' : 'startup' })
  return false
}

/** Plans a start or a backoff. Returns false if the container will not restart. */
function planStart(view: PodView, draft: Draft, container: Container, last: RuntimeContainer | undefined, init: boolean): boolean {
  if (!last) {
    draft.start.push({ container, attempt: view.restartsBefore(container.name), after: undefined })
    return true
  }
  if (!restartsAfter(view.pod, container, last.exitCode ?? 0, init)) return false
  const finishedMs = last.finishedAtMs ?? view.nowMs
  const delayMs = view.backoff.delayOf(container.name, finishedMs)
  const untilMs = finishedMs + delayMs
  if (untilMs > view.nowMs) draft.backingOff.push({ container: container.name, delayMs, untilMs })
  else draft.start.push({ container, attempt: last.attempt + 1, after: hasNewImage(container, last) ? undefined : finishedMs })
  return true
}
