/** Names the workload that has taken the place of a pending pod. The shortage alone would not show why a workload that fitted no longer does. */
import { findCondition } from '../../../api/conditions.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { stemOf } from '../application/evicted.js'
import type { Conclusion } from '../../findings/conclusion.js'

const lacksRoom = /Insufficient|Too many pods/

/** Returns a pod that has preempted an earlier pod of the same controller, and still holds its place. */
function preemptorOf({ known, pods }: Snapshot, pod: Pod): Pod | undefined {
  const stem = stemOf(pod.metadata)
  const preemptions = (known.events ?? []).filter(({ reason, involvedObject }) => reason === 'Preempted' && stemOf(involvedObject) === stem)
  const uids = new Set(preemptions.flatMap(({ related }) => related?.uid ?? []))
  return pods.find((each) => uids.has(each.metadata.uid ?? '') && isPodActive(each))
}

/** Puts the preemption in place of a shortage, which moves to the advice. */
export function withPreemptor(cluster: Snapshot, pod: Pod, misfit: Conclusion): Conclusion {
  const preemptor = lacksRoom.test(findCondition(pod, 'PodScheduled')?.message ?? '') ? preemptorOf(cluster, pod) : undefined
  if (!preemptor) return misfit
  const priorities = `Its priority is ${pod.spec?.priority ?? 0}, and that of the preemptor is ${preemptor.spec?.priority ?? 0}.`
  return {
    ...misfit,
    why: `it was preempted by ${cluster.ownerText(preemptor)}, and no node has room for it`,
    remedy: `${priorities} If it matters more, give it a higher PriorityClass. Now ${misfit.why}. ${misfit.remedy}`,
  }
}
