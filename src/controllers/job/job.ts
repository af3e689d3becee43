/**
 * Runs a Job's pods to completion, counts each finished pod exactly once, and marks the Job as complete or failed. assessment.ts,
 * scaling.ts and tracking.ts make the decisions.
 */
import { keyOf } from '../../api/object.js'
import type { Selector } from '../../api/selectors/label.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Job, JobStatus } from '../../api/types/batch-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import { claimObjects, liveOwner } from '../common/claim.js'
import { isJobFinished } from '../common/jobs.js'
import { controllerOf, orphansOf, ownerIndex, ownerIndexValues } from '../../api/owner.js'
import { paced } from '../common/pace.js'
import { sameJson } from '../../api/same-json.js'
import type { Controller, Outcome, View } from '../controller.js'
import { assess, type Assessment, completionsReached, deadlineMs, isComplete, type JobOutcome, jobOutcomeOf } from './assessment.js'
import { type Failures, withEnded } from './backoff.js'
import { withFinal, withInterim, withSuspension } from './conditions.js'
import { isSuspended, isTracked, jobKind, trackingFinalizer } from './job-pods.js'
import { JobControllerState } from './memory.js'
import { PodWriter, untrack } from './pod-writer.js'
import { scalingOf } from './scaling.js'
import { countReleased, trackingOf } from './tracking.js'

/** The value of spec.managedBy that means this controller (KEP-4368). */
const ourName = 'kubernetes.io/job-controller'
/** Distinguishes the keys of orphaned pods from Job keys in the queue. */
const strayPrefix = 'pod/'

export function jobController(): Controller {
  let state: JobControllerState | undefined
  const stateOf = (view: View) => (state ??= new JobControllerState(view.clock))
  return {
    name: 'job-controller',
    retries: { firstMs: 1_000, longestMs: 60_000 },
    watches: [
      {
        resource: resources.jobs,
        toKeys: (object, view, change) => keysOfJob(object as Job, view, change, stateOf(view)),
        forget: (key, view) => stateOf(view).forget(key),
      },
      { resource: resources.pods, toKeys: (object, view, change) => keysOfPod(object as Pod, view, change, stateOf(view)) },
    ],
    start(view) {
      state = new JobControllerState(view.clock)
      view.informer<Pod>(resources.pods).addIndex(ownerIndex, ownerIndexValues)
    },
    async reconcile(key, view) {
      if (key.startsWith(strayPrefix)) return syncOrphanPod(key.slice(strayPrefix.length), view)
      const cached = view.lister<Job>(resources.jobs).get(key)
      if (!cached) return
      const job = stateOf(view).latest(key, cached)
      if (job.spec?.managedBy !== undefined && job.spec.managedBy !== ourName) return
      if (isJobFinished(job)) return stateOf(view).forget(key)
      return new JobSync(key, job, view, stateOf(view)).syncJob()
    },
  }
}

type Change = 'add' | 'update' | 'delete'

function keysOfJob(job: Job, view: View, change: Change, state: JobControllerState): readonly string[] {
  const key = keyOf(job)
  if (change === 'add') return [key]
  if (change === 'update') return paced([key], view, state.pace)
  const left = view.lister<Pod>(resources.pods).by(ownerIndex, job.metadata.uid ?? '')
  return [key, ...left.filter(isTracked).map((pod) => strayPrefix + keyOf(pod))]
}

function keysOfPod(pod: Pod, view: View, change: Change, state: JobControllerState): readonly string[] {
  const { namespace = '', name = '', uid = '', labels, deletionTimestamp } = pod.metadata
  if (change === 'delete' || !isTracked(pod)) state.released.delete(uid)
  const stray = change !== 'delete' && isTracked(pod) ? [strayPrefix + keyOf(pod)] : []
  const controller = controllerOf(pod)
  if (!controller) {
    if (change === 'delete') return []
    const jobs = view.lister<Job>(resources.jobs).list(namespace)
    return [...jobs.filter((job) => state.selectorOf(job).matches(labels)).map(keyOf), ...stray]
  }
  if (controller.kind !== 'Job') return []
  const key = `${namespace}/${controller.name}`
  const job = view.lister<Job>(resources.jobs).get(key)
  const isOwned = job !== undefined && job.metadata.uid === controller.uid
  if (change === 'add' && isOwned) state.expectations.created(key)
  if (change === 'delete' || deletionTimestamp) state.expectations.deleted(key, name)
  const alive = isOwned && !isJobFinished(job)
  return alive ? paced([key], view, state.pace) : [...paced([key], view, state.pace), ...stray]
}

