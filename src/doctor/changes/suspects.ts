/** Chooses the changes that may have caused a failure: those that came shortly before it, to objects that its pods depend on. */
import { findCondition } from '../../api/conditions.js'
import type { Pod } from '../../api/types/core-v1.js'
import { dayMs } from '../../base/duration.js'
import type { ClusterView } from '../cluster-view.js'
import { type Subject, subjectOf, subjectText } from '../subject.js'
import type { Change } from './change.js'
import { distancesFrom, wordsOf } from './dependencies.js'
import { historyOf } from './history.js'

export interface Symptom {
  readonly namespace: string
  /** The objects that fail, with the workloads of its pods. */
  readonly subjects: readonly Subject[]
  readonly pods: readonly Pod[]
  /** Its description, with any log lines. */
  readonly text: string
}

export interface Suspects {
  /** The most likely cause comes first. */
  readonly changes: readonly Change[]
  /** The steps from the failure to the first change. It is infinite if only their time and namespace connect them. */
  readonly distance: number
  /** The number of objects that the failure depends on. A server has fewer than its clients. */
  readonly reach: number
}

const relatedMs = 60 * 60_000
const unrelatedMs = 15 * 60_000
/** The clocks of nodes differ, and the objects of one `kubectl apply` change one after another. */
const slackMs = 60_000
/** Objects that are installed together are created within this time. */
const installMs = 10_000
/** Changes that are this close in time are ranked by their distance. */
const periodMs = 5 * 60_000
const changesMax = 3

/** Pods read these objects when they start, which can be long after the change. */
export const isReadAtStart = ({ kind }: Subject): boolean => kind === 'ConfigMap' || kind === 'Secret' || kind === 'ServiceAccount'

export async function suspectsOf(cluster: ClusterView, { namespace, subjects, pods, text }: Symptom): Promise<Suspects> {
  const { changes, objects, dependencies } = await historyOf(cluster, namespace)
  const onsetMs = await onsetOf(cluster, pods)
  const createdMs = subjects.map((subject) => Date.parse(objects.get(subjectText(subject))?.metadata.creationTimestamp ?? '') || 0)
  const installedMs = (Math.max(0, ...createdMs) || cluster.nowMs) + installMs
  const isWithin = ({ atMs, verb }: Change, ms: number): boolean =>
    atMs !== undefined && atMs > onsetMs - ms && atMs < onsetMs + slackMs && (verb !== 'created' || atMs > installedMs)
  const distances = distancesFrom([...subjects.map(({ name }) => name), ...wordsOf([text, pods[0]?.spec])], dependencies)
  const distanceOf = ({ subject }: Change): number => distances.get(subject.name) ?? Number.POSITIVE_INFINITY
  const periodOf = ({ atMs = 0 }: Change): number => Math.max(0, Math.floor((onsetMs - atMs) / periodMs))
  const ranked = changes.toSorted(
    (a, b) => periodOf(a) - periodOf(b) || Number(isByOperator(a)) - Number(isByOperator(b)) || distanceOf(a) - distanceOf(b),
  )
  const related = ranked
    .filter(({ subject }) => distances.has(subject.name))
    .filter((change) => change.atMs === undefined || isWithin(change, isReadAtStart(change.subject) ? dayMs : relatedMs))
  const chosen = related.length > 0 ? related : ranked.filter((change) => isWithin(change, unrelatedMs))
  return {
    changes: chosen.slice(0, changesMax),
    distance: chosen[0] ? distanceOf(chosen[0]) : Number.POSITIVE_INFINITY,
    reach: [...distances.keys()].filter((name) => dependencies.has(name)).length,
  }
}

/** An operator's change follows from another one. */
const isByOperator = ({ manager }: Change): boolean => manager !== undefined && !/^(?:kubectl|helm|kustomize|argocd)/.test(manager)

/** A container without a probe is ready after each restart, so its first back-off can be earlier than its condition. */
async function onsetOf(cluster: ClusterView, pods: readonly Pod[]): Promise<number> {
  const times = pods.map(async (pod) => {
    const ready = findCondition(pod, 'Ready')
    const backOffs = (await cluster.eventsOf(subjectOf('Pod', pod))).filter(({ reason }) => reason === 'BackOff')
    const unready = ready?.status === 'True' ? [] : [ready?.lastTransitionTime ?? pod.metadata.creationTimestamp]
    return [...unready, ...backOffs.map(({ firstTimestamp }) => firstTimestamp)]
  })
  return (await Promise.all(times)).flat().reduce((first, time) => Math.min(first, Date.parse(time ?? '') || first), cluster.nowMs)
}
