/** Decides whether a custom resource has a problem, by the conventions that kstatus, Flux and Argo CD share. */
import { changedAt, msSince, startMs } from '../../age.js'
import type { CustomObject } from './custom-objects.js'
import { fieldsOf, itemsOf } from './fields.js'
import { type Failure, failureIn, finishTimeIn, progressMs, reportsHold, reportsWorking } from './status.js'

export interface Problem extends Failure {
  /** "failing" is the controller's own report. The other two mean that it has not reported on the current spec. */
  readonly state: 'failing' | 'outdated' | 'unanswered'
}

/** A failed run, such as a backup, stays as a record. */
const recordMs = 60 * 60_000

/** The fields of a spec that stop an object, each with the value that does so. */
export const holdFields = { suspend: true, suspended: true, paused: true, pause: true, running: false, replicas: 0 } as const

/** Returns undefined for an object that is healthy, on hold, or too young to tell. */
export function problemOf(custom: CustomObject, nowMs: number): Problem | undefined {
  const { of, object } = custom
  if (isExempt(custom, nowMs)) return undefined
  const status = fieldsOf(object.status)
  const unchangedMs = unchangedMsOf(custom, nowMs)
  const failure = failureIn(status, nowMs)
  // A controller that retries resets the time of its conditions, so the age of the spec counts.
  if (failure) return unchangedMs > startMs ? { state: 'failing', ...failure } : undefined
  if (!of.hasStatus || unchangedMs <= progressMs) return undefined
  if (isUnanswered(status)) return { state: 'unanswered', sign: 'it has no status', message: '' }
  const { generation = 0 } = object.metadata
  const { observedGeneration = itemsOf(status.conditions).find(({ type }) => type === 'Ready')?.observedGeneration } = status
  if (typeof observedGeneration === 'number' && observedGeneration > 0 && observedGeneration < generation)
    return { state: 'outdated', sign: `generation is ${generation}, but observedGeneration is ${observedGeneration}`, message: '' }
  return undefined
}

/** Returns a failure that is too young to tell. */
export function youngFailureOf(custom: CustomObject, nowMs: number): Failure | undefined {
  if (unchangedMsOf(custom, nowMs) > startMs || isExempt(custom, nowMs)) return undefined
  return failureIn(fieldsOf(custom.object.status), nowMs)
}

/** Returns whether no controller has written a status. The CRDs of Flux default it to an observedGeneration of -1. */
export function isUnanswered(status: unknown): boolean {
  return Object.entries(fieldsOf(status)).every(([field, value]) => field === 'observedGeneration' && Number(value) <= 0)
}

/** An owner that works has replaced its failed attempt, as a Certificate replaces a CertificateRequest and that request's Order. */
export function withoutSuperseded(objects: readonly CustomObject[], nowMs: number): readonly CustomObject[] {
  const settled = new Set(objects.filter((each) => isWorking(each, nowMs) || isOnHold(each)).map(({ object }) => object.metadata.uid))
  const byUid = new Map(objects.map((each) => [each.object.metadata.uid, each]))
  return objects.filter((each) => {
    // Iterating over a Set also visits the items added on the way.
    const ancestors = new Set(each.object.metadata.ownerReferences?.map(({ uid }) => uid))
    for (const uid of ancestors) for (const owner of byUid.get(uid)?.object.metadata.ownerReferences ?? []) ancestors.add(owner.uid)
    return ![...ancestors].some((uid) => settled.has(uid))
  })
}

/** Returns whether the object's controller reports that it works. */
export function isWorking({ object }: CustomObject, nowMs: number): boolean {
  const status = fieldsOf(object.status)
  return reportsWorking(status) && !failureIn(status, nowMs)
}

/** Returns whether the object is suspended, paused or scaled to zero. */
export function isOnHold({ object: { metadata, spec, status } }: CustomObject): boolean {
  return (
    Object.entries(holdFields).some(([field, value]) => fieldsOf(spec)[field] === value) ||
    Object.entries(metadata.annotations ?? {}).some(([key, value]) => /\/paused(?:-replicas)?$/.test(key) && value !== 'false') ||
    reportsHold(fieldsOf(status))
  )
}

/** Without a status subresource, each report of the controller looks like a change of the object. */
function unchangedMsOf({ of, object }: CustomObject, nowMs: number): number {
  return msSince(nowMs, of.hasStatus ? changedAt(object) : object.metadata.creationTimestamp)
}

function isExempt(custom: CustomObject, nowMs: number): boolean {
  const { metadata, status } = custom.object
  const finishTime = finishTimeIn(fieldsOf(status))
  return metadata.deletionTimestamp !== undefined || isOnHold(custom) || (finishTime !== undefined && msSince(nowMs, finishTime) > recordMs)
}
