/** Evaluates the status of any object by the conventions that kstatus, Flux and Argo CD share. */
import { changedAt, msSince, startMs } from '../../age.js'
import type { CustomObject } from './custom-objects.js'
import { type Fields, fieldsOf, itemsOf, textOf } from './fields.js'

export interface Problem {
  /** "failing" is the controller's own report. The other two mean that it has not reported on the current spec. */
  readonly state: 'failing' | 'outdated' | 'unanswered'
  /** The field that shows the problem, such as "Ready is False (BuildFailed)". */
  readonly sign: string
  readonly message: string
}

/** An operator can take this long to create what an object describes. */
const progressMs = 10 * 60_000
/** A failed run, such as a backup, stays as a record. */
const recordMs = 60 * 60_000

const goodWhenTrue = /^(?:Ready|Available|Healthy|Synced)$/
const badWhenTrue = /^(?:Stalled|Degraded|Failed)$|Error$/
const badPhase = /^(?:fail|error|degraded)/i

export const holdFields = ['suspend', 'suspended', 'paused', 'replicas'] as const
export const finishFields = ['completionTime', 'completionTimestamp', 'finishedAt'] as const

/** Returns undefined for an object that is healthy, on hold, or too young to tell. */
export function problemOf(custom: CustomObject, nowMs: number): Problem | undefined {
  const { of, object } = custom
  const status = fieldsOf(object.status)
  if (isExempt(object, nowMs)) return undefined
  const unchangedMs = unchangedMsOf(custom, nowMs)
  const { generation = 0 } = object.metadata
  const failure = failureIn(status, nowMs)
  // A controller that retries resets the time of its conditions, so the age of the spec counts.
  if (failure) return unchangedMs > startMs ? { state: 'failing', ...failure } : undefined
  if (!of.hasStatus || unchangedMs <= progressMs) return undefined
  if (Object.keys(status).length === 0) return { state: 'unanswered', sign: 'it has no status', message: '' }
  if (typeof status.observedGeneration === 'number' && status.observedGeneration < generation)
    return { state: 'outdated', sign: `generation is ${generation}, but observedGeneration is ${status.observedGeneration}`, message: '' }
  return undefined
}

/** Returns the sign of a failure that is too young to tell. */
export function youngFailureOf(custom: CustomObject, nowMs: number): string | undefined {
  if (isExempt(custom.object, nowMs) || unchangedMsOf(custom, nowMs) > startMs) return undefined
  return failureIn(fieldsOf(custom.object.status), nowMs)?.sign
}

/** Without a status subresource, each report of the controller looks like a change of the object. */
function unchangedMsOf({ of, object }: CustomObject, nowMs: number): number {
  return msSince(nowMs, of.hasStatus ? changedAt(object) : object.metadata.creationTimestamp)
}

function isExempt(object: CustomObject['object'], nowMs: number): boolean {
  const status = fieldsOf(object.status)
  return isOnHold(object) || finishFields.some((field) => status[field] && msSince(nowMs, textOf(status[field])) > recordMs)
}

/** Returns whether the object's controller reports that it works. */
export function isReportedReady({ object }: CustomObject): boolean {
  return itemsOf(fieldsOf(object.status).conditions).some(({ type, status }) => type === 'Ready' && status === 'True')
}

function isOnHold({ metadata, spec, status }: CustomObject['object']): boolean {
  const fields = fieldsOf(spec)
  return (
    metadata.deletionTimestamp !== undefined ||
    holdFields.some((field) => fields[field] === (field === 'replicas' ? 0 : true)) ||
    Object.entries(metadata.annotations ?? {}).some(([key, value]) => /\/paused(?:-replicas)?$/.test(key) && value !== 'false') ||
    itemsOf(fieldsOf(status).conditions).some((each) => /^(?:Paused|Suspended)$/.test(textOf(each.type)) && each.status === 'True')
  )
}

function failureIn(status: Fields, nowMs: number): Omit<Problem, 'state'> | undefined {
  const condition = itemsOf(status.conditions).find((each) => isFailure(each, nowMs))
  if (condition) {
    const reason = textOf(condition.reason)
    const sign = `${textOf(condition.type)} is ${textOf(condition.status) || 'set'}${reason ? ` (${reason})` : ''}`
    return { sign, message: textOf(condition.message) }
  }
  const health = fieldsOf(status.health)
  if (health.status === 'Degraded') return { sign: 'its health is Degraded', message: textOf(health.message) }
  const phase = [status.phase, status.state].map(textOf).find((each) => badPhase.test(each))
  return phase === undefined ? undefined : { sign: `its phase is ${phase}`, message: textOf(status.message) || textOf(status.reason) }
}

/** The conditions of Argo CD have no status. They exist only while they apply. */
function isFailure({ type, status = 'True', lastTransitionTime }: Fields, nowMs: number): boolean {
  if (!goodWhenTrue.test(textOf(type))) return status === 'True' && badWhenTrue.test(textOf(type))
  return status === 'False' || (status === 'Unknown' && type === 'Ready' && msSince(nowMs, textOf(lastTransitionTime)) > progressMs)
}
