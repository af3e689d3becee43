import { parseSchedule } from '../../../api/cron/parse.js'
import type { Schedule } from '../../../api/cron/schedule.js'
import type { CronJob, Job } from '../../../api/types/batch-v1.js'
import { changedAt } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { jsonPatch, kubectlOn } from '../../objects/kubectl.js'
import { unlessInvalid } from '../../objects/parsing.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { controlledBy } from '../../objects/lookups.js'

/** The controller creates a Job well within this time of its schedule. */
const graceMs = 30_000
/** A short deadline that has worked before may miss a single run. */
const missedOnceMs = 30 * 60_000
/** Kubernetes documents that a shorter deadline may prevent every run. */
const safeDeadlineSeconds = 10
/** A CronJob that has succeeded before may have a few slow runs. */
const replacedRunsMax = 3
/** Slow runs may overlap on purpose. */
const piledUpMax = 5

/** Finds CronJobs whose own settings keep them from completing a run. */
export const cronJobSchedule: Check = {
  id: 'cronjob-schedule',
  area: 'application',
  title: 'CronJobs that miss their starting deadline, pile up Jobs or replace every run',
  explanation: {
    reads: 'CronJobs and their Jobs.',
    manually: 'Compare the last schedule time with the schedule, startingDeadlineSeconds and concurrencyPolicy.',
    commands: ['kubectl describe cronjob NAME -n NAMESPACE'],
  },
  run(cluster) {
    const findings = cluster.cronJobs.flatMap((cronJob): Finding | [] => {
      const schedule = scheduleOf(cronJob)
      if (!schedule || cronJob.spec?.suspend) return []
      const runs = controlledBy(cluster.known.jobs, cronJob.metadata.uid)
      const conclusion = conclusionOf(cronJob, schedule, runs, cluster.nowMs)
      if (!conclusion) return []
      const subject = subjectOf('CronJob', cronJob)
      const { lastScheduleTime = 'never', lastSuccessfulTime = 'never' } = cronJob.status ?? {}
      const pods = runs.flatMap(({ metadata }) => controlledBy(cluster.known.pods, metadata.uid))
      return {
        cause: `${subjectText(subject)} ${conclusion.why}`,
        about: [subject],
        because: [subject, ...runs.map((job) => subjectOf('Job', job)), ...pods.map((pod) => subjectOf('Pod', pod))],
        evidence: [`last scheduled: ${lastScheduleTime}, last successful: ${lastSuccessfulTime}`],
        remedy: conclusion.remedy,
        commands: conclusion.commands ?? [kubectlOn('edit', subject)],
        confidence: 'likely',
        symptom: 'status',
      }
    })
    return unlessUnknown(findings, { jobs: cluster.known.jobs })
  },
}

/** Returns undefined for a schedule that cannot be parsed here. That is no fault, because the cluster's API server has accepted it. */
function scheduleOf({ spec }: CronJob): Schedule | undefined {
  return spec && unlessInvalid(() => parseSchedule(spec.schedule, spec.timeZone))
}

function conclusionOf(cronJob: CronJob, schedule: Schedule, runs: readonly Job[], nowMs: number): Conclusion | undefined {
  const { spec, status } = cronJob
  /** Returns when the `count`th run was due after the given time and the last change to the spec. */
  const dueMs = (count: number, since = '') => {
    let atMs: number | undefined = Math.max(Date.parse(since) || 0, Date.parse(changedAt(cronJob) ?? '') || 0)
    for (let run = 0; run < count && atMs !== undefined; run++) atMs = schedule.next(atMs)
    // A date that never comes, such as February 30, is a common way to allow only manual runs.
    return atMs ?? Number.POSITIVE_INFINITY
  }
  const { lastScheduleTime, lastSuccessfulTime } = status ?? {}
  const deadline = spec?.startingDeadlineSeconds ?? safeDeadlineSeconds
  const reportAfterMs = deadline > 0 && lastScheduleTime ? missedOnceMs : graceMs
  if (deadline < safeDeadlineSeconds && !status?.active?.length && nowMs - dueMs(1, lastScheduleTime) > reportAfterMs)
    return {
      why: `misses its runs: startingDeadlineSeconds is ${deadline}, which leaves the controller no time to start a Job`,
      remedy: 'Allow more time for a start.',
      commands: [jsonPatch(subjectOf('CronJob', cronJob), { op: 'replace', path: '/spec/startingDeadlineSeconds', value: 300 })],
    }
  const active = status?.active?.length ?? 0
  // A CronJob may keep no finished Jobs, so its own status also counts.
  const hasSucceeded = runs.some((job) => job.status?.succeeded || (job.metadata.creationTimestamp ?? '') < (lastSuccessfulTime ?? ''))
  if (active > piledUpMax && !(runs.length > 0 ? hasSucceeded : lastSuccessfulTime))
    return {
      why: `has ${active} Jobs running at once, and none has finished: concurrencyPolicy is Allow, so they pile up`,
      remedy: 'Find out why the Jobs hang. Set concurrencyPolicy: Forbid, and activeDeadlineSeconds in the jobTemplate.',
    }
  const isReplacing = spec?.concurrencyPolicy === 'Replace' && runs.some((job) => job.status?.active)
  const isReplaced = dueMs(lastSuccessfulTime ? replacedRunsMax + 2 : 2, lastSuccessfulTime) <= Date.parse(lastScheduleTime ?? '')
  if (!isReplacing || !isReplaced || runs.some((job) => job.status?.failed)) return undefined
  return {
    why: 'completes no run: concurrencyPolicy is Replace, and each Job is still running when the next one is due',
    remedy: 'Set concurrencyPolicy: Forbid, or schedule the Job less often.',
  }
}
