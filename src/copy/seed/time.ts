/** Decides how the deadlines, TTLs and schedules of a copy treat the time between its export and its start. */
import { copiedAtAnnotation } from '../../api/at-rest.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { CronJob, Job } from '../../api/types/batch-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { timestamp } from '../../base/clock.js'
import { isJobFinished } from '../../controllers/common/jobs.js'
import type { Draft } from './draft.js'
import { annotated } from './inferred.js'

/** A copied pod never finishes, so a rehearsal would count its missed deadline as the effect of a failure. */
export function removeDeadlines(draft: Draft): void {
  for (const object of [...draft.list<Job>('batch/v1/Job'), ...draft.list<Pod>('v1/Pod')]) {
    const { activeDeadlineSeconds, ...spec } = object.spec ?? {}
    if (activeDeadlineSeconds !== undefined) draft.put({ ...object, spec })
  }
}

/** Gives each deadline and TTL the time that it had left in the source, and starts each schedule at `startsAtMs`. */
export function resumeTime(draft: Draft, startsAtMs: number): void {
  const shifted = (time: string | undefined): string | undefined => {
    const ms = Date.parse(time ?? '') + startsAtMs - draft.takenAtMs
    return Number.isNaN(ms) ? time : timestamp(ms)
  }
  for (const pod of draft.list<Pod>('v1/Pod')) {
    const { spec, status } = pod
    if (spec?.activeDeadlineSeconds === undefined || !status?.startTime || isPodFinished(pod)) continue
    draft.put({ ...pod, status: { ...status, startTime: shifted(status.startTime) } })
  }
  for (const job of draft.list<Job>('batch/v1/Job')) {
    const { spec, status } = job
    const seconds = isJobFinished(job) ? spec?.ttlSecondsAfterFinished : spec?.activeDeadlineSeconds
    if (seconds === undefined || !status) continue
    const conditions = status.conditions?.map((each) => ({ ...each, lastTransitionTime: shifted(each.lastTransitionTime) }))
    const times = { startTime: shifted(status.startTime), completionTime: shifted(status.completionTime) }
    draft.put({ ...job, status: { ...status, ...times, conditions } })
  }
  for (const cronJob of draft.list<CronJob>('batch/v1/CronJob')) draft.put(scheduledFrom(cronJob, startsAtMs))
}

function scheduledFrom(cronJob: CronJob, startsAtMs: number): CronJob {
  const { metadata, spec, status } = cronJob
  const start = timestamp(startsAtMs)
  // On a clock that is behind the source's, the controller would wait until it has caught up.
  const notLater = (time: string | undefined): string | undefined => (Date.parse(time ?? '') > startsAtMs ? start : time)
  const current = {
    ...cronJob,
    metadata: { ...metadata, creationTimestamp: notLater(metadata.creationTimestamp) ?? start },
    status: { ...status, lastScheduleTime: notLater(status?.lastScheduleTime) },
  }
  // The source would also start the missed run of a suspended CronJob that a user resumes.
  return spec?.suspend ? current : annotated(current, { [copiedAtAnnotation]: start })
}
