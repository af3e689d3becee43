/** Chooses the changes that may have caused a failure: those that came shortly before it, to objects that its pods depend on. */
import { findCondition } from '../../api/conditions.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { dayMs } from '../../base/duration.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'
import type { Change, ReportedChange, Suspect } from '../findings/change.js'
import { wordsOf } from './dependencies.js'
import { type History, historyOf } from './history.js'
import { isMentioned, termsOf } from './mentions.js'
import { type Reach, reachedNames } from './reach.js'
import { hasRollouts } from './revisions.js'
import { exclusionOf, installMs, type Relation, type Traits, weightOf } from './suspect-rules.js'
import { isReadAtStart } from '../objects/used-objects.js'

export interface Symptom {
  readonly namespace: string
  /** The objects that fail, with the workloads of its pods. */
  readonly subjects: readonly Subject[]
  readonly pods: readonly Pod[]
  /** The objects whose problems would explain the failure. */
  readonly needs?: readonly Subject[]
  /** The errors in its logs, events and statuses. */
  readonly text: string
}

export interface Suspects {
  /** The most likely cause comes first. */
  readonly changes: readonly Suspect[]
  readonly reach: Reach
}

/** The least weight for which a change is named as the cause. */
const culpritWeight = 3

const relatedMs = 60 * 60_000
/** A change may seem this much later than its failure, because clocks differ and `kubectl apply` changes one object at a time. */
const slackMs = 60_000

/** Returns the first suspect if the evidence singles it out. */
export function culpritOf([first, ...others]: readonly Suspect[]): Suspect | undefined {
  return first && first.weight >= culpritWeight && others.every(({ weight }) => weight < first.weight) ? first : undefined
}

/** Returns the changes to the objects that the failure depends on. */
export async function suspectsOf(cluster: Snapshot, symptom: Symptom): Promise<Suspects> {
  const { namespace, subjects, needs = [], pods, text } = symptom
  const history = await historyOf(cluster, namespace)
  const onsetMs = onsetOf(cluster, pods)
  const createdMs = subjects.map((subject) => Date.parse(history.objects.get(subjectText(subject))?.metadata.creationTimestamp ?? '') || 0)
  const installedMs = (Math.max(0, ...createdMs) || cluster.nowMs) + installMs
  const isInTime = ({ subject, atMs, verb }: Change): boolean => {
    if (atMs === undefined) return true
    const earliestMs = onsetMs - (isReadAtStart(subject) ? dayMs : relatedMs)
    return atMs > earliestMs && atMs < onsetMs + slackMs && (verb !== 'created' || atMs > installedMs)
  }
  const names = [...subjects, ...needs].filter((each) => each.namespace === namespace).map(({ name }) => name)
  const reach = { namespace, names: reachedNames(history.dependencies, [...names, ...wordsOf([text, pods[0]?.spec])]) }
  // The namespace is in many errors and settings, as the name of a database is, without connecting them.
  const terms = new Set([...termsOf(text)].filter((term) => term !== namespace))
  const failure = { ...symptom, onsetMs, terms, words: new Set(wordsOf(text)) }
  const changes = history.changes
    .filter((change) => reach.names.has(change.subject.name) && isInTime(change))
    .flatMap((change) => suspectOf(change, history, failure) ?? [])
    .sort((a, b) => b.weight - a.weight || (b.atMs ?? 0) - (a.atMs ?? 0))
  return { changes, reach }
}

interface Failure extends Symptom {
  readonly onsetMs: number
  readonly terms: ReadonlySet<string>
  readonly words: ReadonlySet<string>
}

/** Returns the change with the evidence against it, or undefined if it cannot have caused the failure. */
function suspectOf(change: ReportedChange, history: History, failure: Failure): Suspect | undefined {
  const relation = relationOf(change.subject, failure)
  const mentioned = change.differences.filter((each) => isMentioned(each, failure.terms, relation.isOwn))
  const others = change.differences.filter((each) => !mentioned.includes(each) && !history.isRoutine(each))
  const differences = [...mentioned, ...others]
  const traits: Traits = {
    ...relation,
    isRoutine: differences.length === 0 && isKnownInFull(change, history),
    manager: change.manager,
    isMentioned: mentioned.length > 0,
    leadMs: change.atMs === undefined ? undefined : failure.onsetMs - change.atMs,
  }
  return exclusionOf(traits) ? undefined : { ...change, differences, ...relation, weight: weightOf(traits) }
}

function relationOf(subject: Subject, { subjects, needs = [], words }: Failure): Relation {
  const isAmong = (some: readonly Subject[]): boolean => some.map(subjectText).includes(subjectText(subject))
  const isNamesake = subjects.some(({ name }) => name === subject.name)
  return { isOwn: isAmong(subjects), isNeeded: isAmong(needs) || (words.has(subject.name) && !isNamesake) }
}

/** Returns whether the differences of a change are all that has changed. */
function isKnownInFull({ subject, verb, differences }: Change, { objects }: History): boolean {
  const replicas = (objects.get(subjectText(subject)) as Deployment | undefined)?.spec?.replicas
  // A workload without a new revision has only been scaled, restarted or labeled.
  return verb === 'changed' && (differences.length > 0 || (hasRollouts(subject) && replicas !== 0))
}

/** Returns when the failure began. Back-offs count too, because a container without a probe is ready after each restart. */
function onsetOf(cluster: Snapshot, pods: readonly Pod[]): number {
  const times = pods.flatMap((pod) => {
    const ready = findCondition(pod, 'Ready')
    const backOffs = cluster.eventsOf(subjectOf('Pod', pod)).filter(({ reason }) => reason === 'BackOff')
    const unready = ready?.status === 'True' ? [] : [ready?.lastTransitionTime ?? pod.metadata.creationTimestamp]
    return [...unready, ...backOffs.map(({ firstTimestamp }) => firstTimestamp)]
  })
  return times.reduce((first, time) => Math.min(first, Date.parse(time ?? '') || first), cluster.nowMs)
}
