/**
 * Completes a pod with the fields that its events imply. A description leaves out the messages of conditions and waiting containers, and
 * events alone have no pod at all. The scheduler and the kubelet put the same text into both places.
 */
import { findCondition } from '../../../api/conditions.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from '../../../api/types/core-v1.js'
import { statusesOf, statusOf } from '../../objects/workloads.js'
import type { History } from './history.js'
import { addImpliedReferences } from './implied-references.js'
import type { Entry } from './inventory.js'
import { placeholders } from './objects/printed-object.js'
import type { EventRow } from './text/event-row.js'

export type PartialPod = Pod & { spec: PodSpec; status: PodStatus }

/** The waiting reason for each message of the kubelet. The first match counts, so an error precedes the back-off that follows it. */
const waitingReasons: readonly (readonly [reason: string, message: RegExp])[] = [
  ['ErrImageNeverPull', /is not present with pull policy of Never/],
  ['InvalidImageName', /^Failed to apply default image tag/],
  ['ImagePullBackOff', /^Failed to pull image/],
  [
    'CreateContainerConfigError',
    /^Error: (?:(?:secret|configmap)s? "|couldn't find key|container(?: has|'s) runAs|failed to prepare subPath)/i,
  ],
  ['PostStartHookError', /^(?:Exec|HTTP) lifecycle hook .* failed|^PostStartHook failed/i],
  ['RunContainerError', /^Error: (?:failed to (?:start|create|generate) |Error response from daemon|container create failed|OCI runtime)/i],
  ['CrashLoopBackOff', /^Back-off restarting failed/],
  ['ImagePullBackOff', /^Back-off pulling image|^Error: (?:ImagePullBackOff|ErrImagePull)$/],
]

/** Changes the pod in place. */
export function addImpliedFields(pod: PartialPod, history: History, { isWhole, isWorking }: Entry): void {
  const { spec, status } = pod
  spec.containers ??= [{ name: placeholders.container, image: placeholders.image }]
  spec.volumes ??= []
  if (isWorking && !findCondition(pod, 'Ready')) status.conditions = [...(status.conditions ?? []), { type: 'Ready', status: 'True' }]
  addScheduling(pod, history, isWhole)
  addWaiting(pod, history)
  addProbeFailures(pod, history)
  if (!isWhole) addImpliedReferences(pod, history.warnings)
  status.phase ??= hasStarted(pod) ? 'Running' : 'Pending'

  // A description has no restartPolicy, but the kubelet restarts every container of a pod that continues.
  spec.restartPolicy = status.phase === 'Failed' || status.phase === 'Succeeded' ? 'Never' : 'Always'
}

export const hasStarted = (pod: Pod): boolean =>
  statusesOf(pod).some(
    ({ state, lastState }) => state?.running ?? state?.terminated ?? lastState ?? state?.waiting?.reason === 'CrashLoopBackOff',
  )

function addScheduling(pod: PartialPod, { events, warnings }: History, isWhole: boolean): void {
  const { spec, status } = pod
  const rejection = warnings.findLast(({ reason }) => reason === 'FailedScheduling')
  const isRejected = !spec.nodeName && statusesOf(pod).length === 0 && (rejection || findCondition(pod, 'PodScheduled')?.status === 'False')
  if (isRejected) {
    const others = (status.conditions ?? []).filter(({ type }) => type !== 'PodScheduled')
    status.conditions = [...others, { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: rejection?.message }]
  }
  // Only a whole description shows that no scheduler has processed a pod.
  if (isRejected || (isWhole && spec.nodeName === '')) return void delete spec.nodeName
  const assigned = events.map(({ message, host }) => /^Successfully assigned \S+ to (\S+)$/.exec(message)?.[1] ?? host).findLast(Boolean)
  spec.nodeName ||= assigned ?? placeholders.node
}

function addWaiting(pod: PartialPod, { events }: History): void {
  const lastStart = events.findLastIndex(({ reason }) => reason === 'Started')
  const handled = new Set<Container>()
  for (const [reason, pattern] of waitingReasons) {
    const at = events.findLastIndex(({ message }) => pattern.test(message))
    const event = events[at]
    const container = event && containerOf(pod, event)
    if (!container || handled.has(container)) continue
    const { state, lastState, ready } = statusOf(pod, container.name) ?? {}
    const isOver = state ? !state.waiting : at < lastStart && reason !== 'CrashLoopBackOff'
    // The last state of a crashed container has its own message.
    if (isOver || ready || (lastState && state?.waiting?.reason === 'CrashLoopBackOff')) continue
    const printed = state?.waiting?.reason
    const isVague = printed === undefined || /^(?:CrashLoopBackOff|ContainerCreating)$/.test(printed)
    if (!isVague && /Image/.test(printed) !== /Image/.test(reason)) continue
    handled.add(container)
    if (container.image === placeholders.image) container.image = imageIn(events, event) ?? container.image
    const message = reason === 'CrashLoopBackOff' ? undefined : event.message.replace(/^Error: /, '')
    statusFor(pod, container).state = { waiting: { reason: isVague ? reason : printed, message } }
  }
}

function imageIn(events: readonly EventRow[], own: EventRow): string | undefined {
  const imageOf = ({ message }: EventRow): string | undefined => /\bimage(?: tag)? "([^"\s]+)"/.exec(message)?.[1]
  const images = new Set(events.flatMap((event) => imageOf(event) ?? []))
  return imageOf(own) ?? (images.size === 1 ? [...images][0] : undefined)
}

