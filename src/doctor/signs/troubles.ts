/**
 * Lists the symptoms that a report must never drop: pods and nodes that are not ready, and containers that restart often. They are read
 * apart from the checks. Any that does not end as a cause, an effect or an object that is too young becomes an observation.
 */
import { findCondition, isReady } from '../../api/conditions.js'
import { isMirrorPod } from '../../api/pods/pod-state.js'
import { humanDuration } from '../../api/tables/human-duration.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { conditionAgeMs, msSince, startMs } from '../objects/age.js'
import type { Found } from '../findings/check.js'
import { containerText, hasFinishedContainer } from '../checks/application/containers.js'
import { ownRestarts } from '../checks/application/restarts.js'
import { quoted } from '../findings/conclusion.js'
import { settledPods } from '../checks/node/in-transit.js'
import { kubectlOn, logCommand } from '../objects/kubectl.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'
import type { Judged } from '../findings/verdict.js'
import { distinctBy, lastRunOf, type PodContainer } from '../objects/workloads.js'

export interface Trouble {
  readonly subject: Subject
  /** The observation that reports it if nothing else does. A failure that mentions an object in its `about` accounts for it. */
  readonly finding: Found
  /** The check that may account for it with a mere risk or observation. One that quotes the same message always does. */
  readonly excusedBy?: string
  /** The reason to rule out the verdict "healthy": the object does not work now, or its state is unknown. */
  readonly doubt?: 'not ready' | 'unseen' | undefined
}

/** Fewer restarts are part of the life of any container that runs for months. */
const restartsMin = 20

export function troublesOf(cluster: Snapshot): readonly Trouble[] {
  const nodes = (cluster.known.nodes ?? []).filter((node) => !isReady(node)).map(unreadyNode)
  if (!cluster.known.pods) return nodes
  const restarting = cluster.containers.filter((each) => ownRestarts(cluster, each) >= restartsMin)
  return [
    ...nodes,
    ...settledPods(cluster).flatMap((pod) => (isUnready(cluster, pod) ? unreadyPod(cluster, pod) : [])),
    ...restarting.map((each) => restarts(cluster, each)),
  ]
}

/** Returns the troubles that the report would not show otherwise, without repeating a sentence. */
export function unaccounted(
  troubles: readonly Trouble[],
  causes: readonly Judged[],
  observations: readonly Found[],
  young: readonly Subject[],
): readonly Trouble[] {
  const failures = causes.filter(({ isFailure }) => isFailure).flatMap(({ root, effects }) => [root, ...effects])
  const reported = new Set([...failures.flatMap(({ about, because = [] }) => [...about, ...because]), ...young].map(subjectText))
  const remarks = [...causes.map(({ root }) => root), ...observations]
  const excused = new Set(remarks.flatMap(({ check, about }) => about.map((subject) => `${check} ${subjectText(subject)}`)))
  const quotes = new Set(remarks.flatMap(({ message, about }) => (message ? about.map((each) => `${subjectText(each)} ${message}`) : [])))
  const isShown = ({ subject, finding, excusedBy }: Trouble): boolean =>
    finding.about.some((each) => reported.has(subjectText(each))) ||
    excused.has(`${excusedBy} ${subjectText(subject)}`) ||
    quotes.has(`${subjectText(subject)} ${finding.message}`)
  const hidden = troubles.filter((trouble) => !isShown(trouble))
  return distinctBy(hidden, ({ finding }) => finding.cause)
}

export const observation = { check: 'unexplained', area: 'application', isObservation: true } as const

function notReady(subject: Subject, object: Node | Pod): Found {
  return {
    ...observation,
    cause: `${subjectText(subject)} is not ready`,
    message: quoted(findCondition(object, 'Ready')?.message),
    about: [subject],
    evidence: [],
    remedy: 'No check knows the reason. Read its conditions and events.',
    commands: [kubectlOn('describe', subject)],
  }
}

function unreadyNode(node: Node): Trouble {
  const subject = subjectOf('Node', node)
  const finding: Found = { ...notReady(subject, node), area: 'node' }
  return { subject, finding, excusedBy: 'node-not-ready', doubt: node.metadata.deletionTimestamp ? undefined : 'not ready' }
}

/** The status of a mirror pod lags behind a control plane that already serves. */
function isUnready({ nowMs }: Snapshot, pod: Pod): boolean {
  return !isReady(pod) && !hasFinishedContainer(pod) && !(isMirrorPod(pod) && conditionAgeMs(nowMs, pod, 'Ready') < startMs)
}

function unreadyPod({ workloadOf }: Snapshot, pod: Pod): Trouble {
  const subject = subjectOf('Pod', pod)
  return { subject, finding: { ...notReady(subject, pod), about: [subject, workloadOf(pod)] }, doubt: 'not ready' }
}

function restarts({ workloadOf, nowMs }: Snapshot, instance: PodContainer): Trouble {
  const { pod, container, status } = instance
  const subject = subjectOf('Pod', pod)
  const { exitCode, finishedAt } = lastRunOf(status) ?? {}
  const finding: Found = {
    ...observation,
    cause: `${containerText(instance, workloadOf(pod))} has restarted ${status?.restartCount} times`,
    about: [subject],
    evidence: finishedAt ? [`it last exited ${humanDuration(msSince(nowMs, finishedAt))} ago with code ${exitCode}`] : [],
    remedy: 'Restarts of its node do not seem to explain that many. Read the log of its previous run.',
    commands: [`${logCommand(pod, container)} --previous`],
  }
  return { subject, finding, excusedBy: 'crash-loop' }
}
