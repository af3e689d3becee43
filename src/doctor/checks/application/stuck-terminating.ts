import { isReady } from '../../../api/conditions.js'
import { isPodFinished } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Event, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { Check } from '../../findings/check.js'
import { kubectlOn, lastResort } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { nodeSubject, subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { concluded, type Conclusion, quoted } from '../../findings/conclusion.js'
import { finalizerAdvice } from '../control-plane/finalizers.js'
import { terminatingMs } from '../control-plane/terminating-objects.js'
import { named } from '../../objects/lookups.js'

/** The time allowed after the grace period for unmounting volumes and running finalizers. */
export const cleanupMs = 60_000

/** Finds pods that still exist long after their deletion, and the reason. */
export const stuckTerminating: Check = {
  id: 'stuck-terminating',
  area: 'application',
  title: 'pods stuck in Terminating',
  explanation: {
    reads: 'Pods, their events and nodes.',
    manually: 'Check whether the pod has finalizers, and whether its node is Ready.',
    commands: ['kubectl get pod POD -n NAMESPACE -o yaml', 'kubectl get nodes'],
  },
  run(cluster) {
    // The deletionTimestamp of a pod is the end of its grace period.
    const stuck = cluster.pods.filter((pod) => terminatingMs(cluster, pod) > cleanupMs)
    return grouped(stuck, (pod) => holdingFinalizers(pod).join() || lostNode(cluster, pod) || cluster.ownerText(pod)).map((pods) => {
      const warnings = cluster.eventsOf(subjectOf('Pod', pods[0])).filter(({ type }) => type === 'Warning')
      const late = `${podsText(pods)}: still terminating ${humanDuration(terminatingMs(cluster, pods[0]))} after the grace period ended`
      return {
        ...concluded(`${podsText(pods)} cannot be deleted`, conclusionOf(cluster, pods[0], warnings)),
        about: pods.map((pod) => subjectOf('Pod', pod)),
        evidence: [late, ...warnings.slice(0, 2).map(({ reason, message }) => clipped(`${reason}: ${message}`))],
      }
    })
  },
}

/** Returns the finalizers once nothing else can hold the pod, as after the kubelet has deleted it again with no grace period. */
function holdingFinalizers(pod: Pod): readonly string[] {
  const { finalizers = [], deletionGracePeriodSeconds } = pod.metadata
  return !pod.spec?.nodeName || deletionGracePeriodSeconds === 0 || isPodFinished(pod) ? finalizers : []
}

/** Returns the name of the pod's node, if that node is known to be deleted or not Ready. */
const lostNode = ({ known: { nodes } }: Snapshot, { spec }: Pod): string | undefined =>
  nodes && !isReady(named(nodes, spec?.nodeName)) ? spec?.nodeName : undefined

function conclusionOf(cluster: Snapshot, pod: Pod, warnings: readonly Event[]): Conclusion {
  const subject = subjectOf('Pod', pod)
  const finalizers = holdingFinalizers(pod)
  if (finalizers.length > 0) return finalizerAdvice(cluster, subject, pod, finalizers)
  const node = lostNode(cluster, pod)
  if (named(cluster.known.nodes, node))
    return {
      why: `Node ${node} is not responding, so it cannot confirm that the containers have stopped`,
      because: [nodeSubject(node)],
      remedy:
        'Restore the node, which might still be running the containers. If you are sure that its host is powered off, mark it out of service, which deletes all its pods.',
      commands: lastResort(nodeSubject(node), sh`kubectl taint node ${node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`),
    }
  const commands = lastResort(subject, `${kubectlOn('delete', subject)} --force`)
  const remedy = 'Check that kube-controller-manager is running, because it cleans up these pods. You can also delete the pod yourself.'
  if (node) return { why: `Node ${node} no longer exists`, remedy, commands }
  return {
    why: `Node ${pod.spec?.nodeName} has not stopped the containers, so the deletion is stuck in Terminating`,
    message: quoted(warnings.find(({ reason }) => reason === 'FailedKillPod')?.message),
    remedy:
      'Check the kubelet log on that node for a volume that cannot be unmounted or a hung container runtime. As a last resort, force the deletion.',
    commands: cluster.known.nodes ? commands : [],
    confidence: 'likely',
    symptom: 'status',
  }
}
