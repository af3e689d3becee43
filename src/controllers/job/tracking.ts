/**
 * Counts each finished pod exactly once (KEP-2307). The controller lists its UID in status.uncountedTerminatedPods, removes its finalizer,
 * and then moves the UID to a counter. After an interruption, it resumes from the status.
 */
import type { Job, JobStatus } from '../../api/types/batch-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Assessment, JobOutcome } from './assessment.js'
import { hasSucceeded, indexOf, isFailed, isIndexed } from './job-pods.js'
import { matchFailurePolicy } from './policies.js'

/** The status lists no more uids than this, so that it stays small. */
const uncountedMax = 500

export interface Tracking {
  /** The status with the uids listed. */
  readonly status: JobStatus
  /** The pods whose finalizer to remove after the status is written. */
  readonly release: readonly Pod[]
  /** Whether the limit on UIDs was reached, so that the Job cannot finish yet. */
  readonly more: boolean
}

/** Computes the next tracking step. `status` includes the other changes of this reconcile. `outcome` is set if the Job is finishing. */
export function trackingOf(job: Job, assessment: Assessment, status: JobStatus, outcome: JobOutcome | undefined): Tracking {
  const stillTracked = new Set(assessment.pods.filter(assessment.isCountable).map((pod) => pod.metadata.uid ?? ''))
  const settled = countReleased(status, stillTracked)
  const listed = {
    succeeded: [...(settled.uncountedTerminatedPods?.succeeded ?? [])],
    failed: [...(settled.uncountedTerminatedPods?.failed ?? [])],
  }
  const known = { succeeded: new Set(listed.succeeded), failed: new Set(listed.failed) }
  const succeededIndexes: number[] = []
  const release: Pod[] = []
  let more = false
  for (const pod of assessment.pods) {
    if (!assessment.isCountable(pod) || !mayRelease(job, pod, assessment, outcome)) continue
    release.push(pod)
    const uid = pod.metadata.uid ?? ''
    if (hasSucceeded(pod) && !known.failed.has(uid)) {
      const index = indexOf(job, pod)
      if (!isIndexed(job) && !known.succeeded.has(uid)) listed.succeeded.push(uid)
      // Adding an index is idempotent, so its UID does not need to be listed.
      else if (index !== undefined && !assessment.succeededBefore.has(index)) succeededIndexes.push(index)
    } else if (!known.failed.has(uid) && countsAsFailed(job, pod, outcome)) listed.failed.push(uid)
    if (succeededIndexes.length + listed.succeeded.length + listed.failed.length >= uncountedMax) {
      more = true
      break
    }
  }
  const uncountedTerminatedPods = uncountedOf(listed.succeeded, listed.failed)
  return { status: { ...settled, ...indexedCounters(job, assessment, succeededIndexes), uncountedTerminatedPods }, release, more }
}

function uncountedOf(succeeded: readonly string[], failed: readonly string[]) {
  return { ...(succeeded.length ? { succeeded: [...succeeded] } : {}), ...(failed.length ? { failed: [...failed] } : {}) }
}

function mayRelease(job: Job, pod: Pod, assessment: Assessment, outcome: JobOutcome | undefined): boolean {
  if (job.metadata.deletionTimestamp || outcome || hasSucceeded(pod)) return true
  if (!isFailed(job, pod)) return false
  const index = indexOf(job, pod)
  return index === undefined || assessment.kept.get(index)?.metadata.uid !== pod.metadata.uid
}

/** When the Job fails, its running pods count as failed too. */
function countsAsFailed(job: Job, pod: Pod, outcome: JobOutcome | undefined): boolean {
  if (!isFailed(job, pod) && (!outcome || outcome.success)) return false
  if (isIndexed(job) && indexOf(job, pod) === undefined) return false
  return matchFailurePolicy(job.spec?.podFailurePolicy, pod).counts
}

function indexedCounters(job: Job, { succeededBefore, failedIndexes }: Assessment, added: readonly number[]): Partial<JobStatus> {
  if (!isIndexed(job)) return {}
  const completed = succeededBefore.with(added)
  return {
    succeeded: completed.size || undefined,
    completedIndexes: completed.toString() || undefined,
    ...(failedIndexes ? { failedIndexes: failedIndexes.toString() } : {}),
  }
}

/** Moves uids whose pods no longer have the finalizer into the counters. */
export function countReleased(status: JobStatus, stillTracked: ReadonlySet<string>): JobStatus {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {}
  const left = { succeeded: succeeded.filter((uid) => stillTracked.has(uid)), failed: failed.filter((uid) => stillTracked.has(uid)) }
  const succeededNow = (status.succeeded ?? 0) + succeeded.length - left.succeeded.length
  const failedNow = (status.failed ?? 0) + failed.length - left.failed.length
  return {
    ...status,
    succeeded: succeededNow || undefined,
    failed: failedNow || undefined,
    uncountedTerminatedPods: uncountedOf(left.succeeded, left.failed),
  }
}
