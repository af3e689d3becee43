/** The Job controller's in-memory state, which persists between reconciles. */
import { labelSelectorOf, type Selector } from '../../api/selectors/label.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { Clock } from '../../base/clock.js'
import { Expectations } from '../common/expectations.js'
import { Pace } from '../common/pace.js'
import { type Failures, noFailures } from './backoff.js'

/** Kubernetes batches the events of a Job's pods for this long. */
const batchMs = 1_000

export class JobControllerState {
  readonly expectations: Expectations
  readonly pace: Pace
  /** The UIDs of counted pods whose finalizer removal has not reached the cache yet. */
  readonly released = new Set<string>()
  readonly #clock: Clock
  readonly #batchEndsMs = new Map<string, number>()
  readonly #failures = new Map<string, Failures>()
  readonly #written = new Map<string, Job>()
  readonly #selectors = new WeakMap<Job, Selector>()

  constructor(clock: Clock) {
    this.#clock = clock
    this.expectations = new Expectations(clock)
    this.pace = new Pace(clock)
  }

  selectorOf(job: Job): Selector {
    let selector = this.#selectors.get(job)
    if (!selector) this.#selectors.set(job, (selector = labelSelectorOf(job.spec?.selector)))
    return selector
  }

  failures(key: string): Failures {
    return this.#failures.get(key) ?? noFailures
  }

  setFailures(key: string, failures: Failures): void {
    if (failures.count === 0) this.#failures.delete(key)
    else this.#failures.set(key, failures)
  }

  /** Returns how long a Job still waits for more pods to terminate. The first call starts the wait. */
  batchDelayMs(key: string): number {
    const nowMs = this.#clock.monotonic()
    const endsMs = this.#batchEndsMs.get(key) ?? nowMs + batchMs
    this.#batchEndsMs.set(key, endsMs)
    return Math.max(0, endsMs - nowMs)
  }

  wrote(key: string, job: Job): void {
    this.#written.set(key, job)
  }

  /**
   * Returns the newer of the cached Job and the last written one. Pod events can arrive before the Job's, and counting them against a stale
   * status would create duplicate pods.
   */
  latest(key: string, cached: Job): Job {
    const written = this.#written.get(key)
    if (!written) return cached
    if (written.metadata.uid === cached.metadata.uid && isNewer(written, cached)) return written
    this.#written.delete(key)
    return cached
  }

  forget(key: string): void {
    this.expectations.forget(key)
    this.pace.forget(key)
    this.#batchEndsMs.delete(key)
    this.#failures.delete(key)
    this.#written.delete(key)
  }
}

/** Resource versions of one resource can be compared as numbers (KEP-5504). */
function isNewer(a: Job, b: Job): boolean {
  const [left, right] = [a.metadata.resourceVersion ?? '0', b.metadata.resourceVersion ?? '0']
  return left.length === right.length ? left > right : left.length > right.length
}
