import { findCondition } from '../../../api/conditions.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Node } from '../../../api/types/core-v1.js'
import { nodeLeaseNamespace, zoneLabel } from '../../../api/well-known.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { isMessage, type MessageId, messages } from '../../errors/components/messages.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { componentSubject, machineSubject, subjectOf } from '../../objects/subject.js'
import { isPrinted } from '../../objects/unknown-spec.js'
import { grouped } from '../../objects/workloads.js'
import { leaseAges } from '../control-plane/leases.js'
import { nodesInTransit } from './in-transit.js'
import { nodesText } from './nodes.js'
import { onNode, runtimeJournal } from './on-node.js'

/** A new node is not ready before its add-ons are pulled. */
const youngMs = 120_000
/** After this time, the controller manager has marked a node without heartbeats (--node-monitor-grace-period is 50 s). */
const unmarkedMs = 90_000
const evidenceMax = 5
const separateMax = 3
const silentRemedy = 'Check that the host is running and can reach the API server. Then check its kubelet.'

type KubeletProblem = readonly [id: MessageId | undefined, actor: 'kubelet' | 'container runtime', state: string, remedy: string]

/** The reason is always KubeletNotReady, so only the message shows the problem. The first match wins. */
const kubeletProblems: readonly KubeletProblem[] = [
  ['nodeShutdown', 'kubelet', 'reports that a shutdown is in progress', messages.nodeShutdown.remedy],
  ['runtimeDown', 'container runtime', 'is down', 'Find out why the runtime is down, and restart it.'],
  ['runtimeSlow', 'container runtime', 'is responding too slowly (PLEG is not healthy)', messages.runtimeSlow.remedy],
  ['runtimeUnchecked', 'container runtime', 'has not responded to the kubelet', messages.runtimeUnchecked.remedy],
  ['csiNode', 'kubelet', 'cannot register its volume drivers (CSINode)', messages.csiNode.remedy],
  [undefined, 'kubelet', 'reports that it is not ready', 'Read the journal of the kubelet on that host.'],
]

interface Unhealthy {
  readonly node: Node
  /** Absent if the kubelet has stopped reporting. */
  readonly problem?: KubeletProblem
  readonly silentMs: number
  readonly evidence: string
}

/** Distinguishes a kubelet that has stopped reporting (a host, network or kubelet failure) from one that reports its own error. */
export const nodeNotReady: Check = {
  id: 'node-not-ready',
  area: 'node',
  title: 'nodes that are NotReady or have stopped reporting',
  explanation: {
    reads: 'Nodes, their Leases and pods.',
    manually: 'Read the Ready condition. Unknown means that the kubelet has stopped reporting, so read its log on the host.',
    commands: ['kubectl describe node NODE', 'journalctl -u kubelet -n 50'],
  },
  async run(cluster) {
    const nodes = cluster.nodes.filter(({ metadata }) => !metadata.deletionTimestamp)
    // Without Leases, the conditions of the nodes decide alone.
    const leases = await unlessFailed(leaseAges(cluster))
    const inTransit = nodesInTransit(cluster)
    const unready = nodes.flatMap((node) => unhealthyOf(cluster, node, leases) ?? [])
    const expected = unready.filter(({ node }) => inTransit.has(node.metadata.name))
    const unhealthy = unready.filter((each) => !expected.includes(each))
    // A few nodes are reported separately, because their causes may differ. Many nodes, or several in one zone, probably share a cause.
    const placeOf = (node: Node): string | undefined => zoneOf(node) || (unhealthy.length <= separateMax ? node.metadata.name : '')
    const together = grouped(unhealthy, ({ node, problem }) => `${problem?.[2]} ${placeOf(node)}`)
    return unlessUnknown([...together.map((group) => findingOf(cluster, group, nodes)), ...expected.map(observationOf)], { leases })
  },
}

function observationOf({ node, evidence }: Unhealthy): Finding {
  return {
    cause: `${nodesText([node])} is not ready while it is being added or removed`,
    about: [subjectOf('Node', node)],
    evidence: [evidence],
    remedy: 'No application runs on it. If it stays in this state, read the log of the autoscaler or the cloud controller manager.',
    isObservation: true,
  }
}

