/** Reports the signs of trouble for which no other check has an explanation, so that they do not pass as health. */
import { findCondition, isReady } from '../../../api/conditions.js'
import { type KubeObject, parseApiVersion } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import { builtinKind } from '../../../api/registry.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../../../api/types/apps-v1.js'
import type { HorizontalPodAutoscaler } from '../../../api/types/autoscaling-v2.js'
import type { CronJob, Job } from '../../../api/types/batch-v1.js'
import type { Event, Pod } from '../../../api/types/core-v1.js'
import { changedAt, conditionAgeMs, msSince, startMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { nodeSubject, type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { currentWarnings, isAdvisory, isWarning, occurrences, retryMaxMs } from '../../snapshot/warnings.js'
import { distinctBy, grouped, podsText, statusesOf } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { named, ownerOf } from '../../objects/lookups.js'
import { settledPods } from '../node/in-transit.js'
import { discoveredObjects } from '../../resources/custom-objects.js'
import { isOnHold, isWorking, withoutSuperseded } from '../../resources/health.js'
import { hasFinishedContainer } from './containers.js'
import { failedPods } from './failed-pods.js'
import { withEventKind } from './logged-kind.js'

/** The longest time that any other check waits. */
const stuckMs = 10 * 60_000
const silenceMinMs = 2 * 60_000
/** A kubelet sets a condition along with this warning, and node-pressure reports that. */
const pressureWarning = 'EvictionThresholdMet'

export const unexplained: Check = {
  id: 'unexplained',
  area: 'application',
  title: 'repeating Warning events and stuck objects that no other check explains',
  explanation: {
    reads: 'Events and the objects that they are about, and pods.',
    manually: 'List the Warning events, and describe the objects that have them again and again.',
    commands: ['kubectl events -A --types=Warning', 'kubectl describe KIND NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const findings = [...(await repeatingWarnings(cluster)), ...stuckPods(cluster), ...(await failedPods(cluster))]
    // Keep one finding for each workload, because a stuck pod often has a warning too.
    const distinct = distinctBy(findings, ({ about, isObservation }) => `${about.map(subjectText).at(-1)} ${isObservation}`)
    return unlessUnknown(distinct, { events: cluster.known.events })
  },
}

/** `message` is that of the object's warning, and `pod` is the object if it is a pod. */
function fallback(subject: Subject, message: string | undefined, pod: Pod | undefined): Omit<Finding, 'cause' | 'about' | 'evidence'> {
  const remedy = 'No check has traced this problem to its cause. The log of the component that reports it may have details.'
  const advice = withEventKind({ remedy, commands: [kubectlOn('describe', subject)] }, message, pod)
  return { ...advice, confidence: 'likely', symptom: 'status', isFallback: true }
}

/** Returns whether a warning is frequent and not overdue. An exponential back-off waits at most as long as all its earlier gaps. */
function isRepeating(nowMs: number, events: readonly Event[]): boolean {
  const { count, spanMs, silenceMs } = occurrences(nowMs, events)
  const isOften = count >= 4 && spanMs >= (count >= 10 ? 60_000 : startMs)
  return isOften && silenceMs <= Math.min(Math.max(spanMs, silenceMinMs), retryMaxMs)
}

export const subjectOfEvent = ({ involvedObject: { kind = '', namespace = '', name = '' } }: Event): Subject => ({ kind, namespace, name })

/** Returns the events of each warning that keeps repeating, newest first. */
export function repeatingSeries(cluster: Snapshot): readonly (readonly [Event, ...Event[]])[] {
  const warnings = (cluster.known.events ?? []).filter((event) => isWarning(event) && event.reason !== pressureWarning)
  warnings.sort((a, b) => seenAt(b).localeCompare(seenAt(a)))
  const series = grouped(warnings, (event) => `${subjectText(subjectOfEvent(event))} ${event.reason}`)
  return series.filter((events) => isRepeating(cluster.nowMs, events))
}

async function repeatingWarnings(cluster: Snapshot): Promise<readonly Finding[]> {
  const findings = grouped(repeatingSeries(cluster), ([event]) => subjectOfEvent(event).kind).map(async (ofKind) => {
    const objects = await candidatesFor(cluster, ofKind[0][0])
    return ofKind.flatMap((events) => warningFinding(cluster, events, objects) ?? [])
  })
  return (await Promise.all(findings)).flat()
}

/** Lists the objects of an event's kind, except those whose operator reports that they work or are on hold. */
async function candidatesFor(cluster: Snapshot, { involvedObject }: Event): Promise<readonly KubeObject[] | undefined> {
  const { apiVersion = 'v1', kind = '' } = involvedObject
  if (kind === 'Pod') return settledPods(cluster)
  const of = builtinKind({ ...parseApiVersion(apiVersion), kind })
  if (of?.verbs.includes('list')) return unlessFailed(worksAnyway.has(kind) ? cluster.list(of) : cluster.metadata(of))
  return withoutSuperseded((await discoveredObjects(cluster)).objects, cluster.nowMs)
    .filter((each) => each.of.kind === kind && !isWorking(each, cluster.nowMs) && !isOnHold(each))
    .map(({ object }) => object)
}

function warningFinding(cluster: Snapshot, events: readonly [Event, ...Event[]], objects?: readonly KubeObject[]): Finding | undefined {
  const [event] = events
  const subject = subjectOfEvent(event)
  // A controller that keeps failing to create something is a failure even if its own object is unknown.
  const isCreating = /Failed(?:To)?Create|Creat\w*(?:Failed|Error)/.test(event.reason ?? '')
  const object = !objects && isCreating ? { metadata: subject } : named(objects, subject.name, subject.namespace)
  if (!object || isExcused(cluster, subject, object, event)) return undefined
  const { count, spanMs, silenceMs } = occurrences(cluster.nowMs, events)
  // A failure that lasts is retried more often, so the attempts in between have succeeded.
  const isOccasional = spanMs / count > retryMaxMs
  const isHarmless = isAdvisory(event) || isOccasional || (objects && worksAnyway.get(subject.kind)?.(object, cluster.nowMs))
  return {
    ...fallback(subject, event.message, subject.kind === 'Pod' ? (object as Pod) : undefined),
    cause: `${subjectText(subject)} keeps getting the warning ${event.reason}`,
    message: quoted(event.message),
    about: controllerOf(object)
      ? [subject, subject.kind === 'Pod' ? cluster.workloadOf(object) : ownerOf(subject.kind, object)]
      : [subject],
    evidence: [`${count} times, most recently ${humanDuration(silenceMs)} ago`],
    ...(isHarmless ? { remedy: 'Nothing else shows that this warning does harm.', isObservation: true } : {}),
  }
}

const isComplete = ({ spec, status }: Deployment | ReplicaSet | StatefulSet): boolean =>
  (status?.readyReplicas ?? 0) >= (spec?.replicas ?? 1)

function isScaling(scaler: Partial<HorizontalPodAutoscaler>): boolean {
  const active = findCondition(scaler, 'ScalingActive')
  return findCondition(scaler, 'AbleToScale')?.status !== 'False' && (active?.status === 'True' || active?.reason === 'ScalingDisabled')
}

/** Tests whether the status of a built-in object shows that it does its job. */
const worksAnyway = new Map<string, (object: KubeObject, nowMs: number) => unknown>([
  // Other checks report every failure in the conditions of a node.
  ['Node', () => true],
  ['Pod', (pod: Pod) => isReady(pod)],
  ['Deployment', isComplete],
  ['ReplicaSet', isComplete],
  ['StatefulSet', isComplete],
  ['DaemonSet', ({ status }: DaemonSet) => status?.numberReady === status?.desiredNumberScheduled],
  ['Job', ({ spec, status }: Job) => spec?.suspend || status?.completionTime],
  ['CronJob', ({ spec, status }: Partial<CronJob>, nowMs) => spec?.suspend || msSince(nowMs, status?.lastSuccessfulTime) < retryMaxMs],
  ['HorizontalPodAutoscaler', isScaling],
])

/** Returns whether the object has been changed or has made progress since the warning, or may only need time. */
function isExcused({ nowMs, eventsOf }: Snapshot, subject: Subject, object: KubeObject, warning: Event): boolean {
  const last = seenAt(warning)
  if (object.metadata.deletionTimestamp || (changedAt(object) ?? '') > last) return true
  if (subject.kind !== 'Pod') return eventsOf(subject).some((event) => event.type === 'Normal' && seenAt(event) > last)
  // Excuse the warnings of a start, during which probes fail.
  if (isReady(object as Pod)) return conditionAgeMs(Date.parse(last), object, 'Ready') < startMs
  return conditionAgeMs(nowMs, object, 'Ready') < stuckMs
}

function stuckPods(cluster: Snapshot): readonly Finding[] {
  const unreadyMs = (pod: Pod): number => (isReady(pod) ? 0 : conditionAgeMs(cluster.nowMs, pod, 'Ready'))
  const stuck = settledPods(cluster).filter((pod) => unreadyMs(pod) > stuckMs && !isMirrorPod(pod) && !hasFinishedContainer(pod))
  return grouped(stuck, cluster.ownerText).map((pods): Finding => {
    const [pod] = pods
    const [warning] = currentWarnings(cluster, subjectOf('Pod', pod), pod)
    const { phase = 'Pending', conditions = [] } = pod.status ?? {}
    const waiting = statusesOf(pod).find(({ state }) => state?.waiting)?.state?.waiting
    return {
      ...fallback(subjectOf('Pod', pod), warning?.message ?? waiting?.message, pod),
      cause: `${podsText(pods)} ${pods.length > 1 ? 'have' : 'has'} been ${waiting?.reason ?? phase} and not ready for ${humanDuration(unreadyMs(pod))}`,
      message: quoted(warning?.message ?? waiting?.message),
      about: [...pods.map((each) => subjectOf('Pod', each)), cluster.workloadOf(pod)],
      because: [nodeSubject(pod.spec?.nodeName)],
      evidence: [waiting, ...conditions].flatMap((each) => (each?.message ? [clipped(each.message)] : [])).slice(0, 2),
    }
  })
}
