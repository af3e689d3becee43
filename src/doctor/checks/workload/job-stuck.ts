import { controllerOf } from '../../../api/owner.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { CronJob } from '../../../api/types/batch-v1.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { ageMs, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import { lastResort } from '../../objects/kubectl.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { isLikeSidecar, sidecarRemedy } from '../application/containers.js'
import { podFindings, type PodProblem } from '../../findings/conclusion.js'
import { controlledBy } from '../../objects/lookups.js'

/** A sidecar may need this long to flush its data and exit. */
const sidecarGraceMs = 60_000
const longRunMs = 10 * 60_000
/** A run is overdue when it takes this many times as long as the longest completed run. */
const overdueFactor = 3

/** Finds Jobs that a sidecar keeps running, and CronJobs that skip runs because an earlier Job does not finish. */
export const jobStuck: Check = {
  id: 'job-stuck',
  area: 'application',
  title: 'Jobs that never finish, and CronJobs that they block',
  explanation: {
    reads: 'Jobs, CronJobs, their events and pods.',
    manually: 'Look for a pod in which one container has completed while another keeps running, and for JobAlreadyActive events.',
    commands: ['kubectl get cronjobs,jobs,pods -n NAMESPACE'],
  },
  run(cluster) {
    const pods = cluster.pods.filter((pod) => isPodActive(pod) && controllerOf(pod)?.kind === 'Job')
    const held = podFindings(pods.flatMap((pod) => lingeringSidecars(cluster, pod) ?? []))
    const { cronJobs, jobs } = cluster.known
    return unlessUnknown([...held, ...(cronJobs ?? []).flatMap((each) => skippedRuns(cluster, each) ?? [])], { cronJobs, jobs })
  },
}

function lingeringSidecars({ nowMs, ownerText }: Snapshot, pod: Pod): PodProblem | undefined {
  const states = new Map(pod.status?.containerStatuses?.map(({ name, state }) => [name, state]))
  const containers = pod.spec?.containers ?? []
  const running = containers.filter(({ name }) => states.get(name)?.running)
  const done = containers.filter(({ name }) => {
    const exit = states.get(name)?.terminated
    return exit?.exitCode === 0 && msSince(nowMs, exit.finishedAt) > sidecarGraceMs
  })
  const isHeld = done.length > 0 && running.length > 0 && done.length + running.length === containers.length
  if (!isHeld || !running.every(isLikeSidecar)) return undefined
  return {
    pod,
    cause: `${ownerText(pod)} cannot finish: its work is done, but sidecar container ${running.map(({ name }) => name).join(', ')} keeps running`,
    observed: 'the other containers exited with code 0',
    remedy: sidecarRemedy,
    confidence: 'likely',
    symptom: 'status',
  }
}

function skippedRuns(cluster: Snapshot, cronJob: CronJob): Finding | undefined {
  const runs = controlledBy(cluster.known.jobs, cronJob.metadata.uid)
  const job = runs.find(({ metadata }) => cronJob.status?.active?.some(({ uid }) => uid === metadata.uid))
  if (!job || cronJob.spec?.concurrencyPolicy !== 'Forbid' || cronJob.spec.suspend) return undefined
  const subject = subjectOf('CronJob', cronJob)
  const activeMs = ageMs(cluster.nowMs, job)
  const events = cluster.eventsOf(subject)
  if (!events.some((event) => event.reason === 'JobAlreadyActive' && msSince(cluster.nowMs, seenAt(event)) < activeMs)) return undefined
  const durations = runs.map(({ status }) => Date.parse(status?.completionTime ?? '') - Date.parse(status?.startTime ?? '') || 0)
  const isOverdue = !job.spec?.activeDeadlineSeconds && activeMs > Math.max(longRunMs, overdueFactor * Math.max(...durations))
  return {
    cause: `${subjectText(subject)} skips its runs: concurrencyPolicy is Forbid, and Job ${job.metadata.name} has not finished`,
    about: [subject],
    because: [subject, ...controlledBy(cluster.pods, job.metadata.uid).map((pod) => subjectOf('Pod', pod))],
    evidence: [`the Job has been active for ${humanDuration(activeMs)}`],
    remedy: 'Set activeDeadlineSeconds in the jobTemplate. If the Job hangs, delete it.',
    commands: lastResort(subjectOf('Job', job)),
    confidence: 'likely',
    isRisk: true,
    // Forbid exists to skip runs during a slow Job. Until that Job is overdue, this is only the effect of another finding.
    ...(isOverdue ? {} : { isLatent: true }),
  }
}
