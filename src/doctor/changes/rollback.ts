import { isReady } from '../../api/conditions.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import type { Pod } from '../../api/types/core-v1.js'
import { kubectlOn } from '../kubectl.js'
import type { Snapshot } from '../snapshot.js'
import { subjectOf, subjectText } from '../subject.js'
import type { Change } from './change.js'
import { hasRollouts } from './revisions.js'
import { isReadAtStart, startedMs, uses } from './used-objects.js'

/** Returns the commands that undo a change, followed by those that replace the pods that would keep it. */
export function rollbackOf(cluster: Snapshot, { subject, atMs = 0, rollback }: Change): readonly string[] {
  if (rollback.length === 0) return []
  const keepsChange = (pod: Pod): boolean => {
    if (isReadAtStart(subject)) return uses(pod, subject) && (!isReady(pod) || startedMs(pod) >= atMs)
    return subject.kind === 'StatefulSet' && !isReady(pod) && cluster.ownerText(pod) === subjectText(subject)
  }
  const affected = cluster.pods.filter(isPodActive).filter(keepsChange)
  const restarts = affected.flatMap((pod) => {
    const owner = cluster.workloadOf(pod)
    // Delete the pod, because a StatefulSet does not replace one that is not ready.
    if (owner.kind === 'StatefulSet' && !isReady(pod)) return [kubectlOn('delete', subjectOf('Pod', pod))]
    return hasRollouts(owner) ? [kubectlOn('rollout restart', owner)] : []
  })
  return [...rollback, ...new Set(restarts)]
}