/** Only a running container is probed, and each kill is a restart. */
function addProbeFailures(pod: PartialPod, { events, warnings }: History): void {
  const kill = events.findLast(({ reason, message }) => reason === 'Killing' && /failed (?:liveness|startup) probe/.test(message))
  const failures = warnings.filter(({ reason }) => reason === 'Unhealthy')
  // A container that fails another probe as well is about to be killed, which matters more than its readiness.
  const event = kill ?? (failures.every(({ message }) => message.startsWith('Readiness')) ? failures.at(-1) : undefined)
  const container = event && containerOf(pod, event)
  if (!container || statusOf(pod, container.name)?.restartCount) return
  const status = statusFor(pod, container)
  status.state ??= { running: {} }
  if (kill) status.restartCount = kill.count ?? 1
}

function statusFor(pod: PartialPod, { name, image = '' }: Container): ContainerStatus {
  const known = statusOf(pod, name)
  if (known) return known
  const status = { name, image, imageID: '', ready: false, restartCount: 0 }
  const list = pod.spec.containers.some((each) => each.name === name) ? 'containerStatuses' : 'initContainerStatuses'
  pod.status[list] = [...(pod.status[list] ?? []), status]
  return status
}

/** Returns the container that an event is about. kubectl prints that only in old versions, so the message or the states must show it. */
export function containerOf(pod: Pod, { fieldPath, message }: EventRow): Container | undefined {
  const all = initAndRegularContainers(pod.spec)
  const words = new Set(`${fieldPath ?? ''} ${message}`.split(/[\s"{}]+/))
  const mentioned = /\{([^}]+)\}/.exec(fieldPath ?? '')?.[1] ?? /\b[Cc]ontainer:? "?([a-z\d-]+)/.exec(message)?.[1]
  const probe = /^(Liveness|Readiness|Startup) probe/.exec(message)?.[1]?.toLowerCase()
  const probed = all.filter((each) => `${probe}Probe` in each)
  const isFailing = ({ name }: Container): boolean => {
    const { ready, restartCount, state } = statusOf(pod, name) ?? {}
    return state !== undefined && state.waiting?.reason !== 'PodInitializing' && (!ready || Boolean(restartCount && !state.terminated))
  }
  const candidates = probed.length > 0 ? probed : all
  return (
    all.find(({ name }) => name === mentioned) ??
    all.find(({ image = '' }) => message.includes('image') && words.has(image)) ??
    candidates.find((each) => isFailing(each) && !statusOf(pod, each.name)?.ready) ??
    candidates.find(isFailing) ??
    (candidates.length === 1 ? candidates[0] : undefined)
  )
}
