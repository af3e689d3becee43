/** Updates the conditions of a Job. */
import type { Job, JobCondition, JobStatus } from '../../api/types/batch-v1.js'
import { timestamp } from '../../base/clock.js'
import type { JobOutcome } from './assessment.js'
import { isSuspended } from './job-pods.js'

/** Returns the list with the condition set. A False condition only replaces an existing one and is never added. */
export function ensureCondition(
  list: readonly JobCondition[] | undefined,
  wanted: { type: string; status: string; reason: string; message: string },
  nowMs: number,
): JobCondition[] | undefined {
  const old = list?.find((each) => each.type === wanted.type)
  if (old ? old.status === wanted.status && old.reason === wanted.reason && old.message === wanted.message : wanted.status === 'False')
    return list && [...list]
  const now = timestamp(nowMs)
  const condition: JobCondition = { ...wanted, lastProbeTime: now, lastTransitionTime: now }
  return old ? list?.map((each) => (each === old ? condition : each)) : [...(list ?? []), condition]
}

/** Adds the interim condition, which records the outcome before the pods' finalizers are removed. */
export function withInterim(status: JobStatus, { success, reason, message }: JobOutcome, nowMs: number): JobStatus {
  const type = success ? 'SuccessCriteriaMet' : 'FailureTarget'
  if (status.conditions?.some((each) => each.type === type && each.status === 'True')) return status
  return { ...status, conditions: ensureCondition(status.conditions, { type, status: 'True', reason, message }, nowMs) }
}

/** Adds the Complete or Failed condition. */
export function withFinal(status: JobStatus, { success, reason, message }: JobOutcome, nowMs: number): JobStatus {
  const type = success ? 'Complete' : 'Failed'
  const conditions = ensureCondition(status.conditions, { type, status: 'True', reason, message }, nowMs)
  return { ...status, conditions, ...(success ? { completionTime: timestamp(nowMs) } : {}) }
}

/**
 * Updates the Suspended condition. startTime is cleared on suspend and reset on resume, so activeDeadlineSeconds does not apply in between
 * (KEP-2232, KEP-5440).
 */
export function withSuspension(job: Job, status: JobStatus, nowMs: number): { status: JobStatus; event?: 'Suspended' | 'Resumed' } {
  const suspended = isSuspended(job)
  const wanted = suspended
    ? { type: 'Suspended', status: 'True', reason: 'JobSuspended', message: 'Job suspended' }
    : { type: 'Suspended', status: 'False', reason: 'JobResumed', message: 'Job resumed' }
  const before = status.conditions?.find((each) => each.type === 'Suspended')
  const conditions = ensureCondition(status.conditions, wanted, nowMs)
  if (conditions?.find((each) => each.type === 'Suspended') === before) return { status }
  return {
    status: { ...status, conditions, startTime: suspended ? undefined : timestamp(nowMs) },
    event: suspended ? 'Suspended' : 'Resumed',
  }
}
