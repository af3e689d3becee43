/** Recognizes the nodes that an autoscaler or a cloud provider is adding or removing. They are expected not to be ready. */
import { controllerOf } from '../../../api/owner.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { targetNode } from '../../../controllers/daemonset/daemon-pods.js'
import { ageMs } from '../../objects/age.js'
import type { Snapshot } from '../../snapshot/snapshot.js'

/** The default time after which the Cluster Autoscaler gives up on a new node. */
const joinMs = 15 * 60_000
const joiningTaint = /^(?:node\.cloudprovider\.kubernetes\.io\/uninitialized|karpenter\.sh\/unregistered)$/
const leavingTaint =
  /^ToBeDeletedByClusterAutoscaler$|^karpenter\.sh\/disrupt|^aws-node-termination-handler\/|\/impending-node-termination$/

/** Returns the names of those nodes, except any on which an application still has a pod. */
export function nodesInTransit(cluster: Snapshot): ReadonlySet<string | undefined> {
  const { pods } = cluster.known
  if (!pods) return new Set()
  const has = ({ spec }: Node, taint: RegExp): boolean => spec?.taints?.some(({ key }) => taint.test(key)) ?? false
  const nodes = (cluster.known.nodes ?? []).filter(
    (node) =>
      node.metadata.deletionTimestamp || has(node, leavingTaint) || (has(node, joiningTaint) && ageMs(cluster.nowMs, node) < joinMs),
  )
  const names = new Set(nodes.map(({ metadata }) => metadata.name))
  for (const pod of names.size > 0 ? pods : [])
    if (isPodActive(pod) && !['DaemonSet', 'Node'].includes(controllerOf(pod)?.kind ?? '')) names.delete(targetNode(pod))
  return names
}

/** Returns the active pods, except those that come and go with such a node. */
export function settledPods(cluster: Snapshot): readonly Pod[] {
  const inTransit = nodesInTransit(cluster)
  return cluster.pods.filter((pod) => isPodActive(pod) && !inTransit.has(targetNode(pod)))
}
