/** Prepares a copy's pods, so that a simulated kubelet adopts them without a restart. */
import { findCondition } from '../../api/conditions.js'
import { formatIp } from '../../api/ip.js'
import { controllerOf } from '../../api/owner.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Container, ContainerStatus, Node, Pod } from '../../api/types/core-v1.js'
import { kwokNodeAnnotation } from '../../api/well-known.js'
import { timestamp } from '../../base/clock.js'
import { trackingFinalizer } from '../../controllers/job/job-pods.js'
import { isSidecar } from '../../kubelet/pods/containers.js'
import type { Draft } from './draft.js'
import { withHealthScript } from './health.js'

/** A running pod without an address gets one from 198.18.0.1 on, which is reserved for tests (RFC 2544). */
const firstSpareAddress = 0xc6120001n

export function seedPods(draft: Draft): void {
  for (const [index, pod] of draft.list<Pod>('v1/Pod').entries()) {
    const node = draft.get<Node>('v1/Node', pod.spec?.nodeName ?? '')
    if (!node?.metadata.annotations?.[kwokNodeAnnotation] || !pod.status?.phase || isPodFinished(pod)) continue
    const startTime = pod.status.startTime ?? pod.metadata.creationTimestamp ?? timestamp(draft.takenAtMs)
    const isRunning = pod.status.phase === 'Running'
    draft.put(withHealthScript(isRunning ? withRunningStatus(pod, startTime, index) : pod))
  }
  // The Job controller would remove its finalizer from each pod whose Job the copy lacks.
  for (const pod of draft.list<Pod>('v1/Pod')) {
    const { namespace, finalizers } = pod.metadata
    if (finalizers?.includes(trackingFinalizer) && !draft.get('batch/v1/Job', `${namespace}/${controllerOf(pod)?.name}`))
      draft.put({ ...pod, metadata: { ...pod.metadata, finalizers: finalizers.filter((each) => each !== trackingFinalizer) } })
  }
}

/** Returns a running pod with the fields that adoption needs, which a trimmed export can lack. */
export function withRunningStatus(pod: Pod, startTime: string, index: number): Pod {
  const { metadata, spec, status = {} } = pod
  const ready = findCondition(pod, 'Ready')?.status !== 'False'
  const statusOf = (
    { name, image = '' }: Container,
    all: readonly ContainerStatus[] | undefined,
    hasFinished: boolean,
  ): ContainerStatus => {
    const given = all?.find((each) => each.name === name)
    const known = { name, image, imageID: '', ready, restartCount: 0, ...given }
    const { running, waiting, terminated } = known.state ?? {}
    if (waiting && waiting.reason !== 'CrashLoopBackOff') return known
    const containerID = known.containerID || `sim://${metadata.uid}-${name}`
    if (waiting || terminated || running?.startedAt) return { ...known, containerID }
    const state = hasFinished ? { terminated: { exitCode: 0, finishedAt: startTime } } : { running: { startedAt: startTime } }
    return { ...known, containerID, state }
  }
  const podIP = status.podIP || status.podIPs?.[0]?.ip || formatIp({ family: 'IPv4', value: firstSpareAddress + BigInt(index) })
  return {
    ...pod,
    status: {
      ...status,
      startTime,
      podIP,
      podIPs: status.podIPs?.length ? status.podIPs : [{ ip: podIP }],
      initContainerStatuses: spec?.initContainers?.map((each) => statusOf(each, status.initContainerStatuses, !isSidecar(each))),
      containerStatuses: spec?.containers?.map((each) => statusOf(each, status.containerStatuses, false)),
    },
  }
}
