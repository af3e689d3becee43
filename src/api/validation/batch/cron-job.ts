/** CronJobs (batch/v1). */
import type { CronJob, CronJobSpec } from '../../types/batch-v1.js'
import { parseSchedule, namesZone } from '../../cron/parse.js'
import { zoneNamed } from '../../cron/zone.js'
import { sameJson } from '../../same-json.js'
import { ratchetOf } from '../core/pod-template.js'
import { workloadNameWarnings } from '../core/pod-warnings.js'
import { messageOf } from '../../../base/errors.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { validateDelegation } from '../scheduling/delegation.js'
import { validateJobSpec, jobWarnings } from './job-spec.js'

const concurrencyPolicies = new Set(['Allow', 'Forbid', 'Replace'])
/** Job names append 11 characters to the CronJob's name. */
const nameLengthMax = 52

function validateCronJob(errors: FieldErrors, { spec }: CronJob, old?: CronJob): void {
  const { schedule = '', timeZone, jobTemplate, concurrencyPolicy } = spec ?? ({} as CronJobSpec)
  validateSchedule(errors, 'spec.schedule', schedule, timeZone, old?.spec?.schedule)
  errors.nonNegative('spec.startingDeadlineSeconds', spec?.startingDeadlineSeconds)
  if (timeZone !== old?.spec?.timeZone) validateTimeZone(errors, 'spec.timeZone', timeZone)
  errors.word('spec.concurrencyPolicy', concurrencyPolicy, concurrencyPolicies)
  const job = jobTemplate?.spec ?? { template: {} }
  validateJobSpec(errors, 'spec.jobTemplate.spec', job, ratchetOf(old?.spec?.jobTemplate?.spec?.template?.spec))
  validateDelegation(errors, 'spec.jobTemplate.metadata', jobTemplate, old?.spec?.jobTemplate)
  if (job.manualSelector === true) errors.notSupported('spec.jobTemplate.spec.manualSelector', true, ['nil', 'false'])
  if (job.selector) errors.invalid('spec.jobTemplate.spec.selector', job.selector, '`selector` will be auto-generated')
  errors.nonNegative('spec.successfulJobsHistoryLimit', spec?.successfulJobsHistoryLimit)
  errors.nonNegative('spec.failedJobsHistoryLimit', spec?.failedJobsHistoryLimit)
}

function validateSchedule(
  errors: FieldErrors,
  path: string,
  schedule: string,
  timeZone: string | undefined,
  old: string | undefined,
): void {
  if (schedule === '') return errors.required(path)
  const error = parseError(schedule)
  if (error) errors.invalid(path, schedule, error)
  // TZ in a schedule predates spec.timeZone. It is allowed only if the old schedule had it.
  const mayNameZone = old !== undefined && namesZone(old)
  if (!namesZone(schedule)) return
  if (timeZone !== undefined) errors.invalid(path, schedule, 'cannot use both timeZone field and TZ or CRON_TZ in schedule')
  else if (!mayNameZone) errors.invalid(path, schedule, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead')
}

function parseError(schedule: string): string | undefined {
  try {
    parseSchedule(schedule)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

function validateTimeZone(errors: FieldErrors, path: string, timeZone: string | undefined): void {
  if (timeZone === undefined) return
  if (timeZone === '') errors.invalid(path, timeZone, 'timeZone must be nil or non-empty string')
  else if (timeZone.toLowerCase() === 'local')
    errors.invalid(path, timeZone, 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones')
  else if (!zoneNamed(timeZone)) errors.invalid(path, timeZone, `unknown time zone ${timeZone}`)
}

export const cronJobRules: KindRules<CronJob> = {
  create(errors, job) {
    validateCronJob(errors, job)
    if ((job.metadata.name?.length ?? 0) > nameLengthMax)
      errors.invalid('metadata.name', job.metadata.name, `must be no more than ${nameLengthMax} characters`)
  },
  update: validateCronJob,
  warnings({ metadata, spec }, old) {
    const zone = namesZone(spec?.schedule ?? '')
      ? [
          // The doubled "spec" is in upstream's message.
          'cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details',
        ]
      : []
    const isSame = old && sameJson(spec, old.spec)
    return [
      ...(old ? [] : workloadNameWarnings(metadata.name)),
      ...zone,
      ...(isSame ? [] : jobWarnings('spec.jobTemplate.spec', spec?.jobTemplate?.spec)),
    ]
  },
}
