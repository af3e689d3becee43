/** Finds the nodes to which a failure is confined, and the nodes on which the same thing works. */
import { findCondition, isReady } from '../../../api/conditions.js'
import { controllerOf } from '../../../api/owner.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../../api/well-known.js'
import { grouped, statusesOf } from '../../objects/workloads.js'

export interface SuspectNode {
  readonly node: Node
  /** The pods that fail only there. Empty if the node itself is NotReady. */
  readonly pods: readonly Pod[]
  /** The nodes that do not have the failure, the most similar first. */
  readonly peers: readonly Node[]
}

/** With more suspects than this, the failures are not confined. */
const suspectsMax = 3

export function suspectsOf(nodes: readonly Node[], pods: readonly Pod[]): readonly SuspectNode[] {
  const ready = new Map(nodes.filter(isReady).map((node) => [node.metadata.name, node]))
  const lost = nodes.filter((node) => findCondition(node, 'Ready') && !isReady(node) && !node.metadata.deletionTimestamp)
  const failures = grouped(pods.filter(isReplica), revisionOf).flatMap((siblings) => {
    const failing = siblings.filter((pod) => !isReady(pod) && ready.has(pod.spec?.nodeName))
    const node = ready.get(failing[0]?.spec?.nodeName)
    if (!node || failing.some((pod) => pod.spec?.nodeName !== node.metadata.name || hasOwnFault(pod))) return []
    const peers = siblings.filter(isReady).flatMap(({ spec }) => ready.get(spec?.nodeName) ?? [])
    return peers.length > 0 && !peers.includes(node) ? [{ node, pods: failing, peers }] : []
  })
  const byNode = grouped(failures, ({ node }) => node.metadata.name ?? '').map((group) => ({
    node: group[0].node,
    pods: group.flatMap((each) => each.pods),
    peers: [...new Set(group.flatMap((each) => each.peers))],
  }))
  const suspects = [
    ...(lost.length === 1 ? lost.map((node) => ({ node, pods: [], peers: [...ready.values()] })) : []),
    ...(byNode.length <= suspectsMax ? byNode : []),
  ]
  return suspects.map((suspect) => ({ ...suspect, peers: bySimilarity(suspect.node, suspect.peers) }))
}

const isReplica = (pod: Pod) => Boolean(controllerOf(pod) && pod.spec?.nodeName) && isPodActive(pod)

/** Returns a key for the pods with the same spec. During a rollout, the old pods prove nothing about the new ones. */
function revisionOf(pod: Pod): string {
  const { namespace, labels } = pod.metadata
  const { kind, name } = controllerOf(pod) ?? {}
  return [namespace, kind, name, labels?.['controller-revision-hash']].join('/')
}

/** Returns whether the pod fails in a way that would happen on any node. */
function hasOwnFault(pod: Pod): boolean {
  return statusesOf(pod).some(({ state, lastState }) =>
    [state?.waiting, state?.terminated, lastState?.terminated].some((each) =>
      /^(?:CreateContainerConfigError|InvalidImageName|OOMKilled)$/.test(each?.reason ?? ''),
    ),
  )
}

/** Sorts the peers of the same role by shared labels, because roles and node pools differ on purpose. */
function bySimilarity({ metadata: { labels = {} } }: Node, peers: readonly Node[]): readonly Node[] {
  const sameRole = peers.filter(({ metadata }) => metadata.labels?.[controlPlaneLabel] === labels[controlPlaneLabel])
  const shared = ({ metadata }: Node) => Object.entries(labels).filter(([key, value]) => metadata.labels?.[key] === value).length
  return (sameRole.length > 0 ? sameRole : peers)
    .map((peer) => ({ peer, score: shared(peer) }))
    .sort((a, b) => b.score - a.score)
    .map(({ peer }) => peer)
}
