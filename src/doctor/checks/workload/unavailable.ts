import { findCondition, isReady } from '../../../api/conditions.js'
import { groupBy } from '../../../api/lists.js'
import type { KubeObject } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { isPodActive, isPodFinished } from '../../../api/pods/pod-state.js'
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../../../api/types/apps-v1.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { targetNode } from '../../../controllers/daemonset/daemon-pods.js'
import { changedAt, conditionAgeMs, msSince, startMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { controllerManagerSubjects, type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { currentWarnings } from '../../snapshot/warnings.js'
import { podsText, statusesOf } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { nodesInTransit } from '../node/in-transit.js'
import { unreadyReasons } from '../node/nodes.js'
import { waitsForPredecessor } from './succession.js'

interface Workload {
  readonly subject: Subject
  readonly object: KubeObject
  readonly wanted: number
  readonly ready: number
  /** The controller's message for a rollout that has exceeded its progress deadline. */
  readonly stuck?: string | undefined
}

/** The waiting reasons of a container that is starting normally. */
const starting: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing'])

/** The reasons of the warnings that other checks report. This finding is then their effect, and need not repeat them. */
const explainedElsewhere =
  /^(?:BackOff|Unhealthy|NodeNotReady|InspectFailed|Failed(?:Scheduling|Mount|AttachVolume|Create|CreatePodSandBox)?)$/

/** Reports the symptom that users see first. `because` links it to the checks that explain why the pods are not ready. */
export const unavailable: Check = {
  id: 'unavailable',
  area: 'application',
  title: 'workloads with too few ready replicas, and stuck rollouts',
  explanation: {
    reads: 'Deployments, StatefulSets, DaemonSets, ReplicaSets, pods and their events.',
    manually: 'Compare the ready and desired replicas, then describe a pod that is not ready.',
    commands: ['kubectl get deployments,statefulsets,daemonsets -A', 'kubectl describe pod POD -n NAMESPACE'],
  },
  run(cluster) {
    const { deployments, statefulSets, daemonSets, replicaSets } = cluster.known
    const workloads = [
      ...(deployments ?? []).map((each) => replicated('Deployment', each)),
      ...(statefulSets ?? []).map((each) => replicated('StatefulSet', each)),
      ...(replicaSets ?? []).filter((each) => !controllerOf(each)).map((each) => replicated('ReplicaSet', each)),
      ...(daemonSets ?? []).map(daemons),
    ]
    const podsOf = groupBy(cluster.pods, cluster.ownerText)
    const inTransit = nodesInTransit(cluster)
    const findings = workloads.flatMap((whole) => {
      const all = podsOf.get(subjectText(whole.subject))?.filter((pod) => !isPodFinished(pod)) ?? []
      const own = whole.subject.kind === 'DaemonSet' ? all.filter((pod) => isReady(pod) || !inTransit.has(targetNode(pod))) : all
      const workload = { ...whole, wanted: whole.wanted - (all.length - own.length) }
      return isShort(cluster, workload, own) ? [findingOf(cluster, workload, own.filter(isUnready))] : []
    })
    return unlessUnknown(findings, { deployments, statefulSets, daemonSets, replicaSets })
  },
}

function replicated(kind: string, object: Deployment | StatefulSet | ReplicaSet): Workload {
  const stuck = object.status?.conditions?.find(({ reason }) => reason === 'ProgressDeadlineExceeded')?.message
  return { subject: subjectOf(kind, object), object, wanted: object.spec?.replicas ?? 1, ready: object.status?.readyReplicas ?? 0, stuck }
}

function daemons(object: DaemonSet): Workload {
  const { desiredNumberScheduled: wanted = 0, numberReady: ready = 0 } = object.status ?? {}
  return { subject: subjectOf('DaemonSet', object), object, wanted, ready }
}

const isUnready = (pod: Pod): boolean => isPodActive(pod) && !isReady(pod)
const isBlocked = (pod: Pod): boolean => statusesOf(pod).some(({ state }) => state?.waiting?.reason && !starting.has(state.waiting.reason))

function isShort(cluster: Snapshot, { object, wanted, ready, stuck }: Workload, pods: readonly Pod[]): boolean {
  const { nowMs } = cluster
  if (object.metadata.deletionTimestamp) return false
  if (stuck !== undefined) return true
  if (ready >= wanted) return false
  const unready = pods.filter((pod) => isUnready(pod) && !(ready > 0 && waitsForPredecessor(cluster, pod)))
  if (unready.some((pod) => isBlocked(pod) || conditionAgeMs(nowMs, pod, 'Ready') > startMs)) return true
  // Detect pods that are missing entirely, as opposed to starting or being replaced.
  return pods.length < wanted && pods.every((pod) => isPodActive(pod) && isReady(pod)) && msSince(nowMs, changedAt(object)) > startMs
}

function findingOf(cluster: Snapshot, workload: Workload, unready: readonly Pod[]): Finding {
  const { subject, object, wanted, ready, stuck } = workload
  const [first, ...others] = unready
  const warnings = currentWarnings(cluster, first ? subjectOf('Pod', first) : subject, first ?? object)
  const why = first && (findCondition(first, 'Ready')?.message ?? findCondition(first, 'PodScheduled')?.message)
  return {
    cause:
      ready < wanted
        ? `${subjectText(subject)} has ${ready} of ${wanted} ${subject.kind === 'DaemonSet' ? 'pods' : 'replicas'} ready`
        : `the rollout of ${subjectText(subject)} is stuck, and its old pods are still running`,
    message: quoted(warnings.find(({ reason = '' }) => !explainedElsewhere.test(reason))?.message),
    about: [subject],
    because: [subject, ...unreadyReasons(cluster, unready), ...(first ? [] : controllerManagerSubjects)],
    evidence: [
      ...(stuck ? [stuck] : []),
      ...(first
        ? [`${podsText([first, ...others])} ${others.length > 0 ? 'are' : 'is'} not ready${why ? `: ${why}` : ''}`]
        : ['some pods have not been created']),
      ...warnings.slice(0, 1).map(({ reason, message }) => `event ${reason}: ${quoted(message) ?? ''}`),
    ],
    remedy:
      warnings.length > 0
        ? 'Fix the error in the event.'
        : `No recent event gives a reason. Read the log of ${first ? 'the pod and of its kubelet' : 'kube-controller-manager'}.`,
    commands: [kubectlOn('describe', first ? subjectOf('Pod', first) : subject)],
  }
}
