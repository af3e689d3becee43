/** Chooses the changes that may have caused a failure: those that came shortly before it, to objects that its pods depend on. */
import { findCondition } from '../../api/conditions.js'
import type { Pod } from '../../api/types/core-v1.js'
import { dayMs } from '../../base/duration.js'
import { resources } from '../../client/resources.js'
import { noConnection } from '../checks/network/client-targets.js'
import { selectsPod } from '../checks/network/services.js'
import type { ClusterView } from '../cluster-view.js'
import { type Subject, subjectOf, subjectText } from '../subject.js'
import { isActivePod, workloadOf } from '../workloads.js'
import type { Change } from './change.js'
import { historyOf } from './history.js'
import { objectsUsedBy } from './used-objects.js'

/** What is known about a failure. */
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
  /** False if only their time and namespace connect the changes with the failure. */
  readonly isRelated: boolean
}

const relatedMs = 60 * 60_000
const unrelatedMs = 15 * 60_000
/** The clocks of nodes differ, and the objects of one `kubectl apply` change one after another. */
const slackMs = 60_000
/** Objects that are installed together are created within this time. */
const installMs = 10_000
const changesMax = 3

/** Pods read these objects when they start, which can be long after the change. */
export const isReadAtStart = ({ kind }: Subject): boolean => kind === 'ConfigMap' || kind === 'Secret' || kind === 'ServiceAccount'

export async function suspectsOf(cluster: ClusterView, symptom: Symptom): Promise<Suspects> {
  const { changes, objects } = await historyOf(cluster, symptom.namespace)
  if (changes.length === 0) return { changes, isRelated: false }
  const onsetMs = await onsetOf(cluster, symptom.pods)
  const own = new Set(symptom.subjects.map(subjectText))
  const installedMs = Math.max(...[...own].map((key) => Date.parse(objects.get(key)?.metadata.creationTimestamp ?? '') || 0))
  const isWithin = ({ atMs, verb }: Change, ms: number): boolean =>
    atMs !== undefined && atMs > onsetMs - ms && atMs < onsetMs + slackMs && (verb !== 'created' || atMs > installedMs + installMs)
  const isRelated = await relationTo(cluster, symptom)
  const newestFirst = changes.toSorted((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0))
  const related = newestFirst
    .filter(({ subject }) => own.has(subjectText(subject)) || isRelated(subject))
    .filter((change) => change.atMs === undefined || isWithin(change, isReadAtStart(change.subject) ? dayMs : relatedMs))
  if (related.length > 0) return { changes: related.slice(0, changesMax), isRelated: true }
  return { changes: newestFirst.filter((change) => isWithin(change, unrelatedMs)).slice(0, changesMax), isRelated: false }
}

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

/** The pods depend on the objects that they use or mention, and on the servers behind the Services among them. */
async function relationTo(cluster: ClusterView, { namespace, subjects, pods, text }: Symptom): Promise<(subject: Subject) => boolean> {
  const words = new Set(text.split(/[^\w.-]+/).flatMap((word) => [word, word.split('.')[0]]))
  const services = (await cluster.list(resources.services)).filter(({ metadata }) => metadata.namespace === namespace)
  const called = services.filter(
    ({ metadata: { name }, spec }) => words.has(name) || words.has(spec?.clusterIP) || subjects.some((each) => each.name === name),
  )
  const servers = (await cluster.list(resources.pods)).filter((pod) => isActivePod(pod) && called.some((each) => selectsPod(each, pod)))
  const workload = await workloadOf(cluster)
  const used = [
    ...[...pods, ...servers].flatMap((pod) => [workload(pod), ...objectsUsedBy(pod)]),
    ...called.map((service) => subjectOf('Service', service)),
  ]
  const keys = new Set(used.map(subjectText))
  return (subject) =>
    keys.has(subjectText(subject)) ||
    words.has(subject.name) ||
    (subject.kind === 'NetworkPolicy' && noConnection.test(text)) ||
    (subject.kind.startsWith('Role') && /forbidden|\b403\b/i.test(text))
}
