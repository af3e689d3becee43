/** Lists the Warning events of a cluster. */
import { findCondition, isReady } from '../../api/conditions.js'
import type { KubeObject } from '../../api/object.js'
import type { Event, Pod } from '../../api/types/core-v1.js'
import { subjectOfEvent } from '../checks/application/unexplained.js'
import { named, ownerOf } from '../objects/lookups.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'
import { seenAt } from '../reads/cluster-view.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { isAdvisory, isWarning } from '../snapshot/warnings.js'
import { isNewOrRecurring, msOf, type Sign } from './sign.js'

/** Readiness is recorded in whole seconds, and an event a moment after its cause. */
const slackMs = 2_000

export function eventSigns(cluster: Snapshot): readonly Sign[] {
  const warnings = (cluster.known.events ?? []).filter(({ type }) => type === 'Warning')
  const isDeleted = deletionTest(cluster, new Set(warnings.map((event) => subjectOfEvent(event).kind)))
  return warnings.map((event) => signOf(cluster, event, isDeleted(subjectOfEvent(event))))
}

/** Only a kind that the run has listed can show that an object is missing. */
function deletionTest({ objectsRead }: Snapshot, kinds: ReadonlySet<string>): (object: Subject) => boolean {
  const lists = objectsRead().flatMap(({ kind, items }) => (kind && kinds.has(kind) ? { kind, items } : []))
  const listed = new Set(lists.map(({ kind }) => kind))
  const present = new Set(lists.flatMap(({ kind, items }) => items.map((item) => subjectText(subjectOf(kind, item as KubeObject)))))
  return (object) => listed.has(object.kind) && !present.has(subjectText(object))
}

function signOf({ known, workloadOf, nowMs }: Snapshot, event: Event, isDeleted: boolean): Sign {
  const { reason, message, series, count, firstTimestamp, eventTime, involvedObject } = event
  const object = subjectOfEvent(event)
  const pod = object.kind === 'Pod' ? named(known.pods, object.name, object.namespace) : undefined
  const revision = object.kind === 'ReplicaSet' && named(known.replicaSets, object.name, object.namespace)
  const owner = revision ? ownerOf(object.kind, revision) : object
  const times = { firstMs: msOf(firstTimestamp ?? eventTime ?? seenAt(event)), lastMs: msOf(seenAt(event)) }
  const isOver = isDeleted || (pod !== undefined && hasWorkedSince(pod, times.lastMs))
  return {
    source: 'event',
    subject: pod ? workloadOf(pod) : owner,
    pods: pod ? [object] : [],
    container: /\{(.+)\}$/.exec(involvedObject.fieldPath ?? '')?.[1],
    text: [reason, message].filter(Boolean).join(': '),
    severity: isWarning(event) && !isAdvisory(event) ? 'error' : 'minor',
    count: series?.count ?? count ?? 1,
    ...times,
    nowMs,
    isCurrent: !isOver && isNewOrRecurring(nowMs, times),
  }
}

function hasWorkedSince(pod: Pod, ms: number): boolean {
  return pod.status?.phase === 'Succeeded' || (isReady(pod) && msOf(findCondition(pod, 'Ready')?.lastTransitionTime) + slackMs >= ms)
}
