/** Explains why a workload has not got its replicas back when the cluster comes to rest. */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import { nodeSelectorMatcher } from '../../api/selectors/node.js'
import type { Pod } from '../../api/types/core-v1.js'
import { unschedulableTaint } from '../../api/well-known.js'
import type { WorkloadResult } from '../../availability/rehearsal.js'
import { noExecuteTaints } from '../../controllers/taint-eviction/delay.js'
import { rejectionAdvice } from '../admission/rejections.js'
import { nodesAllowedFor } from '../fit.js'
import type { Workload } from '../inventory.js'
import { sentences, someOf } from '../phrases.js'
import { tolerationMsMax } from '../play/loss.js'
import { type History, unschedulableMessage } from '../play/observer.js'
import { windowsObstacle } from '../windows.js'
import type { Aftermath, Played } from './played.js'
import { nodeWebhooks } from './shared-services.js'

export interface Obstacle {
  readonly reason: string | undefined
  /** Undefined if more replicas, or better spread ones, are the fix. */
  readonly fix?: string | undefined
  readonly fixType?: WorkloadResult['fixType']
  readonly condition?: string | undefined
}

const outOfService = 'Once the node is certainly off, the taint node.kubernetes.io/out-of-service releases its pods and volumes.'
const nodeDeletion = 'This holds unless a cloud provider deletes the Node.'

export function obstacleOf(played: Played, workload: Workload, history: History): Obstacle {
  const { simulation } = played
  if (workload.kind === 'Pod')
    return { reason: 'No controller recreates it.', fix: 'Run it in a Deployment, with a second replica if the application supports one.' }
  if (workload.kind === 'DaemonSet')
    return history.rejection ? rejectionAdvice(history.rejection) : { reason: "A DaemonSet's pods do not move." }
  const pods = simulation.observer.podsOf(workload.id)
  const stranded = pods.filter(({ spec }) => spec?.nodeName && !isReady(simulation.nodes.get(spec.nodeName)))
  const waiting = pods.filter((pod) => isPodActive(pod) && !isReady(pod) && !stranded.includes(pod))
  const unplaced = waiting.find(unschedulableMessage)
  if (unplaced) return unschedulable(played, unplaced)
  if (history.refusals.length > 0)
    return { reason: `The kubelet refuses its new pod: ${history.refusals.at(-1)}`, fix: 'Restrict it to the nodes that can run it.' }
  const [first] = stranded
  if (first && !first.metadata.deletionTimestamp) return notEvicted(simulation, first)
  if (first && workload.kind === 'StatefulSet') return stuckInTerminating(played, first)
  if (waiting[0]) return windowsObstacle(simulation, waiting) ?? notStarted(simulation, waiting[0])
  if (history.rejection) return rejectionAdvice(history.rejection)
  if (workload.kind !== 'Job') return deletedClaim(simulation, workload.pods) ?? { reason: 'Its controller creates no new pod.' }
  return {
    reason: 'The Job creates no new pod, because it has failed or waits for the old pod to stop.',
    fix: 'Raise its backoffLimit, and check its podReplacementPolicy.',
  }
}

export function stuckInTerminating(played: Played, pod: Pod): Obstacle {
  const stuck = 'A StatefulSet does not replace a pod that is stuck in Terminating on a dead node.'
  const unreachable = unreachableVolume(played, pod)
  return { reason: sentences(stuck, unreachable ?? outOfService), condition: unreachable ? undefined : nodeDeletion }
}

/** Returns a sentence if it is certain that no working node can reach one of the pod's volumes. */
export function unreachableVolume({ simulation, remainingNodes, missingNodes }: Played, pod: Pod): string | undefined {
  if (missingNodes) return undefined
  const unreachable = simulation.inventory.volumesOf(pod).find(({ volume }) => {
    const required = volume?.spec?.nodeAffinity?.required
    return required && !remainingNodes.some(nodeSelectorMatcher(required))
  })
  return unreachable && "No remaining node matches its PersistentVolume's node affinity."
}

