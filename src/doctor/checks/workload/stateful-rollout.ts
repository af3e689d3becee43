import { isReady } from '../../../api/conditions.js'
import type { StatefulSet } from '../../../api/types/apps-v1.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { changedAt, conditionAgeMs, msSince, startMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { jsonPatch, kubectlOn } from '../../objects/kubectl.js'
import { nodeSubject, specSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { controlledBy } from '../../objects/lookups.js'

const graceMs = 30_000
const unreadyMs = 60_000

/** Finds StatefulSets that wait for a broken pod of an earlier revision. Correcting the template does not replace that pod. */
export const statefulRollout: Check = {
  id: 'stateful-rollout',
  area: 'application',
  title: 'StatefulSet rollouts that wait for a broken pod of an earlier revision, or that their update strategy holds',
  explanation: {
    reads: 'StatefulSets and pods.',
    manually: 'Compare the revision of each pod with status.updateRevision, and check the type and partition of the update strategy.',
    commands: ['kubectl get pods -n NAMESPACE -L controller-revision-hash', 'kubectl get statefulset NAME -n NAMESPACE -o yaml'],
  },
  run(cluster) {
    return cluster.statefulSets.flatMap((set): Finding | [] => {
      const pods = controlledBy(cluster.pods, set.metadata.uid)
      const pod = msSince(cluster.nowMs, changedAt(set)) > graceMs ? blockingPod(set, pods, cluster.nowMs) : undefined
      if (!pod) return heldByStrategy(set, pods, cluster.nowMs) ?? []
      const subject = subjectOf('Pod', pod)
      return {
        cause: `the rollout of ${subjectText(subjectOf('StatefulSet', set))} is stuck: pod ${subject.name} has an earlier revision and is not ready, so the controller does not replace it`,
        about: [subject, specSubject(subject)],
        because: [nodeSubject(pod.spec?.nodeName)],
        evidence: [`the pod has revision ${revisionOf(pod)}, and the template has revision ${set.status?.updateRevision}`],
        remedy: 'Delete the pod so that it is recreated from the current template.',
        commands: [kubectlOn('delete', subject)],
        confidence: 'likely',
        symptom: 'status',
      }
    })
  },
}

const revisionOf = ({ metadata }: Pod): string | undefined => metadata.labels?.['controller-revision-hash']

function blockingPod({ spec, status }: StatefulSet, pods: readonly Pod[], nowMs: number): Pod | undefined {
  // The Recreate strategy deletes old pods whether or not they are ready.
  if (spec?.updateStrategy?.type === 'Recreate') return undefined
  if (!status?.updateRevision || pods.some(({ metadata }) => metadata.deletionTimestamp)) return undefined
  const unready = pods.filter((pod) => !isReady(pod))
  // If an updated pod is not ready either, the current template is no cure.
  if (unready.some((pod) => revisionOf(pod) === status.updateRevision)) return undefined
  const firstUpdated = (spec?.ordinals?.start ?? 0) + (spec?.updateStrategy?.rollingUpdate?.partition ?? 0)
  const isOverdue = (pod: Pod): boolean => conditionAgeMs(nowMs, pod, 'Ready') > unreadyMs
  return unready.find((pod) => Number(pod.metadata.name?.split('-').at(-1)) >= firstUpdated && isOverdue(pod))
}

/** Finds a strategy that updates no pod. It skips canaries, and operators, which use any partition or OnDelete to pace a rollout. */
function heldByStrategy(set: StatefulSet, pods: readonly Pod[], nowMs: number): Finding | undefined {
  const { replicas = 1, updateStrategy } = set.spec ?? {}
  const { partition = 0 } = updateStrategy?.rollingUpdate ?? {}
  const revision = set.status?.updateRevision
  const isManual = updateStrategy?.type === 'OnDelete'
  const isHeld = revision && pods.length > 0 && (isManual || partition >= replicas) && pods.every((pod) => revisionOf(pod) !== revision)
  if (!isHeld || set.metadata.ownerReferences?.length || msSince(nowMs, changedAt(set)) < startMs) return undefined
  const subject = subjectOf('StatefulSet', set)
  const isBroken = pods.some((pod) => !isReady(pod))
  return {
    cause: `the rollout of ${subjectText(subject)} updates no pod: ${isManual ? 'its updateStrategy is OnDelete' : `its partition (${partition}) is not below its replicas (${replicas})`}`,
    about: pods.map((pod) => specSubject(subjectOf('Pod', pod))),
    evidence: [`no pod has the template's revision ${revision}`],
    remedy: isManual
      ? 'Delete the pods one at a time, in an order that the application tolerates.'
      : 'Unless you are staging this update, set the partition to 0.',
    commands: isManual ? [] : [jsonPatch(subject, { op: 'replace', path: '/spec/updateStrategy/rollingUpdate/partition', value: 0 })],
    confidence: 'likely',
    ...(isBroken ? { symptom: 'status' } : { isRisk: true, isGuess: true }),
  }
}
