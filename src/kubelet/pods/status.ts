import { timestamp } from '../../base/clock.js'
import { mayRestartAll, restartsAll as restartsAllAfter } from '../../api/pods/restart.js'
import { formatAmount } from '../../api/resource-usage/amount.js'
import { podUsage } from '../../api/resource-usage/pod.js'
import type { Container, ContainerState, ContainerStatus, Pod, PodCondition, PodStatus, ResourceStatus } from '../../api/types/core-v1.js'
import { wholePod } from '../resize/allocation.js'
import { type Resize, resizeConditions } from '../resize/resize.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import { conditionsOf } from './conditions.js'
import {
  currentAttempt,
  ephemeralContainers,
  isActive,
  isSidecar,
  isTerminalPhase,
  previousAttempt,
  restartSources,
  restartsAfter,
} from './containers.js'
import { getPhase, restartingAll } from './phase.js'
import type { ProbeResults } from './plan.js'
import { qosClassOf } from '../../api/pods/qos.js'
import { wasReached } from './reached.js'

/** Why a container does not run yet. */
export interface Waiting {
  readonly reason: string
  readonly message?: string
}

/** Why the kubelet itself failed a pod ("OutOfcpu", "DeadlineExceeded"). */
export interface PodFailure {
  readonly reason: string
  readonly message: string
  /** Overrides the pod's termination grace period. */
  readonly graceSeconds?: number
  /** The message of the DisruptionTarget condition, if the kubelet disrupts a running pod (KEP-3329). */
  readonly disruption?: string
}

export interface StatusInput {
  readonly pod: Pod
  /** The previous status. It supplies timestamps, other clients' conditions and results that the runtime no longer has. */
  readonly old: PodStatus
  readonly runtime: RuntimePod | undefined
  readonly probes: ProbeResults
  readonly waiting: ReadonlyMap<string, Waiting>
  /** Set if the kubelet rejected or failed the pod. */
  readonly podFailure: PodFailure | undefined
  /** Set during a resize, when `pod` has the allocated resources. */
  readonly resize?: Resize | undefined
  /** True if the pod is terminating, so no container will start. */
  readonly ending: boolean
  readonly hostIps: readonly string[]
  /** Returns the health of a container's devices. */
  readonly devices?: ((container: Container) => readonly ResourceStatus[]) | undefined
  readonly nowMs: number
}

/** Computes the fields of a pod's status that the kubelet owns. */
export function generatePodStatus(input: StatusInput): PodStatus {
  const { pod, old, runtime, podFailure } = input
  const at = timestamp(input.nowMs)
  if (podFailure && !runtime && !old.containerStatuses) return rejected(pod, podFailure, old.startTime ?? at)
  const inits = pod.spec?.initContainers ?? []
  const init = inits.map((container) => containerStatusOf(input, container, true))
  const containers = (pod.spec?.containers ?? []).map((container) => containerStatusOf(input, container, false))
  const ephemeral = ephemeralContainers(pod).map((container) => ephemeralStatusOf(input, container))
  const restartsAll = !input.ending && restartSources(pod, runtime).length > 0
  // Container exits during RestartAllContainers do not affect the phase.
  const own = () => getPhase(pod, { initContainerStatuses: init, containerStatuses: containers }, input.ending)
  const phase = podFailure ? 'Failed' : restartsAll ? (old.phase ?? 'Running') : own()
  const settled = settlePhase(phase, old.phase, runtime)
  const ips = runtime && runtime.ips.length > 0 ? runtime.ips : (old.podIPs ?? []).map(({ ip }) => ip)
  const before = old.conditions ?? []
  const conditions = [
    ...conditionsOf({ pod, phase: settled, hasSandbox: (runtime?.ips.length ?? 0) > 0, init, containers, restartsAll, at }, before),
    ...(input.resize && !input.ending ? resizeConditions(input.resize, before, at) : []),
  ]
  return {
    phase: settled,
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    conditions: podFailure?.disruption ? [...conditions, disruptionOf(podFailure.disruption, before, at)] : conditions,
    ...(podFailure ? { reason: podFailure.reason, message: podFailure.message } : {}),
    hostIP: input.hostIps[0],
    hostIPs: input.hostIps.map((ip) => ({ ip })),
    ...(ips.length > 0 ? { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) } : {}),
    startTime: old.startTime ?? at,
    ...(init.length > 0 ? { initContainerStatuses: init } : {}),
    containerStatuses: containers,
    ...(ephemeral.length > 0 ? { ephemeralContainerStatuses: ephemeral } : {}),
    ...wholePodResources(pod, input.resize),
    qosClass: old.qosClass ?? qosClassOf(pod),
  }
}

