/** Recognizes a pod that only waits for the place of a pod that is shutting down, as in a normal rollout. */
import { findCondition } from '../../../api/conditions.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sameJson } from '../../../api/same-json.js'
import { msSince } from '../../objects/age.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { cleanupMs } from '../application/stuck-terminating.js'
import { inNamespace } from '../../objects/lookups.js'

/** Returns whether the scheduler has rejected the pod for a conflict with a pod that is terminating and not stuck. */
export function waitsForPredecessor(cluster: Snapshot, pod: Pod): boolean {
  const { reason, message = '' } = findCondition(pod, 'PodScheduled') ?? {}
  if (reason !== 'Unschedulable') return false
  const terms = pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const repels = ({ metadata }: Pod): boolean =>
    message.includes('anti-affinity rules') && terms.some(({ labelSelector }) => labelSelectorOf(labelSelector).matches(metadata.labels))
  const makesRoom = (old: Pod): boolean =>
    /Insufficient|free ports|Too many pods/.test(message) &&
    cluster.ownerText(old) === cluster.ownerText(pod) &&
    sameJson(needsOf(old), needsOf(pod))
  return inNamespace(cluster.pods, pod.metadata.namespace).some(
    (old) => old.spec?.nodeName && msSince(cluster.nowMs, old.metadata.deletionTimestamp) < cleanupMs && (repels(old) || makesRoom(old)),
  )
}

/** A new pod is certain to fit in the place of an old one only if it needs the same. */
function needsOf({ spec }: Pod): readonly unknown[] {
  return [
    spec?.nodeSelector,
    spec?.tolerations,
    spec?.affinity,
    spec?.containers.map(({ resources, ports }) => [resources?.requests, ports]),
  ]
}
