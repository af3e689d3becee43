/** Honors a Node's podPreemptionPolicy, and requeues a deferred resize when its node changes. evaluate.ts runs the filter. */
import { type Hint, nodeHint } from '../../framework/events.js'
import { hints, type Plugin } from '../../framework/plugin.js'
import { unresolvable } from '../../framework/status.js'

export const deferredPodSchedulingName = 'DeferredPodScheduling'
const disabled = unresolvable(deferredPodSchedulingName, 'node had resize preemption disabled')

const ownNode = nodeHint((pod, node) => node.metadata.name === pod.nodeName)
/** A pod without a node was nominated or assumed, possibly for this one. */
const otherPodOnNode: Hint = (pod, event) =>
  'pod' in event && event.pod.key !== pod.key && (event.pod.nodeName === '' || event.pod.nodeName === pod.nodeName)

export function deferredPodScheduling(): Plugin {
  return {
    name: deferredPodSchedulingName,
    events: hints({
      NodeAdd: ownNode,
      // Taints do not affect a resize. Without this entry, every change of one would count as a new node.
      NodeUpdateNodeTaint: () => false,
      NodeUpdateNodeAllocatable: ownNode,
      NodeUpdateNodePreemptionPolicy: ownNode,
      AssignedPodDelete: otherPodOnNode,
      AssignedPodUpdate: otherPodOnNode,
      PodUpdate: (_, event) => event.kind === 'PodUpdate' && event.pod.pod.metadata.generation !== event.old.pod.metadata.generation,
    }),
    preFilter: (_, { nodes }) => ({
      filter: (set) =>
        set.keep((slot) => (nodes.nodes[slot]?.spec?.podPreemptionPolicy?.disableResizePreemption?.length ? disabled : undefined)),
    }),
  }
}