/** Removes the tracking finalizer from a pod that has no Job, or whose Job is deleted or finished. */
async function syncOrphanPod(key: string, view: View): Promise<void> {
  const pod = view.lister<Pod>(resources.pods).get(key)
  if (!pod || !isTracked(pod)) return
  const controller = controllerOf(pod)
  if (controller && controller.kind !== 'Job') return
  if (controller) {
    // Read live, because a new Job may not be in the cache yet.
    const job = await ignoreNotFound(view.client.resource<Job>(resources.jobs).get(pod.metadata.namespace ?? '', controller.name))
    const ours = job?.spec?.managedBy === undefined || job.spec.managedBy === ourName
    if (job && job.metadata.uid === controller.uid && (!isJobFinished(job) || !ours)) return
  }
  await untrack(view, pod)
}

/** The pod counts, adjusted for the writes of the current reconcile. */
interface Progress {
  active: number
  ready: number
  terminating: number
  waitMs?: number
  error?: unknown
}

/** One reconcile of one Job. */
class JobSync {
  readonly #key: string
  readonly #job: Job
  readonly #view: View
  readonly #state: JobControllerState
  readonly #writer: PodWriter

  constructor(key: string, job: Job, view: View, state: JobControllerState) {
    this.#key = key
    this.#view = view
    this.#state = state
    const startTime = job.status?.startTime ?? (isSuspended(job) ? undefined : timestamp(view.clock.now()))
    this.#job = { ...job, status: { ...job.status, ...(startTime === undefined ? {} : { startTime }) } }
    this.#writer = new PodWriter(job, key, view, state.expectations)
    this.#written = job
  }

  /** The Job as it was last read or written. */
  #written: Job

