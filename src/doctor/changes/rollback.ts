import { isReady } from '../../api/conditions.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import type { Pod } from '../../api/types/core-v1.js'
import { named } from '../objects/lookups.js'
import { kubectlOn } from '../objects/kubectl.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../objects/subject.js'
import type { Suspect } from '../findings/change.js'
import { isMentioned, termsOf } from './mentions.js'
import { hasRollouts } from './revisions.js'
import { isReadAtStart, startedMs, uses } from '../objects/used-objects.js'

/** Returns whether the evidence names a changed field, or the object if it was deleted. */
function isNamedIn(evidence: string, { subject, verb, differences, isOwn }: Suspect): boolean {
  const terms = termsOf(evidence)
  return verb === 'changed' ? differences.some((each) => isMentioned(each, terms, isOwn)) : terms.has(subject.name)
}

/**
 * Returns the commands that undo a change, followed by those that replace the pods that would keep it. It returns none unless the evidence
 * names the change, because one that merely came before the failure may have been a fix.
 */
export function rollbackOf(cluster: Snapshot, suspect: Suspect, evidence: string): readonly string[] {
  const { subject, atMs = 0, rollback } = suspect
  if (rollback.length === 0 || !isNamedIn(evidence, suspect)) return []
  const set = named(cluster.known.statefulSets, subject.name, subject.namespace)
  const keepsUnreadyPods = subject.kind === 'StatefulSet' && set?.spec?.updateStrategy?.type !== 'Recreate'
  const keepsChange = (pod: Pod): boolean => {
    if (isReadAtStart(subject)) return uses(pod, subject) && (!isReady(pod) || startedMs(pod) >= atMs)
    return keepsUnreadyPods && !isReady(pod) && cluster.ownerText(pod) === subjectText(subject)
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
