import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../../../api/types/apps-v1.js'
import type { CronJob, Job } from '../../../api/types/batch-v1.js'
import type { ReplicationController } from '../../../api/types/core-v1.js'
import { isJobFinished } from '../../../controllers/common/jobs.js'
import { changedAt, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { gathered, unlessUnknown } from '../../findings/partly-checked.js'
import { controllerRetry } from '../../findings/retries.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { distinctBy } from '../../objects/workloads.js'
import { bytesOf, isTiny, unitRemedy } from '../application/tiny-memory.js'
import { remedyFor } from '../application/logged-kind.js'
import { concluded } from '../../findings/conclusion.js'
import { configurationsIn, type Webhook } from '../control-plane/webhook-rules.js'
import { entriesIn, type Entry, ownerOf } from '../../objects/lookups.js'
import { rejectionOf, violatedRange } from '../../errors/rejection.js'

/** In a new namespace the first attempts may come before its ServiceAccount. */
const graceMs = 10_000
/** The reasons with which controllers report an attempt to create an object. */
const outcome = /^(?:FailedCreate|SuccessfulCreate|ReplicaSetCreateError|ScalingReplicaSet)$/
/** These rejections do not end with time. */
const lasting = /violates PodSecurity|must specify|usage per|serviceaccount "(?!default")/

/** Finds workloads whose pods the API server rejects. The cause is easy to miss, because no pod exists to show it. */
export const createRefused: Check = {
  id: 'create-refused',
  area: 'application',
  title: 'workloads whose pods are rejected (ResourceQuota, Pod Security, LimitRange, webhooks)',
  explanation: {
    reads: 'Workloads of every built-in kind, their events, LimitRanges and webhook configurations.',
    manually: 'The pods do not exist, so read the FailedCreate event of their controller.',
    commands: ['kubectl get events -A --field-selector=reason=FailedCreate'],
  },
  async run(cluster) {
    const { deployments, replicaSets, replicationControllers, statefulSets, daemonSets, jobs, cronJobs } = cluster.known
    const lacking = entriesIn({
      ReplicaSet: replicaSets?.filter(lacksReplicas),
      Deployment: deployments?.filter(lacksUpdatedReplicas),
      ReplicationController: replicationControllers?.filter(lacksReplicas),
      StatefulSet: statefulSets?.filter(lacksReplicas),
      DaemonSet: daemonSets?.filter(lacksDaemons),
      Job: jobs?.filter(isIdleJob),
      CronJob: cronJobs?.filter(isIdleCronJob),
    })
    const failures = lacking.flatMap((each) => failedCreationsOf(cluster, each))
    const findings = await gathered(distinctBy(failures, ({ workload }) => subjectText(workload)).map((each) => findingOf(cluster, each)))
    return unlessUnknown(findings, { replicaSets, statefulSets, daemonSets, jobs, events: cluster.known.events })
  },
}

const lacksReplicas = ({ spec, status }: ReplicaSet | ReplicationController | StatefulSet): boolean =>
  (status?.replicas ?? 0) < (spec?.replicas ?? 1)
const lacksUpdatedReplicas = ({ spec, status }: Deployment): boolean => (status?.updatedReplicas ?? 0) < (spec?.replicas ?? 1)
const lacksDaemons = ({ status }: DaemonSet): boolean =>
  Math.min(status?.currentNumberScheduled ?? 0, status?.updatedNumberScheduled ?? 0) < (status?.desiredNumberScheduled ?? 0)
const isIdleJob = (job: Job): boolean => !job.spec?.suspend && !job.status?.active && !isJobFinished(job)
const isIdleCronJob = ({ spec, status }: CronJob): boolean => !spec?.suspend && !status?.active?.length

interface FailedCreation {
  readonly workload: Subject
  /** The object whose requests are rejected, such as the ReplicaSet of a Deployment. */
  readonly creator: Subject
  readonly reason: string | undefined
  readonly error: string
}

/** Returns the last error of a controller, from its conditions or else its events. */
function failedCreationsOf(cluster: Snapshot, { subject: creator, object }: Entry): readonly FailedCreation[] {
  const reports = [...((object as ReplicaSet).status?.conditions ?? []), ...cluster.eventsOf(creator)]
  const { reason, message: error } = reports.find((each) => outcome.test(each.reason ?? '')) ?? {}
  if (!error || (reason !== 'FailedCreate' && reason !== 'ReplicaSetCreateError')) return []
  const isDue = lasting.test(error) || msSince(cluster.nowMs, changedAt(object)) > graceMs
  return isDue ? [{ workload: creator.kind === 'Deployment' ? creator : ownerOf(creator.kind, object), creator, reason, error }] : []
}

async function findingOf(cluster: Snapshot, { workload, creator, reason, error }: FailedCreation): Promise<Finding> {
  const rejection = rejectionOf(error, workload.namespace, await violatedRange(cluster, workload.namespace, error))
  const usual = creator.kind === 'CronJob' ? 'Jobs' : 'pods'
  const hasFailed = ({ name }: Webhook): boolean => error.includes(`failed calling webhook "${name}"`)
  const configurations = configurationsIn(cluster.known).filter(({ object }) => object.webhooks?.some(hasFailed))
  const bound = mistypedBound(error)
  const remedy = (rejection.why ? undefined : remedyFor(error)) ?? rejection.remedy
  return {
    ...concluded(`${subjectText(workload)} cannot create ${reason === 'FailedCreate' ? usual : 'ReplicaSets'}`, rejection),
    about: [workload],
    because: [...configurations.map(({ subject }) => subject), ...(rejection.because ?? [])],
    evidence: [error],
    remedy: bound ? `${bound} is ${bytesOf(bound)} bytes. ${unitRemedy(bound)}` : remedy,
    retry: controllerRetry(creator, cluster.nowMs),
  }
}

/** Returns a size in the error that is too small to be meant, such as a quota of 500m. */
const mistypedBound = (message: string): string | undefined =>
  [...message.matchAll(/(?:memory|storage)(?:=| usage per \S+ is | limit of )(\d+[a-zA-Z]*)\b(?!\.\d)/g)]
    .map(([, size]) => size)
    .find(isTiny)