function unschedulable(played: Played, pod: Pod): Obstacle {
  const cause = deletedClaim(played.simulation, [pod]) ?? stuckCordon(played, pod)
  if (cause) return cause
  const message = unschedulableMessage(pod) ?? ''
  const reason = `Its new pod fits no node: ${message}`
  const unreachable = unreachableVolume(played, pod)
  const isLocal = played.simulation.inventory.volumesOf(pod).some(({ volume }) => volume?.spec?.local ?? volume?.spec?.hostPath)
  if (unreachable || message.includes('volume zone'))
    return {
      reason: sentences(reason, unreachable),
      fix: `Use a volume that other ${played.zones > 1 && !isLocal ? 'zones' : 'nodes'} can reach. If it can replicate its data, you can instead run replicas there.`,
    }
  if (nodesAllowedFor(pod, played.remainingNodes).length === 0)
    return { reason, fix: 'Widen its node selector, node affinity or tolerations, or add a node that matches them elsewhere.' }
  if (message.includes('topology spread'))
    return {
      reason,
      fix: 'Set nodeTaintsPolicy: Honor and no minDomains in its spread constraint, so that lost nodes do not count.',
      fixType: 'redundancy',
    }
  if (/pods? (anti-)?affinity/.test(message))
    return { reason, fix: 'Make the pod affinity or anti-affinity preferred instead of required.' }
  return { reason, fix: message.includes('Insufficient') ? 'Add a node that is large enough for it, or lower its requests.' : undefined }
}

function deletedClaim({ inventory }: Aftermath, pods: readonly Pod[]): Obstacle | undefined {
  const claim = pods.flatMap((pod) => inventory.volumesOf(pod)).find(({ claim }) => claim?.metadata.deletionTimestamp)?.claim
  if (!claim) return undefined
  return {
    reason: `PersistentVolumeClaim ${keyOf(claim)} is being deleted, so no new pod can use it.`,
    fix: 'Back up its data now, because the deletion can finish as soon as the pod stops. Then give it a new claim.',
  }
}

/** The rehearsal's own requests bypass webhooks, but the node controller's do not. So a node loses its cordon, and keeps the taint. */
function stuckCordon({ simulation: { inventory }, remainingNodes }: Played, pod: Pod): Obstacle | undefined {
  if (nodesAllowedFor(pod, remainingNodes).length > 0) return undefined
  const stuck = remainingNodes.filter(({ spec }) => !spec?.unschedulable && spec?.taints?.some(({ key }) => key === unschedulableTaint))
  const beforeDrain = stuck.flatMap((node) => inventory.nodes.get(keyOf(node)) ?? [])
  if (nodesAllowedFor(pod, beforeDrain).length === 0) return undefined
  const names = nodeWebhooks(inventory.objects)
  if (names.length === 0) return undefined
  return {
    reason: `The drained nodes that it can use cannot be uncordoned, because updates of Nodes need the webhook ${someOf(names)}, which has no server.`,
    fix: "Keep a replica of that webhook's server on another node, with a PodDisruptionBudget.",
  }
}

function notEvicted({ nodes }: Aftermath, { spec }: Pod): Obstacle {
  const node = nodes.get(spec?.nodeName ?? '')
  if (node && noExecuteTaints(node).length === 0)
    return {
      reason: 'The node controller stops evicting pods when all nodes are down, or most nodes of a small zone.',
      condition: nodeDeletion,
    }
  return {
    reason: `It tolerates an unreachable node for more than ${tolerationMsMax / 3_600_000} hours, so it is not evicted.`,
    fix: 'Set a short tolerationSeconds in its toleration of node.kubernetes.io/unreachable.',
    condition: nodeDeletion,
  }
}

function notStarted({ inventory }: Aftermath, pod: Pod): Obstacle {
  if (pod.status?.phase !== 'Pending' || inventory.volumesOf(pod).length === 0) return { reason: 'Its new pod does not become ready.' }
  return {
    reason: `Its volume is still attached to another node, so its new pod gets a Multi-Attach error. ${outOfService}`,
    fix: 'If the application supports it, use a ReadWriteMany volume, or run replicas with volumes of their own.',
    condition: nodeDeletion,
  }
}