const zoneOf = ({ metadata }: Node) => metadata.labels?.[zoneLabel] ?? ''

function unhealthyOf({ nowMs }: Snapshot, node: Node, leases: ReadonlyMap<string, number> | undefined): Unhealthy | undefined {
  const leaseMs = leases?.get(`${nodeLeaseNamespace}/${node.metadata.name}`)
  const ready = findCondition(node, 'Ready')
  const name = node.metadata.name
  const renewed = leaseMs === undefined ? '' : ` (Lease last renewed ${humanDuration(leaseMs)} ago)`
  const isYoung = ageMs(nowMs, node) < youngMs
  if (!ready || ready.status === 'Unknown') {
    if (!ready && isYoung) return undefined
    const silentMs = leaseMs ?? nowMs - Date.parse(ready?.lastHeartbeatTime ?? node.metadata.creationTimestamp ?? '')
    const state = ready ? `Ready is Unknown (${ready.reason ?? ''}): ${ready.message ?? ''}` : 'the kubelet has never reported a status'
    return { node, silentMs, evidence: `Node ${name}: ${state}${renewed}` }
  }
  if (ready.status === 'True') {
    // Trust the verdict of an active controller manager, because it does not depend on the nodes' clocks.
    const isUnwatched = (leases?.get('kube-system/kube-controller-manager') ?? 0) > unmarkedMs
    if (!isUnwatched || leaseMs === undefined || leaseMs < unmarkedMs) return undefined
    const evidence = `Node ${name} is still marked Ready because no kube-controller-manager is active${renewed}`
    return { node, silentMs: leaseMs, evidence }
  }
  const message = ready.message ?? ''
  // Leave a missing network to the node-network check, which can name the pods that should provide it.
  if (isYoung || message.startsWith('container runtime network not ready')) return undefined
  const problem = kubeletProblems.find(([id]) => !id || isMessage(message, id))
  return { node, problem, silentMs: 0, evidence: `Node ${name}: ${message || ready.reason || 'Ready is False'}` }
}

function findingOf(cluster: Snapshot, group: readonly [Unhealthy, ...Unhealthy[]], all: readonly Node[]): Finding {
  const [{ node, problem, silentMs }] = group
  const unhealthy = group.map((each) => each.node)
  const which = `${nodesText(unhealthy)}${zoneText(unhealthy, all)}`
  const [, actor, state, remedy = silentRemedy] = problem ?? []
  const journal = actor === 'container runtime' ? runtimeJournal(node) : 'journalctl -u kubelet -n 50 --no-pager'
  const own = isPrinted(node) ? 'has stopped reporting' : `has not reported for ${humanDuration(silentMs)}`
  const silence = unhealthy.length === 1 ? own : 'have stopped reporting'
  return {
    cause: problem
      ? `the ${actor} on ${which} ${state}`
      : `${which} ${silence}: the host is powered off, the network is down, or the kubelet has stopped`,
    about: unhealthy.map((each) => subjectOf('Node', each)),
    // A control plane node's kubelet reports to the local API server (kubeadm's ControlPlaneKubeletLocalMode).
    because: unhealthy.flatMap(({ metadata: { name: node = '' } }) => [machineSubject(node), componentSubject('kube-apiserver', node)]),
    evidence: group.slice(0, evidenceMax).map(({ evidence }) => evidence),
    ...onNode(cluster, node, remedy, journal),
  }
}

/** The zone is mentioned only if several of its nodes fail together. */
function zoneText(unhealthy: readonly Node[], all: readonly Node[]): string {
  const zone = unhealthy[0] && zoneOf(unhealthy[0])
  if (!zone || unhealthy.length === 1) return ''
  const there = all.filter((node) => zoneOf(node) === zone).length
  return there === unhealthy.length ? ` that make up zone ${zone}` : ` of the ${there} in zone ${zone}`
}
