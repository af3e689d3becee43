import type { PodInfo } from '../cache/pod-info.js'

export type Place = 'active' | 'backoff' | 'unschedulable' | 'gated' | 'in flight' | 'gone'

/** A pod on its way through the queue, with the history that decides when it is tried again. */
export class QueuedPod {
  /** When the pod was last queued, in Unix milliseconds. It orders pods of equal priority. */
  timestampMs: number
  readonly firstSeenMs: number
  firstAttemptMs: number | undefined
  attempts = 0
  /** The backoff grows with the number of unschedulable attempts, or with the number of consecutive errors. */
  unschedulableCount = 0
  errorsInRow = 0
  place: Place = 'gone'
  /** Identifies the pod's current heap entry. Entries with another stamp are stale. */
  stamp = 0
  backoffUntilMs = 0
  /** The plugins that rejected the last attempt. Only their queueing hints requeue the pod. */
  rejectedBy: ReadonlySet<string> = none
  /** Whether the pod's victims are being deleted. Requeueing is deferred until that finishes. */
  isPreempting = false
  wokenWhilePreempting = false

  constructor(
    public info: PodInfo,
    nowMs: number,
  ) {
    this.timestampMs = nowMs
    this.firstSeenMs = nowMs
  }
}

const none: ReadonlySet<string> = new Set()