/** Returns the status of a rejected pod. It has no container statuses, so clients show the pod's reason. */
function rejected(pod: Pod, { reason, message }: PodFailure, startTime: string): PodStatus {
  return {
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    phase: 'Failed',
    reason,
    message,
    startTime,
    qosClass: qosClassOf(pod),
  }
}

function disruptionOf(message: string, old: readonly PodCondition[], at: string): PodCondition {
  const before = old.find(({ type, status }) => type === 'DisruptionTarget' && status === 'True')
  const lastTransitionTime = before?.lastTransitionTime ?? at
  return { type: 'DisruptionTarget', status: 'True', lastTransitionTime, reason: 'TerminationByKubelet', message }
}

/** A terminal phase is final, and is reported only after the last container has exited. */
function settlePhase(
  phase: NonNullable<PodStatus['phase']>,
  old: PodStatus['phase'],
  runtime: RuntimePod | undefined,
): NonNullable<PodStatus['phase']> {
  if (old && isTerminalPhase(old)) return old
  if (isTerminalPhase(phase) && runtime?.containers.some(isActive)) return old ?? 'Running'
  return phase
}

function containerStatusOf(input: StatusInput, container: Container, init: boolean): ContainerStatus {
  const { pod, runtime, probes } = input
  const current = currentAttempt(runtime, container.name)
  const old = (init ? input.old.initContainerStatuses : input.old.containerStatuses)?.find(({ name }) => name === container.name)
  const waiting = input.waiting.get(container.name)
  if (!current) return notStarted(input, container, old, waiting)

  const backingOff =
    !input.ending && current.state === 'exited' && waiting !== undefined && restartsAfter(pod, container, current.exitCode ?? 0, init)
  const before = backingOff ? current : previousAttempt(runtime, container.name)
  const forgotten = forgottenOf(input, old)
  const known = forgotten && forgotten.containerID !== current.id ? endOfForgotten(container, forgotten) : old?.lastState
  const lastState = before ? { terminated: terminatedOf(before) } : current.attempt > 0 ? known : undefined
  const started = current.state === 'running' && probes.started(current)
  const devices = (init ? undefined : input.devices?.(container)) ?? []
  const stopSignal = container.lifecycle?.stopSignal ?? current.stopSignal
  const done = init && !isSidecar(container) && current.state === 'exited' && current.exitCode === 0
  return {
    name: container.name,
    state: backingOff ? { waiting } : stateOf(current, waiting),
    ...(lastState ? { lastState } : {}),
    ready: done || (started && (init && !isSidecar(container) ? false : probes.ready(current))),
    restartCount: current.attempt,
    image: current.image,
    imageID: current.imageId,
    containerID: current.id,
    started,
    ...resourcesOf(container, input.resize?.actual.get(container.name)),
    ...(runtime?.simulated ? {} : mountsOf(container)),
    ...(current.user ? { user: current.user } : {}),
    ...(stopSignal ? { stopSignal } : {}),
    ...(devices.length > 0 ? { allocatedResourcesStatus: [...devices] } : {}),
  }
}

/** An ephemeral container is never ready and never restarts. */
function ephemeralStatusOf(input: StatusInput, container: Container): ContainerStatus {
  const current = currentAttempt(input.runtime, container.name)
  const old = input.old.ephemeralContainerStatuses?.find(({ name }) => name === container.name)
  const waiting = input.waiting.get(container.name)
  if (!current && old?.containerID) return old
  if (!current) return { ...notStarted(input, container, undefined, waiting) }
  const { name } = container
  const { image, imageId: imageID, id: containerID } = current
  return { name, state: stateOf(current, waiting), ready: false, restartCount: 0, image, imageID, containerID }
}

/** The state of a container whose pod terminated before it started. */
const neverStarted: ContainerState = {
  terminated: {
    exitCode: 137,
    reason: 'ContainerStatusUnknown',
    message: 'The container could not be located when the pod was terminated',
  },
}

