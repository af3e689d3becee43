import type { Container, Pod, PodStatus, ResourceStatus } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { ResourceClient } from '../../client/client.js'
import type { EventRecorder } from '../../client/event-recorder.js'
import type { TokenBucketOptions } from '../../client/token-bucket.js'
import type { ProbeResults } from '../pods/plan.js'
import type { PodFailure } from '../pods/status.js'
import type { Runtime, RuntimePod } from '../runtime.js'
import type { References } from '../volumes/references.js'
import type { WriteQueue } from '../write-queue.js'
import type { PodRecord } from './pod-record.js'

export interface PodWorkersOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly runtime: Runtime
  readonly writes: WriteQueue
  readonly pods: ResourceClient<Pod>
  readonly recorder: EventRecorder
  /** Defaults to the results that the runtime reports. `observe` is called on each sync. */
  readonly probes?: ProbeResults & { observe(pod: Pod, runtime: RuntimePod | undefined): void }
  /** Checks that ConfigMaps and Secrets exist. Without it, nothing is checked. */
  readonly references?: References
  /** Returns false while a simulated pod waits for a volume to be attached. Call `wake` when that changes. */
  readonly areVolumesReady?: (pod: Pod) => boolean
  /** How long to delay a Pending status, so that it can be combined with the next update. */
  readonly statusDelayMs?: number
  /**
   * With 'always', a deleted pod's final status is written before its removal, as upstream does. With 'when-kept', it is written only if
   * the pod has finalizers, which saves a request.
   */
  readonly finalStatus?: 'always' | 'when-kept'
  /** The event rate limit. Without it, a burst waits in the recorder's queue, as in upstream's kubelet. */
  readonly eventAllowance?: TokenBucketOptions
  /** The maximum restart backoff. Defaults to five minutes. */
  readonly restartMsMax?: number | undefined
  /** Returns the reason to reject a pod, such as node pressure or shutdown. It runs after the other admission checks pass. */
  readonly admissionCheck?: (pod: Pod) => PodFailure | undefined
  readonly claims?: PodClaims
  /** Returns the health of a container's devices. Call `wakeAll` when it changes. */
  readonly devices?: (pod: Pod, container: Container) => readonly ResourceStatus[]
  /** Called when a pod's record is removed. If a restore has brought the pod back, the caller must observe it again. */
  readonly onForget?: (record: PodRecord) => void
  readonly observer?: PodObserver
}

/** Receives pod lifecycle events for metrics. */
export interface PodObserver {
  /** Called when an operation starts. `key` is a container name or a key from pod-record.ts. */
  begun(record: PodRecord, key: string, end: Promise<unknown>): void
  /** Called after each sync, with its monotonic start time. */
  synced(record: PodRecord, sinceMs: number): void
  /** Called after a new status is computed. */
  computed(record: PodRecord, before: PodStatus, after: PodStatus): void
}

/** The pods' ResourceClaims, which the cluster can reallocate as soon as a termination is reported (KEP-4381). */
export interface PodClaims {
  holds(uid: string): boolean
  unprepare(uid: string): Promise<void>
}
