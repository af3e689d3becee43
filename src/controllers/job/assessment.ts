/**
 * Counts a Job's pods and decides whether the Job has finished.
 *
 * Each pod is counted once. A finished pod is new if it has the tracking finalizer and is not in status.uncountedTerminatedPods. The status
 * already accounts for all other finished pods.
 */
import { isReady } from '../../api/conditions.js'
import type { Job, JobCondition } from '../../api/types/batch-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import { IndexSet } from './indexes.js'
import {
  allFailuresOf,
  failuresOf,
  finishedAtMs,
  hasLimitPerIndex,
  hasSucceeded,
  indexOf,
  isFailed,
  isIndexed,
  isSuspended,
  isTerminating,
  isTracked,
} from './job-pods.js'
import { matchFailurePolicy, matchSuccessPolicy } from './policies.js'

export interface Assessment {
  readonly pods: readonly Pod[]
  readonly active: readonly Pod[]
  readonly ready: number
  readonly terminating: number
  /** The finished pods that the status does not include yet. */
  readonly newlySucceeded: readonly Pod[]
  readonly newlyFailed: readonly Pod[]
  /** The totals, including pods that are not in the status counters yet. */
  readonly succeeded: number
  readonly failed: number
  /** The completed indexes in the status. `succeededIndexes` adds the newly succeeded ones. */
  readonly succeededBefore: IndexSet
  readonly succeededIndexes: IndexSet
  /** Set only with backoffLimitPerIndex. */
  readonly failedIndexes?: IndexSet
  /** Failed pods, by index, that keep their finalizer until a replacement pod inherits their failure count. */
  readonly kept: ReadonlyMap<number, Pod>
  /** Returns whether the pod has the tracking finalizer and its removal is not pending. */
  isCountable(pod: Pod): boolean
}

export function assess(job: Job, pods: readonly Pod[], released: ReadonlySet<string>): Assessment {
  const uncounted = job.status?.uncountedTerminatedPods
  const countable = new Set(pods.filter((pod) => isTracked(pod) && !released.has(pod.metadata.uid ?? '')))
  const isCountable = (pod: Pod) => countable.has(pod)
  const newly = (listed: readonly string[] = [], ended: (pod: Pod) => boolean) => {
    const known = new Set(listed)
    return pods.filter(
      (pod) => ended(pod) && isCountable(pod) && !known.has(pod.metadata.uid ?? '') && (!isIndexed(job) || indexOf(job, pod) !== undefined),
    )
  }
  const newlySucceeded = newly(uncounted?.succeeded, hasSucceeded)
  const newlyFailed = newly(uncounted?.failed, (pod) => isFailed(job, pod))
  const counted = newlyFailed.filter((pod) => matchFailurePolicy(job.spec?.podFailurePolicy, pod).counts)
  const completions = job.spec?.completions ?? 0
  const active = pods.filter(isPodActive)
  const succeededBefore = isIndexed(job) ? IndexSet.parse(job.status?.completedIndexes, completions) : IndexSet.empty
  const indexesOf = (some: readonly Pod[]) => some.map((pod) => indexOf(job, pod)).filter((index) => index !== undefined)
  const tracked = [...countable]
  const succeededIndexes = isIndexed(job) ? succeededBefore.with(indexesOf(tracked.filter(hasSucceeded))) : IndexSet.empty
  const failedIndexes = hasLimitPerIndex(job)
    ? IndexSet.parse(job.status?.failedIndexes, completions).with(indexesOf(tracked.filter((pod) => failsIndex(job, pod))))
    : undefined
  const plain = (job.status?.succeeded ?? 0) + newlySucceeded.length + (uncounted?.succeeded?.length ?? 0)
  return {
    pods,
    active,
    newlySucceeded,
    newlyFailed,
    succeededBefore,
    succeededIndexes,
    isCountable,
    ready: active.filter(isReady).length,
    terminating: pods.filter(isTerminating).length,
    succeeded: isIndexed(job) ? succeededIndexes.size : plain,
    failed: (job.status?.failed ?? 0) + counted.length + (uncounted?.failed?.length ?? 0),
    ...(failedIndexes ? { failedIndexes } : {}),
    kept: failedIndexes ? podsToKeep(job, pods.filter(isCountable), active, succeededIndexes.union(failedIndexes)) : new Map(),
  }
}

/** Returns whether the pod's failure marks its index as failed. */
function failsIndex(job: Job, pod: Pod): boolean {
  if (!isFailed(job, pod)) return false
  const { action, counts } = matchFailurePolicy(job.spec?.podFailurePolicy, pod)
  return action === 'FailIndex' || (counts && failuresOf(pod) >= (job.spec?.backoffLimitPerIndex ?? 0))
}

