/** Lists the Warning events of a cluster. */
import { findCondition, isReady } from '../../api/conditions.js'
import type { Event, Pod } from '../../api/types/core-v1.js'
import { subjectOfEvent } from '../checks/application/unexplained.js'
import { named } from '../objects/lookups.js'
import { seenAt } from '../reads/cluster-view.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { isAdvisory, isWarning } from '../snapshot/warnings.js'
import { isNewOrRecurring, msOf, type Sign } from './sign.js'

/** Readiness is recorded in whole seconds, and an event a moment after its cause. */
const slackMs = 2_000

export function eventSigns(cluster: Snapshot): readonly Sign[] {
  return (cluster.known.events ?? []).filter(({ type }) => type === 'Warning').map((event) => signOf(cluster, event))
}

function signOf({ known, workloadOf, nowMs }: Snapshot, event: Event): Sign {
  const { reason, message, series, count, firstTimestamp, eventTime, involvedObject } = event
  const object = subjectOfEvent(event)
  const isOfPod = object.kind === 'Pod'
  const pod = isOfPod ? named(known.pods, object.name, object.namespace) : undefined
  const times = { firstMs: msOf(firstTimestamp ?? eventTime ?? seenAt(event)), lastMs: msOf(seenAt(event)) }
  const isOver = isOfPod && known.pods !== undefined && (!pod || hasWorkedSince(pod, times.lastMs))
  return {
    source: 'event',
    subject: pod ? workloadOf(pod) : object,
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
