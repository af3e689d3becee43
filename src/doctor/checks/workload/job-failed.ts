import { keyOf } from '../../../api/object.js'
import { controllerOf, isControlledBy } from '../../../api/owner.js'
import type { Job } from '../../../api/types/batch-v1.js'
import type { ContainerStatus, Pod } from '../../../api/types/core-v1.js'
import { dayMs } from '../../../base/duration.js'
import { sh } from '../../../base/shell-word.js'
import { finishedCondition, isJobFinished, isJobSucceeded } from '../../../controllers/common/jobs.js'
import { ageMs, msSince } from '../../objects/age.js'
import type { Advice, Check, Finding } from '../../findings/check.js'
import { errorLine, shownLines } from '../../logs/log-lines.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { grouped, lastRunOf, statusesOf } from '../../objects/workloads.js'
import { isLikeSidecar, sidecarRemedy } from '../application/containers.js'
import { withLoggedKind } from '../application/logged-kind.js'
import { concluded, type Conclusion, quoted } from '../../findings/conclusion.js'
import { controlledBy, ownerOf } from '../../objects/lookups.js'
import { isRepeat, workOf } from '../../resources/run-series.js'

const recentMs = dayMs
const defaultRetries = 6

/** Finds failed Jobs. For a CronJob, only the latest run counts, because a later success shows that the problem is fixed. */
export const jobFailed: Check = {
  id: 'job-failed',
  area: 'application',
  title: 'Jobs that failed in the last 24 hours with no successful run since',
  explanation: {
    reads: 'Jobs, their pods and the logs of failed containers.',
    manually: "Read the Job's Failed condition and the log of its last pod.",
    commands: ['kubectl describe job NAME -n NAMESPACE', 'kubectl logs job/NAME -n NAMESPACE'],
  },
  run(cluster) {
    const finished = cluster.jobs.filter(isJobFinished).sort((a, b) => endedAt(b).localeCompare(endedAt(a)))
    const failing = grouped(finished, taskOf).filter(([last]) => !isJobSucceeded(last) && msSince(cluster.nowMs, endedAt(last)) < recentMs)
    return Promise.all(failing.map((runs) => findingOf(cluster, runs)))
  },
}

const endedAt = (job: Job): string => finishedCondition(job)?.lastTransitionTime ?? job.metadata.creationTimestamp ?? ''

/** Returns a key that the runs of one task share. A controller other than a CronJob can give each of its Jobs different work. */
function taskOf(job: Job): string {
  const owner = ownerOf('Job', job)
  const programs = job.spec?.template.spec?.containers.map(({ image }) => image?.replace(/[:@][^/]*$/, ''))
  return owner.kind === 'CronJob' ? subjectText(owner) : `${subjectText(owner)} ${programs} ${workOf(job)}`
}

/** Reports the latest failures of a task, whose runs are sorted newest first. */
async function findingOf(cluster: Snapshot, runs: readonly [Job, ...Job[]]): Promise<Finding> {
  const [job] = runs
  const count = runs.some(isJobSucceeded) ? runs.findIndex(isJobSucceeded) : runs.length
  const { reason, message } = finishedCondition(job) ?? {}
  const pods = controlledBy(cluster.known.pods, job.metadata.uid).toSorted((a, b) => ageMs(cluster.nowMs, a) - ageMs(cluster.nowMs, b))
  const [pod] = pods
  const container = pod && failedContainer(pod)
  const log = pod && container ? (await cluster.logOf(pod, container.name)).lines : []
  const owner = ownerOf('Job', job)
  const excuse = whyPast(cluster, job)
  return {
    ...concluded(`${subjectText(owner)} has failed${count > 1 ? ` ${count} times in a row` : ''}`, conclusionOf(job, pod, log)),
    about: [subjectOf('Job', job), ...(owner.kind === 'Job' ? [] : [owner])],
    because: pods.map((each) => subjectOf('Pod', each)),
    evidence: [[`Job ${keyOf(job)}`, reason, message].filter(Boolean).join(': '), ...shownLines(log)],
    ...(excuse ? { remedy: excuse, explanation: undefined, isObservation: true } : {}),
  }
}

/** Returns a sentence that says why the failure no longer matters, if that is so. */
function whyPast({ known, jobs }: Snapshot, failed: Job): string | undefined {
  const cronJob = known.cronJobs?.find((each) => isControlledBy(failed, each))
  if (cronJob?.spec?.suspend) return 'The CronJob is suspended. Fix the error before you resume it.'
  // Read the CronJob's status, because it may keep no successful Jobs.
  if ((cronJob?.status?.lastSuccessfulTime ?? '') > endedAt(failed)) return 'A later run has succeeded.'
  // Skip the Jobs that ran at the same time or that other CronJobs created, because they do different work.
  const later = jobs.filter((job) => (job.status?.startTime ?? '') >= endedAt(failed) && controllerOf(job)?.kind !== 'CronJob')
  const repeat = later.find((job) => isJobSucceeded(job) && isRepeat(job, failed))
  return repeat && `Job ${repeat.metadata.name}, which seems to repeat it, has succeeded.`
}

const failedContainer = (pod: Pod): ContainerStatus | undefined => statusesOf(pod).find((status) => lastRunOf(status)?.exitCode)

function conclusionOf(job: Job, pod: Pod | undefined, log: readonly string[]): Conclusion {
  const { reason, message } = finishedCondition(job) ?? {}
  const { activeDeadlineSeconds, backoffLimit = defaultRetries, template } = job.spec ?? {}
  if (reason === 'DeadlineExceeded') {
    const why = `it exceeded its activeDeadlineSeconds (${activeDeadlineSeconds})`
    const containers = template?.spec?.containers ?? []
    const sidecar = containers.every(isLikeSidecar) ? undefined : containers.find(isLikeSidecar)
    if (sidecar) return { why, remedy: `Its sidecar container ${sidecar.name} probably never exits. ${sidecarRemedy}` }
    return { why, remedy: 'Find out why the Job is slow, or raise activeDeadlineSeconds. Its pods were deleted with their logs.' }
  }
  const advice: Advice = pod
    ? {
        remedy: 'Read the log before you run the Job again.',
        commands: [sh`kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace}`],
      }
    : { remedy: 'Set restartPolicy: Never in the pod template and run the Job again, so that failed pods are kept instead of deleted.' }
  const container = pod && failedContainer(pod)
  if (pod && container) {
    const spec = pod.spec?.containers.find(({ name }) => name === container.name)
    const exit = lastRunOf(container)
    const end = exit?.reason === 'OOMKilled' ? 'ran out of memory (OOMKilled)' : `exited with code ${exit?.exitCode}`
    return { why: `container ${container.name} ${end}`, message: errorLine(log), ...withLoggedKind(advice, pod, spec, log) }
  }
  if (reason === 'BackoffLimitExceeded') return { why: `it exceeded its backoffLimit (${backoffLimit})`, ...advice }
  return { why: '', message: quoted(message || reason), ...advice }
}
