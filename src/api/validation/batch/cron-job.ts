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
import { jobSpecFaults, jobWarnings } from './job-spec.js'

const concurrencyPolicies = new Set(['Allow', 'Forbid', 'Replace'])
/** Job names append 11 characters to the CronJob's name. */
const nameLengthMax = 52

function cronJobFaults(faults: FieldErrors, { spec }: CronJob, old?: CronJob): void {
  const { schedule = '', timeZone, jobTemplate, concurrencyPolicy } = spec ?? ({} as CronJobSpec)
  scheduleFaults(faults, 'spec.schedule', schedule, timeZone, old?.spec?.schedule)
  faults.nonNegative('spec.startingDeadlineSeconds', spec?.startingDeadlineSeconds)
  if (timeZone !== old?.spec?.timeZone) timeZoneFaults(faults, 'spec.timeZone', timeZone)
  faults.word('spec.concurrencyPolicy', concurrencyPolicy, concurrencyPolicies)
  const job = jobTemplate?.spec ?? { template: {} }
  jobSpecFaults(faults, 'spec.jobTemplate.spec', job, ratchetOf(old?.spec?.jobTemplate?.spec?.template?.spec))
  if (job.manualSelector === true) faults.notSupported('spec.jobTemplate.spec.manualSelector', true, ['nil', 'false'])
  if (job.selector) faults.invalid('spec.jobTemplate.spec.selector', job.selector, '`selector` will be auto-generated')
  faults.nonNegative('spec.successfulJobsHistoryLimit', spec?.successfulJobsHistoryLimit)
  faults.nonNegative('spec.failedJobsHistoryLimit', spec?.failedJobsHistoryLimit)
}

function scheduleFaults(faults: FieldErrors, path: string, schedule: string, timeZone: string | undefined, old: string | undefined): void {
  if (schedule === '') return faults.required(path)
  const error = parseError(schedule)
  if (error) faults.invalid(path, schedule, error)
  // TZ in a schedule predates spec.timeZone. It is allowed only if the old schedule had it.
  const mayNameZone = old !== undefined && namesZone(old)
  if (!namesZone(schedule)) return
  if (timeZone !== undefined) faults.invalid(path, schedule, 'cannot use both timeZone field and TZ or CRON_TZ in schedule')
  else if (!mayNameZone) faults.invalid(path, schedule, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead')
}

function parseError(schedule: string): string | undefined {
  try {
    parseSchedule(schedule)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

function timeZoneFaults(faults: FieldErrors, path: string, timeZone: string | undefined): void {
  if (timeZone === undefined) return
  if (timeZone === '') faults.invalid(path, timeZone, 'timeZone must be nil or non-empty string')
  else if (timeZone.toLowerCase() === 'local')
    faults.invalid(path, timeZone, 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones')
  else if (!zoneNamed(timeZone)) faults.invalid(path, timeZone, `unknown time zone ${timeZone}`)
}

export const cronJobRules: KindRules<CronJob> = {
  create(faults, job) {
    cronJobFaults(faults, job)
    if ((job.metadata.name?.length ?? 0) > nameLengthMax)
      faults.invalid('metadata.name', job.metadata.name, `must be no more than ${nameLengthMax} characters`)
  },
  update: cronJobFaults,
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