/** Returns the status of a container that the runtime does not know, because it never started or was removed. */
function notStarted(
  input: StatusInput,
  container: Container,
  old: ContainerStatus | undefined,
  waiting: Waiting | undefined,
): ContainerStatus {
  const forgotten = forgottenOf(input, old)
  if (forgotten) return restartedWithAll(container, forgotten)
  if (old?.state?.terminated && (!waiting || input.ending)) return old
  const hasInits = (input.pod.spec?.initContainers?.length ?? 0) > 0
  const isLost = input.ending && !input.podFailure && wasReached(input, container)
  const state: ContainerState = isLost
    ? neverStarted
    : { waiting: waiting ?? { reason: hasInits ? 'PodInitializing' : 'ContainerCreating' } }
  const last = old?.state?.terminated ? { terminated: old.state.terminated } : old?.lastState
  return {
    name: container.name,
    state,
    ...(last && Object.keys(last).length > 0 ? { lastState: last } : {}),
    ready: false,
    restartCount: old?.restartCount ?? 0,
    image: container.image ?? '',
    imageID: '',
    started: false,
  }
}

const forgottenMessage = 'The container is removed because RestartAllContainers in place'

/** Returns the old status if RestartAllContainers may have removed the container (KEP-5532). */
function forgottenOf({ pod, ending }: StatusInput, old: ContainerStatus | undefined): ContainerStatus | undefined {
  return !ending && old?.containerID !== undefined && pod.spec && mayRestartAll(pod.spec) ? old : undefined
}

/** Returns the real exit of a container that triggered RestartAllContainers, and a synthetic exit for the others. */
function endOfForgotten(container: Container, { state }: ContainerStatus): ContainerState {
  const own = state?.terminated
  if (own && restartsAllAfter(container, own.exitCode)) return { terminated: own }
  return { terminated: { exitCode: 137, reason: restartingAll, message: forgottenMessage } }
}

function restartedWithAll(container: Container, old: ContainerStatus): ContainerStatus {
  return {
    name: container.name,
    state: { waiting: { reason: restartingAll, message: forgottenMessage } },
    lastState: endOfForgotten(container, old),
    ready: false,
    restartCount: old.restartCount + 1,
    image: container.image ?? '',
    imageID: '',
    started: false,
  }
}

function stateOf(current: RuntimeContainer, waiting: Waiting | undefined): ContainerState {
  if (current.state === 'exited') return { terminated: terminatedOf(current) }
  if (current.state === 'created') return { waiting: waiting ?? { reason: 'ContainerCreating' } }
  return { running: { startedAt: timestamp(current.startedAtMs ?? 0) } }
}

function terminatedOf(attempt: RuntimeContainer): NonNullable<ContainerState['terminated']> {
  return {
    exitCode: attempt.exitCode ?? 0,
    ...(attempt.signal ? { signal: attempt.signal } : {}),
    reason: attempt.reason ?? (attempt.exitCode === 0 ? 'Completed' : 'Error'),
    ...(attempt.message ? { message: attempt.message } : {}),
    startedAt: timestamp(attempt.startedAtMs ?? attempt.finishedAtMs ?? 0),
    finishedAt: timestamp(attempt.finishedAtMs ?? 0),
    containerID: attempt.id,
  }
}

/** Returns the allocated and actual pod-level resources (KEP-5419). */
function wholePodResources(pod: Pod, resize: Resize | undefined): Pick<PodStatus, 'resources' | 'allocatedResources'> {
  const own = pod.spec?.resources
  if (!own) return {}
  return {
    allocatedResources: Object.fromEntries([...podUsage(pod, 'requests')].map(([name, amount]) => [name, formatAmount(amount)])),
    resources: resize?.actual.get(wholePod) ?? own,
  }
}

/** Returns a container's allocated and actual resources (KEP-1287). */
function resourcesOf({ resources }: Container, actual = resources): Pick<ContainerStatus, 'resources' | 'allocatedResources'> {
  // `resources` is set even if empty, because the API server uses it to detect resize support.
  return { ...(resources?.requests ? { allocatedResources: resources.requests } : {}), resources: actual ?? {} }
}

/** Returns the volume mount statuses (KEP-3857). `recursiveReadOnly` is omitted for IfPossible, where the runtime decides. */
function mountsOf({ volumeMounts }: Container): Pick<ContainerStatus, 'volumeMounts'> {
  if (!volumeMounts?.length) return {}
  return {
    volumeMounts: volumeMounts.map(({ name, mountPath, readOnly, recursiveReadOnly = 'Disabled' }) => ({
      name,
      mountPath,
      ...(readOnly ? { readOnly, ...(recursiveReadOnly === 'IfPossible' ? {} : { recursiveReadOnly }) } : {}),
    })),
  }
}