  async syncJob(): Promise<Outcome | void> {
    const settled = this.#state.expectations.satisfied(this.#key)
    const pods = await this.#claim(this.#state.selectorOf(this.#written))
    this.#state.pace.ran(this.#key, pods.length)
    const job = this.#job
    const assessment = assess(job, pods, this.#state.released)
    const failures = withEnded(this.#state.failures(this.#key), assessment.newlySucceeded, assessment.newlyFailed)
    const nowMs = this.#view.clock.now()
    const progress: Progress = { active: assessment.active.length, ready: assessment.ready, terminating: assessment.terminating }
    let status: JobStatus = job.status ?? {}
    let outcome = jobOutcomeOf(job, assessment, nowMs)
    if (outcome) {
      // A Job that ends deletes its active pods. As in Kubernetes, pods that terminate together all keep their status and logs.
      const isEndedByPod = assessment.newlyFailed.length + assessment.newlySucceeded.length > 0
      const delayMs = isEndedByPod && assessment.active.length > 0 ? this.#state.batchDelayMs(this.#key) : 0
      if (delayMs > 0) return { requeueAfterMs: delayMs }
      // The Job cannot finish while expectations are pending or a pod deletion has failed.
      if (!(await this.#deleteActivePods(assessment, progress)) || !settled) outcome = undefined
    } else {
      const managed = settled && !job.metadata.deletionTimestamp
      if (managed) await this.#manageJob(assessment, failures, progress)
      if (progress.waitMs !== undefined && progress.ready > 0) return this.#requeue(progress)
      if (isComplete(job, assessment.succeeded, progress.active)) outcome = completionsReached
      else if (managed) status = this.#noteSuspension(status)
    }
    status = { ...status, active: progress.active || undefined, ready: progress.ready, terminating: progress.terminating }
    await this.#trackJobStatusAndRemoveFinalizers(assessment, status, outcome, failures)
    if (progress.error !== undefined) throw progress.error
    return this.#requeue(progress)
  }

  async #claim(selector: Selector): Promise<Pod[]> {
    const job = this.#written
    const pods = this.#view.lister<Pod>(resources.pods)
    return claimObjects(this.#view.client, {
      owner: job,
      ownerKind: jobKind,
      resource: resources.pods,
      candidates: [...pods.by(ownerIndex, job.metadata.uid ?? ''), ...pods.by(ownerIndex, orphansOf(job.metadata.namespace ?? ''))],
      matches: (pod) => selector.matches(pod.metadata.labels ?? {}),
      finalizers: [trackingFinalizer],
      mayAdopt: liveOwner(this.#view.client, resources.jobs, job),
    })
  }

  async #deleteActivePods({ active }: Assessment, progress: Progress): Promise<boolean> {
    const ended = await this.#writer.end(active)
    applyEnded(progress, ended)
    return ended.count === active.length
  }

  async #manageJob(assessment: Assessment, failures: Failures, progress: Progress): Promise<void> {
    const scaling = scalingOf(this.#job, assessment, failures, this.#view.clock.now())
    if (scaling.kind === 'remove') applyEnded(progress, await this.#writer.remove(scaling.pods))
    else if (scaling.kind === 'wait') {
      // During backoff, upstream reports 0 active pods, and its API server rejects that status if any pod is ready. To match, nothing is
      // recorded in that case until the backoff expires, not even the failure.
      progress.waitMs = scaling.ms
      progress.active = 0
    } else if (scaling.kind === 'create') {
      const made = await this.#writer.create(scaling.count, scaling.indexes, assessment.kept)
      progress.active += made.count
      progress.error = made.error
    }
  }

  #noteSuspension(before: JobStatus): JobStatus {
    const { status, event } = withSuspension(this.#job, before, this.#view.clock.now())
    if (event) this.#writer.recordEvent('Normal', event, event === 'Suspended' ? 'Job suspended' : 'Job resumed')
    return status
  }

  /** Counts finished pods (see tracking.ts), and adds the terminal condition once none are left to count. */
  async #trackJobStatusAndRemoveFinalizers(
    assessment: Assessment,
    plain: JobStatus,
    outcome: JobOutcome | undefined,
    failures: Failures,
  ): Promise<void> {
    const tracking = trackingOf(this.#job, assessment, plain, outcome)
    const interim = outcome ? withInterim(tracking.status, outcome, this.#view.clock.now()) : tracking.status
    await this.#write(interim)
    this.#state.setFailures(this.#key, failures)
    for (const pod of tracking.release) this.#state.released.add(pod.metadata.uid ?? '')
    const { released, error } = await this.#writer.release(tracking.release)
    for (const { metadata } of tracking.release) if (!released.has(metadata.uid ?? '')) this.#state.released.delete(metadata.uid ?? '')
    const left = assessment.pods.filter((pod) => assessment.isCountable(pod) && !released.has(pod.metadata.uid ?? ''))
    const status = countReleased(interim, new Set(left.map((pod) => pod.metadata.uid ?? '')))
    const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {}
    const ended = outcome && !error && !tracking.more && succeeded.length + failed.length + (status.terminating ?? 0) === 0
    await this.#write(ended ? withFinal(status, outcome, this.#view.clock.now()) : status)
    if (error !== undefined) throw error
    if (ended) this.#recordJobFinished(outcome, status)
  }

  async #write(status: JobStatus): Promise<void> {
    if (sameJson(status, this.#written.status ?? {})) return
    this.#written = await this.#view.client.resource<Job>(resources.jobs).updateStatus({ ...this.#written, status })
    this.#state.wrote(this.#key, this.#written)
  }

  #recordJobFinished({ success, reason, message }: JobOutcome, status: JobStatus): void {
    if (!success) return this.#writer.recordEvent('Warning', reason, message)
    const completions = this.#job.spec?.completions
    if (completions !== undefined && (status.succeeded ?? 0) > completions)
      this.#writer.recordEvent('Warning', 'TooManySucceededPods', 'Too many succeeded pods running after completion count reached')
    this.#writer.recordEvent('Normal', 'Completed', 'Job completed')
  }

  #requeue({ waitMs }: Progress): Outcome | undefined {
    const waits = [waitMs, deadlineMs({ ...this.#job, status: this.#written.status ?? {} }, this.#view.clock.now())]
    const known = waits.filter((each) => each !== undefined && each > 0) as number[]
    return known.length > 0 ? { requeueAfterMs: Math.min(...known) } : undefined
  }
}

function applyEnded(progress: Progress, ended: { count: number; ready: number; error?: unknown }): void {
  progress.active -= ended.count
  progress.terminating += ended.count
  progress.ready -= ended.ready
  progress.error = ended.error
}