/** Returns the last failed pod of each index that has neither finished nor been restarted (KEP-3850). */
function podsToKeep(job: Job, pods: readonly Pod[], active: readonly Pod[], done: IndexSet): Map<number, Pod> {
  const running = new Set(active.map((pod) => indexOf(job, pod)))
  const kept = new Map<number, Pod>()
  for (const pod of pods) {
    const index = indexOf(job, pod)
    if (index === undefined || !isFailed(job, pod) || done.has(index) || running.has(index)) continue
    const other = kept.get(index)
    if (!other || (allFailuresOf(other) <= allFailuresOf(pod) && finishedAtMs(pod) >= finishedAtMs(other))) kept.set(index, pod)
  }
  return kept
}

/** The outcome of a Job. It is written to an interim condition first, and to the terminal condition once all pods have terminated. */
export interface JobOutcome {
  readonly success: boolean
  readonly reason: string
  readonly message: string
}

export const completionsReached: JobOutcome = {
  success: true,
  reason: 'CompletionsReached',
  message: 'Reached expected number of succeeded pods',
}

const failure = (reason: string, message: string): JobOutcome => ({ success: false, reason, message })

/** Returns the recorded or newly reached outcome, if any. `isComplete` checks the completion count separately. */
export function jobOutcomeOf(job: Job, assessment: Assessment, nowMs: number): JobOutcome | undefined {
  return recordedOutcome(job) ?? failedPolicy(job, assessment) ?? beyondLimits(job, assessment, nowMs) ?? byIndexes(job, assessment)
}

export function conditionOf(job: Job, type: string): JobCondition | undefined {
  return job.status?.conditions?.find((each) => each.type === type && each.status === 'True')
}

function recordedOutcome(job: Job): JobOutcome | undefined {
  const met = conditionOf(job, 'SuccessCriteriaMet')
  const recorded = met ?? conditionOf(job, 'FailureTarget')
  return recorded && { success: recorded === met, reason: recorded.reason ?? '', message: recorded.message ?? '' }
}

function failedPolicy(job: Job, { pods }: Assessment): JobOutcome | undefined {
  const policy = job.spec?.podFailurePolicy
  if (!policy) return undefined
  for (const pod of pods) {
    const message = isFailed(job, pod) ? matchFailurePolicy(policy, pod).message : undefined
    if (message !== undefined) return failure('PodFailurePolicy', message)
  }
  return undefined
}

function beyondLimits(job: Job, assessment: Assessment, nowMs: number): JobOutcome | undefined {
  const limit = job.spec?.backoffLimit ?? 6
  if (assessment.failed > limit || restartsBeyond(job, assessment.pods, limit))
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit')
  const left = deadlineMs(job, nowMs)
  return left !== undefined && left <= 0 ? failure('DeadlineExceeded', 'Job was active longer than specified deadline') : undefined
}

/** With restartPolicy OnFailure, container restarts count toward backoffLimit. */
function restartsBeyond(job: Job, pods: readonly Pod[], limit: number): boolean {
  if (job.spec?.template.spec?.restartPolicy !== 'OnFailure') return false
  let restarts = 0
  for (const { status } of pods) {
    if (status?.phase !== 'Running' && status?.phase !== 'Pending') continue
    for (const each of [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]) restarts += each.restartCount
  }
  return limit === 0 ? restarts > 0 : restarts >= limit
}

/** Returns the time left until activeDeadlineSeconds expires, or undefined if no deadline applies. */
export function deadlineMs(job: Job, nowMs: number): number | undefined {
  const seconds = job.spec?.activeDeadlineSeconds
  const start = job.status?.startTime
  if (seconds === undefined || start === undefined || isSuspended(job)) return undefined
  return Date.parse(start) + seconds * 1000 - nowMs
}

function byIndexes(job: Job, { failedIndexes, succeededIndexes }: Assessment): JobOutcome | undefined {
  if (!isIndexed(job)) return undefined
  if (failedIndexes) {
    const { maxFailedIndexes, completions = 0 } = job.spec ?? {}
    if (maxFailedIndexes !== undefined && failedIndexes.size > maxFailedIndexes)
      return failure('MaxFailedIndexesExceeded', 'Job has exceeded the specified maximal number of failed indexes')
    if (failedIndexes.size > 0 && failedIndexes.size + succeededIndexes.size >= completions)
      return failure('FailedIndexes', 'Job has failed indexes')
  }
  const message = matchSuccessPolicy(job, succeededIndexes)
  return message === undefined ? undefined : { success: true, reason: 'SuccessPolicy', message }
}

/** Returns whether enough pods have succeeded and none is active. Without spec.completions, one success is enough. */
export function isComplete(job: Job, succeeded: number, active: number): boolean {
  const completions = job.spec?.completions
  return active === 0 && (completions === undefined ? succeeded > 0 : succeeded >= completions)
}
