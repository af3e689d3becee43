/** Reads Warning events, and tells those that can explain a failure from those that are part of normal operation. */
import type { KubeObject } from '../../api/object.js'
import type { Event } from '../../api/types/core-v1.js'
import { changedAt, msSince } from '../objects/age.js'
import { seenAt } from '../reads/cluster-view.js'
import type { Snapshot } from './snapshot.js'
import type { Subject } from '../objects/subject.js'

/** The back-off of a controller stops growing at 1,000 seconds, so a lasting failure repeats within this time. */
export const retryMaxMs = 20 * 60_000

const advisoryReason = /Violation|Audit|Deprecat|Vulnerab|Complian|Recommend|Drift|Dryrun|WarningAdmission|HintsDisabled|DNSConfigForming/i
const auditor = /audit|scan/
/** Matches the error of a controller that has lost a race, and tries again. */
export const lostRace = /the object has been modified|cache is out of date/

/** Returns whether the warning is a remark that stops nothing, such as the result of an audit. */
export function isAdvisory({ reason = '', message = '', source, reportingComponent }: Event): boolean {
  if (/\bblocked\b|denied the request/.test(message)) return false
  return advisoryReason.test(reason) || auditor.test(source?.component || reportingComponent || '')
}

/** Returns whether the event is a warning about more than a lost race. */
export const isWarning = ({ type, message = '' }: Event): boolean => type === 'Warning' && !lostRace.test(message)

/** Returns the warnings that can explain the present state of an object, newest first. */
export function currentWarnings(cluster: Snapshot, subject: Subject, object: KubeObject): readonly Event[] {
  const { uid, generation = 1 } = object.metadata
  const specAgeMs = msSince(cluster.nowMs, generation > 1 ? changedAt(object) : undefined)
  return cluster
    .eventsOf(subject)
    .filter(
      (event) =>
        isWarning(event) &&
        !isAdvisory(event) &&
        (event.involvedObject.uid || uid) === uid &&
        msSince(cluster.nowMs, seenAt(event)) <= Math.min(specAgeMs, retryMaxMs),
    )
}

/** Returns how often events occurred, the time from the first occurrence to the last, and the time since the last. */
export function occurrences(nowMs: number, events: readonly Event[]): Readonly<Record<'count' | 'spanMs' | 'silenceMs', number>> {
  const count = events.reduce((sum, event) => sum + (event.series?.count ?? event.count ?? 1), 0)
  const silenceMs = Math.min(...events.map((event) => msSince(nowMs, seenAt(event))))
  const firstMs = Math.max(...events.map((event) => msSince(nowMs, event.firstTimestamp ?? event.eventTime ?? seenAt(event))))
  return { count, spanMs: firstMs - silenceMs, silenceMs }
}
