/**
 * Validates a Job's status, including its terminal conditions (KEP-3998, KEP-4368). Only changed fields are validated, because the spec may
 * have changed since the others were written.
 */
import type { Job, JobStatus } from '../../types/batch-v1.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import { countIndexes, indexesOverlap } from './indexes.js'
import { isIndexed } from './job-spec.js'

export function isTrue(job: Job, type: string): boolean {
  return hasCondition(job, type, 'True')
}

const hasCondition = ({ status }: Job, type: string, value: string) =>
  status?.conditions?.some((condition) => condition.type === type && condition.status === value) ?? false

const isFinished = (job: Job) => isTrue(job, 'Complete') || isTrue(job, 'Failed')

/** Returns whether any of these fields or conditions changed. */
type Changed = (
  ...names: readonly (keyof JobStatus | 'Complete' | 'Failed' | 'FailureTarget' | 'SuccessCriteriaMet' | 'finished')[]
) => boolean

export function validateJobStatus(errors: FieldErrors, job: Job, old: Job): void {
  const status = job.status ?? {}
  const changed: Changed = (...names) =>
    names.some((name) => {
      if (name === 'finished') return isFinished(job) !== isFinished(old)
      if (/^[A-Z]/.test(name)) return isTrue(job, name) !== isTrue(old, name)
      return !sameJson(status[name as keyof JobStatus], old.status?.[name as keyof JobStatus])
    })
  for (const name of ['active', 'succeeded', 'failed', 'ready', 'terminating'] as const) errors.nonNegative(`status.${name}`, status[name])
  if (changed('ready', 'active') && status.ready !== undefined && status.ready > (status.active ?? 0))
    errors.invalid('status.ready', status.ready, 'cannot set more ready pods than active')
  validateUncounted(errors, status)
  validateOutcome(errors, job, old, changed)
  validateFinished(errors, job, changed)
  validateTimes(errors, job, old, changed)
  validateIndexes(errors, job, changed)
  validateCounters(errors, job, old)
}

function validateUncounted(errors: FieldErrors, { uncountedTerminatedPods }: JobStatus): void {
  const seen = new Set<string>()
  for (const kind of ['succeeded', 'failed'] as const)
    for (const [i, uid] of (uncountedTerminatedPods?.[kind] ?? []).entries()) {
      const path = `status.uncountedTerminatedPods.${kind}[${i}]`
      if (uid === '') errors.invalid(path, uid, 'must not be empty')
      else if (seen.has(uid)) errors.duplicate(path, uid)
      seen.add(uid)
    }
}

/** A Job has one terminal condition, which needs the matching FailureTarget or SuccessCriteriaMet condition. */
function validateOutcome(errors: FieldErrors, job: Job, old: Job, changed: Changed): void {
  const { conditions } = job.status ?? {}
  const invalidConditions = (detail: string) => errors.invalid('status.conditions', conditions, detail)
  const [complete, failed] = [isTrue(job, 'Complete'), isTrue(job, 'Failed')]
  const [target, success] = [isTrue(job, 'FailureTarget'), isTrue(job, 'SuccessCriteriaMet')]
  if (complete && failed && changed('Complete', 'Failed')) invalidConditions('cannot set Complete=True and Failed=true conditions')
  if (complete && target && changed('Complete', 'FailureTarget'))
    invalidConditions('cannot set Complete=True and FailureTarget=true conditions')
  if (failed && !target && changed('Failed', 'failedIndexes'))
    invalidConditions('cannot set Failed=True condition without the FailureTarget=true condition')
  if (complete && !success && (job.spec?.successPolicy || changed('Complete', 'SuccessCriteriaMet')))
    invalidConditions('cannot set Complete=True condition without the SuccessCriteriaMet=true condition')
  if (success && failed) invalidConditions('cannot set SuccessCriteriaMet=True and Failed=true conditions')
  if (success && target) invalidConditions('cannot set SuccessCriteriaMet=True and FailureTarget=true conditions')
  if (success && isTrue(old, 'Complete') && !isTrue(old, 'SuccessCriteriaMet'))
    invalidConditions('cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions')
  for (const type of ['Failed', 'Complete', 'FailureTarget', 'SuccessCriteriaMet'])
    if (isTrue(old, type) && !isTrue(job, type)) invalidConditions(`cannot disable the terminal ${type}=True condition`)
}

