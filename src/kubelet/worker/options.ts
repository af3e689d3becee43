import type { Container, Pod, PodStatus, ResourceStatus } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { ResourceClient } from '../../client/client.js'
import type { EventRecorder } from '../../client/event-recorder.js'
import type { TokenBucketOptions } from '../../client/token-bucket.js'
import type { ProbeResults } from '../pods/plan.js'
import type { Verdict } from '../pods/status.js'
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
  /** Default: the runtime itself says. `observe` is told of a pod's containers at each look. */
  readonly probes?: ProbeResults & { observe(pod: Pod, runtime: RuntimePod | undefined): void }
  /** What pods need of the API before they start; not looked at when left out. */
  readonly references?: References
  /** How long a status that says only that a pod is about to start waits for more news. */
  readonly statusDelayMs?: number
  /**
   * 'always': what became of each container is written before a deleted pod leaves, as upstream does. 'when-kept': only when
   * finalizers keep the object, so that a deletion costs one call.
   */
  readonly finalStatus?: 'always' | 'when-kept'
  /** How many events may be written; upstream's eventRecordQPS and eventBurst when left out. */
  readonly eventAllowance?: TokenBucketOptions
  /** The longest wait between restarts of a container; upstream's five minutes when left out. */
  readonly restartMsMax?: number | undefined
  /** Why the node takes no such pod now (it is short of something, or shutting down); asked after everything else allows it. */
  readonly refuses?: (pod: Pod) => Verdict | undefined
  readonly claims?: PodClaims
  /** How the devices of a container are. `wakeAll` when that changes. */
  readonly devices?: (pod: Pod, container: Container) => readonly ResourceStatus[]
  /** Told when a pod is forgotten. If a restore has brought the pod back in the meantime, the caller must observe it again. */
  readonly onForget?: (record: PodRecord) => void
  readonly observer?: PodObserver
}

/** Hears what becomes of pods, to count it. */
export interface PodObserver {
  /** Something has begun that takes time: `key` names a container, or is one of pod-record.ts. */
  begun(record: PodRecord, key: string, end: Promise<unknown>): void
  /** A pod was looked at, since then (of the monotonic clock). */
  looked(record: PodRecord, sinceMs: number): void
  /** Its status was made anew. */
  computed(record: PodRecord, before: PodStatus, after: PodStatus): void
}

/** What the cluster gives to others as soon as it hears that a pod is over (dynamic resources, KEP-4381). */
export interface PodClaims {
  holds(uid: string): boolean
  unprepare(uid: string): Promise<void>
}
