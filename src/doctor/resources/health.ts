/** Decides whether a custom resource has a problem, by the conventions that kstatus, Flux and Argo CD share. */
import { dayMs } from '../../base/duration.js'
import { changedAt, msSince, startMs } from '../objects/age.js'
import { grouped } from '../objects/workloads.js'
import { seriesOf } from './run-series.js'
import type { CustomObject } from './custom-objects.js'
import { fieldsOf, itemsOf } from '../objects/fields.js'
import {
  failedAt,
  failedState,
  type Failure,
  failureIn,
  finishTimeIn,
  nestedFailureIn,
  progressMs,
  reportsHold,
  reportsSuccess,
  reportsWaiting,
  reportsWorking,
} from './status.js'

export interface Problem extends Failure {
  /** "failing" is the controller's own report. The others mean that it has not finished with the current spec. */
  readonly state: 'failing' | 'outdated' | 'unanswered' | 'waiting'
}

/** A single failed run stays as a record, and counts for this long. The last run of a series counts for a day. */
const recordMs = 60 * 60_000
/** Matches the reports of scanners, whose status is about other objects. */
const reportKind = /(?:Report|CheckResult|ScanResult)$/

/** Matches the kinds that run once, for which the condition Failed is final. */
const runKind = /(?:Migration|Backup|Restore|Run|Job)$/

/** The fields of a spec that stop an object, each with the value that does so. */
export const holdFields = { suspend: true, suspended: true, paused: true, pause: true, running: false, replicas: 0 } as const

/** Returns undefined for an object that is healthy, on hold, or too young to tell. */
export function problemOf(custom: CustomObject, nowMs: number): Problem | undefined {
  const { of, object } = custom
  if (isExempt(custom, nowMs)) return undefined
  const status = fieldsOf(object.status)
  const unchangedMs = unchangedMsOf(custom, nowMs)
  const failure = failureOf(custom, nowMs)
  // Use the age of the spec, because a controller that retries resets the time of its conditions.
  if (failure) return unchangedMs > startMs ? { state: 'failing', ...failure } : undefined
  if (!of.hasStatus || unchangedMs <= progressMs) return undefined
  if (isUnanswered(status)) return { state: 'unanswered', sign: 'it has no status', message: '' }
  const { generation = 0 } = object.metadata
  const { observedGeneration = itemsOf(status.conditions).find(({ type }) => type === 'Ready')?.observedGeneration } = status
  if (typeof observedGeneration === 'number' && observedGeneration > 0 && observedGeneration < generation)
    return { state: 'outdated', sign: `generation is ${generation}, but observedGeneration is ${observedGeneration}`, message: '' }
  return reportsWaiting(status) && !reportsWorking(status) ? { state: 'waiting', sign: 'it is still in progress', message: '' } : undefined
}

/** Returns the failure that the object reports for itself or for one of its parts. */
export function failureOf({ object }: CustomObject, nowMs: number): Failure | undefined {
  const status = fieldsOf(object.status)
  const nested = nestedFailureIn(status)
  return failureIn(status, nowMs) ?? (nested?.isCurrent ? nested : undefined)
}

/** Returns a failure that is too young to tell. */
export function youngFailureOf(custom: CustomObject, nowMs: number): Failure | undefined {
  if (unchangedMsOf(custom, nowMs) > startMs || isExempt(custom, nowMs)) return undefined
  return failureOf(custom, nowMs)
}

/** Returns whether no controller has written a status. The CRDs of Flux default it to an observedGeneration of -1. */
export function isUnanswered(status: unknown): boolean {
  return Object.entries(fieldsOf(status)).every(([field, value]) => field === 'observedGeneration' && Number(value) <= 0)
}

/** Returns the failed runs, such as backups, that a later run has replaced or that are only a record by now. */
export function pastRuns(objects: readonly CustomObject[], nowMs: number): readonly CustomObject[] {
  const series = grouped(objects, ({ of, object }) => `${of.group} ${of.kind} ${seriesOf(object)}`)
  return series.flatMap((group) => {
    const runs = group.map((run) => {
      const status = fieldsOf(run.object.status)
      const finishTime = finishTimeIn(status) ?? (runKind.test(run.of.kind) ? failedAt(status) : undefined)
      const isOver = finishTime !== undefined || reportsSuccess(status)
      // A condition alone is the state of a lasting object, which a namesake does not replace.
      const isRun = isOver || failedState(status) !== undefined
      return { run, isOver, isRun, agoMs: msSince(nowMs, finishTime ?? run.object.metadata.creationTimestamp) }
    })
    const latestMs = runs.reduce((least, { isOver, agoMs }) => (isOver ? Math.min(least, agoMs) : least), Number.POSITIVE_INFINITY)
    const past = runs.filter(({ isOver, isRun, agoMs }) => (runs.length > 1 ? isRun && agoMs > latestMs : isOver && agoMs > recordMs))
    return past.map(({ run }) => run).filter((run) => failureOf(run, nowMs))
  })
}

/** Drops past runs, and the failed attempts of an owner that works, such as the old CertificateRequest and Order of a Certificate. */
export function withoutSuperseded(objects: readonly CustomObject[], nowMs: number): readonly CustomObject[] {
  const past = new Set(pastRuns(objects, nowMs))
  const isSettled = (each: CustomObject): boolean => past.has(each) || isWorking(each, nowMs) || isOnHold(each)
  const settled = new Set(objects.filter(isSettled).map(({ object }) => object.metadata.uid))
  const byUid = new Map(objects.map((each) => [each.object.metadata.uid, each]))
  return objects.filter((each) => {
    // Iterating over a Set also visits the items added on the way.
    const ancestors = new Set(each.object.metadata.ownerReferences?.map(({ uid }) => uid))
    for (const uid of ancestors) for (const owner of byUid.get(uid)?.object.metadata.ownerReferences ?? []) ancestors.add(owner.uid)
    return !past.has(each) && ![...ancestors].some((uid) => settled.has(uid))
  })
}

/** Returns whether the object's controller reports that it works. */
export function isWorking({ object }: CustomObject, nowMs: number): boolean {
  const status = fieldsOf(object.status)
  return (reportsWorking(status) || reportsSuccess(status)) && !failureIn(status, nowMs)
}

/** Returns whether the object is suspended, paused or scaled to zero. */
export function isOnHold({ object: { metadata, spec, status } }: CustomObject): boolean {
  return (
    Object.entries(holdFields).some(([field, value]) => fieldsOf(spec)[field] === value) ||
    Object.entries(metadata.annotations ?? {}).some(([key, value]) => /\/paused(?:-replicas)?$/.test(key) && value !== 'false') ||
    reportsHold(fieldsOf(status))
  )
}

/** Returns the time since the last change. Without a status subresource, it returns the age, because each report looks like a change. */
function unchangedMsOf({ of, object }: CustomObject, nowMs: number): number {
  return msSince(nowMs, of.hasStatus ? changedAt(object) : object.metadata.creationTimestamp)
}

function isExempt(custom: CustomObject, nowMs: number): boolean {
  const { metadata, status } = custom.object
  const finishTime = finishTimeIn(fieldsOf(status))
  const isHistory = finishTime !== undefined && msSince(nowMs, finishTime) > dayMs
  return isHistory || metadata.deletionTimestamp !== undefined || reportKind.test(custom.of.kind) || isOnHold(custom)
}