/** A finished Job has no active, terminating or uncounted pods. */
function validateFinished(errors: FieldErrors, job: Job, changed: Changed): void {
  if (!isFinished(job)) return
  const { startTime, active = 0, terminating = 0, uncountedTerminatedPods } = job.status ?? {}
  if (active > 0 && changed('finished', 'active')) errors.invalid('status.active', active, 'active>0 is invalid for finished job')
  if (terminating > 0 && changed('finished', 'terminating'))
    errors.invalid('status.terminating', terminating, 'terminating>0 is invalid for finished job')
  const neverStarted = job.spec?.suspend === true && job.spec.completions === 0
  if (!startTime && !neverStarted && changed('finished', 'startTime'))
    errors.required('status.startTime', 'startTime is required for finished job')
  const uncounted = [...(uncountedTerminatedPods?.succeeded ?? []), ...(uncountedTerminatedPods?.failed ?? [])]
  if (uncounted.length > 0 && changed('finished', 'uncountedTerminatedPods'))
    errors.invalid('status.uncountedTerminatedPods', uncountedTerminatedPods, 'must be empty for finished job')
}

function validateTimes(errors: FieldErrors, job: Job, old: Job, changed: Changed): void {
  const { startTime, completionTime } = job.status ?? {}
  const before = old.status ?? {}
  const at = 'status.completionTime'
  if (changed('Complete', 'completionTime')) {
    if (completionTime && !isTrue(job, 'Complete'))
      errors.invalid(at, completionTime, 'cannot set completionTime when there is no Complete=True condition')
    if (!completionTime && isTrue(job, 'Complete')) errors.required(at, 'completionTime is required for Complete jobs')
  }
  if (startTime && completionTime && Date.parse(completionTime) < Date.parse(startTime) && changed('startTime', 'completionTime'))
    errors.invalid(at, completionTime, 'must be equal to or after `startTime`')
  if (completionTime && before.completionTime && completionTime !== before.completionTime) errors.invalid(at, completionTime, immutable)
  const isResumed = isTrue(old, 'Suspended') && hasCondition(job, 'Suspended', 'False')
  if (before.startTime && startTime !== before.startTime && !job.spec?.suspend && !isResumed)
    errors.invalid('status.startTime', startTime ?? null, 'field is immutable for unsuspended job once set')
}

function validateCounters(errors: FieldErrors, { spec, status = {} }: Job, old: Job): void {
  // Scaling down an Indexed Job can decrease its succeeded count.
  const mayShrink = spec !== undefined && isIndexed(spec) && spec.completions === spec.parallelism
  for (const name of mayShrink ? (['failed'] as const) : (['succeeded', 'failed'] as const))
    if ((status[name] ?? 0) < (old.status?.[name] ?? 0))
      errors.invalid(`status.${name}`, status[name] ?? 0, `cannot decrease the ${name} counter`)
}

function validateIndexes(errors: FieldErrors, { spec, status }: Job, changed: Changed): void {
  const { completedIndexes = '', failedIndexes } = status ?? {}
  const { completions, backoffLimitPerIndex } = spec ?? {}
  const isOdd = (indexes: string) => completions !== undefined && countIndexes(indexes, completions) === undefined
  if (changed('completedIndexes')) {
    const at = 'status.completedIndexes'
    if (completedIndexes && !(spec && isIndexed(spec)))
      errors.invalid(at, completedIndexes, 'cannot set non-empty completedIndexes when non-indexed completion mode')
    if (isOdd(completedIndexes)) errors.invalid(at, completedIndexes, 'error parsing completedIndexes')
  }
  if (failedIndexes === undefined) return
  const at = 'status.failedIndexes'
  if (changed('failedIndexes')) {
    if (backoffLimitPerIndex === undefined)
      errors.invalid(at, failedIndexes, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null')
    else if (isOdd(failedIndexes)) errors.invalid(at, failedIndexes, 'error parsing failedIndexes')
  }
  if (changed('failedIndexes', 'completedIndexes') && completions !== undefined && indexesOverlap(completedIndexes, failedIndexes))
    errors.invalid(at, failedIndexes, 'failedIndexes and completedIndexes overlap')
}
