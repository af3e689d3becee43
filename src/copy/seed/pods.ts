/** Prepares a copy's pods, so that a simulated kubelet adopts them without a restart, and a running one without a write. */
import { findCondition } from '../../api/conditions.js'
import { formatIp } from '../../api/ip.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { Container, ContainerStatus, Node, Pod } from '../../api/types/core-v1.js'
import { kwokNodeAnnotation } from '../../api/well-known.js'
import { timestamp } from '../../base/clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { isSidecar } from '../../kubelet/pods/containers.js'
import { generatePodStatus } from '../../kubelet/pods/status.js'
import { SimRuntime } from '../../kubelet/runtimes/sim/sim-runtime.js'
import type { Draft } from './draft.js'
import { withHealthScript } from './health.js'

/** A running pod without an address gets one from 198.18.0.1 on, which is reserved for tests (RFC 2544). */
const firstSpareAddress = 0xc6120001n

export function seedPods(draft: Draft): void {
  // A copied pod never finishes, so it would miss every deadline.
  for (const object of [...draft.list<Job>('batch/v1/Job'), ...draft.list<Pod>('v1/Pod')]) {
    const { activeDeadlineSeconds, ...spec } = object.spec ?? {}
    if (activeDeadlineSeconds !== undefined) draft.put({ ...object, spec })
  }
  const runtime = new SimRuntime({ clock: new VirtualClock(draft.takenAtMs), version: '' })
  for (const [index, pod] of draft.list<Pod>('v1/Pod').entries()) {
    const node = draft.get<Node>('v1/Node', pod.spec?.nodeName ?? '')
    if (!node?.metadata.annotations?.[kwokNodeAnnotation] || !pod.status?.phase || isPodFinished(pod)) continue
    const startTime = pod.status.startTime ?? pod.metadata.creationTimestamp ?? timestamp(draft.takenAtMs)
    const isRunning = pod.status.phase === 'Running'
    draft.put(withHealthScript(isRunning ? asReported(completed(pod, startTime, index), node, runtime) : pod))
  }
  runtime.stop()
}

/** Returns a running pod with the fields that adoption needs, which a trimmed export can lack. */
function completed(pod: Pod, startTime: string, index: number): Pod {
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
  const podIP = status.podIP || formatIp({ family: 'IPv4', value: firstSpareAddress + BigInt(index) })
  return {
    ...pod,
    status: {
      ...status,
      startTime,
      podIPs: status.podIPs?.length ? status.podIPs : [{ ip: podIP }],
      initContainerStatuses: spec?.initContainers?.map((each) => statusOf(each, status.initContainerStatuses, !isSidecar(each))),
      containerStatuses: spec?.containers?.map((each) => statusOf(each, status.containerStatuses, false)),
    },
  }
}

/** Returns the pod with the status that a simulated kubelet reports for it. It differs from a real kubelet's in details such as image IDs. */
function asReported(pod: Pod, node: Node, runtime: SimRuntime): Pod {
  const {
    status: old = {},
    metadata: { uid = '' },
  } = pod
  if ([...(old.initContainerStatuses ?? []), ...(old.containerStatuses ?? [])].some(({ state }) => state?.waiting)) return pod
  const hostIps = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP').map(({ address }) => address)
  runtime.adoptPod(pod, { hostIps, podCidr: undefined, nodeName: node.metadata.name ?? '' })
  const status = generatePodStatus({
    pod,
    old,
    runtime: runtime.pod(uid),
    probes: { started: ({ started }) => started, ready: ({ ready }) => ready },
    waiting: new Map(),
    podFailure: undefined,
    ending: false,
    hostIps,
    nowMs: Date.parse(old.startTime ?? ''),
  })
  void runtime.removePod(uid)
  const others = (old.conditions ?? []).filter(({ type }) => !findCondition({ status }, type))
  return { ...pod, status: { ...old, ...status, conditions: [...others, ...(status.conditions ?? [])] } }
}
