import type { Node, Pod, PodStatus } from '../../api/types/core-v1.js'
import type { NodeUsage } from '../pods/node-usage.js'
import type { RestartBackoff } from '../pods/restart-backoff.js'
import type { PodFailure } from '../pods/status.js'
import type { Resize } from '../resize/resize.js'

/** The node state that pod workers need. A kubelet has one, and a fleet can have thousands. */
export interface PodHost {
  readonly name: string
  readonly hostIps: readonly string[]
  /** The last observed Node. It is undefined before registration and after deletion. */
  readonly node: Node | undefined
  readonly usage: NodeUsage
  /** Whether pods that need a pod IP can start. */
  readonly networkReady: boolean
  /** Whether Normal events are written about its pods. */
  readonly recordsEvents: boolean
  /** Whether its pods wait for the ConfigMaps and Secrets that they name. */
  readonly checksReferences: boolean
  /** True if containers from before this process managed the node have not survived. */
  readonly rebooted: boolean
}

/** A container that could not be started, and when to try again. */
export interface StartFailure {
  readonly reason: string
  readonly message: string
  readonly failures: number
  readonly failedAtMs: number
  readonly retryAtMs: number
  /** True if the image was already present, so the pull was only to verify the pod's credentials. */
  readonly hadImage: boolean
  /** Whether the ImagePullBackOff events have been recorded. */
  eventsRecorded: boolean
}

/** The mutable state of one pod, which PodWorkers owns. */
export interface PodRecord {
  /** The pod's UID in the runtime. For a static pod, it is the hash of the manifest. */
  readonly uid: string
  readonly host: PodHost
  readonly isStatic: boolean
  /** The desired pod, from the API or from a manifest. */
  pod: Pod
  /** The object that carries the status: the pod itself, or the mirror of a static pod. */
  apiPod: Pod | undefined
  /** The status as last computed, until the API has it. */
  status: PodStatus | undefined
  backoff: RestartBackoff | undefined
  startFailures: Map<string, StartFailure> | undefined
  podFailure: PodFailure | undefined
  /** Set while the containers' resources differ from the spec. */
  resize: Resize | undefined
  admitted: boolean
  adopted: boolean
  /** True while the status that an earlier kubelet wrote needs no update. */
  keepsStatus: boolean
  /** True once the ConfigMaps and Secrets of the pod's volumes have been checked. */
  mounted: boolean
  /** True if the API object or the manifest was removed, so the pod must be stopped and cleaned up. */
  gone: boolean
  /** The operations in progress, by container name or by one of the keys below. */
  busy: Set<string> | undefined
  /** The grace period of each container that is stopping. */
  stopping: Map<string, number> | undefined
  /** The ID of each container's last attempt that was stopped for a new image. */
  replaced: Map<string, string | undefined> | undefined
  /** True once the sandbox has been released. */
  sandboxEnded: boolean
  /** True while a terminated pod's persistent volumes are being unmounted. */
  unmounting: boolean
  /** The time since which a status update has been delayed. */
  unwrittenSinceMs: number | undefined
  deleteSent: boolean
  /** The time of the next scheduled sync. */
  dueMs: number
}

/** The keys of pod-level operations. They cannot collide with container names. */
export const sandboxKey = '/sandbox'
export const mountKey = '/mount'
export const networkKey = '/network'
export const resizeKey = '/resize'
export const restartKey = '/restart'
export const unmountKey = '/unmount'
export const claimsKey = '/claims'

export function newRecord(uid: string, host: PodHost, pod: Pod, apiPod: Pod | undefined, isStatic: boolean): PodRecord {
  return {
    uid,
    host,
    pod,
    apiPod,
    isStatic,
    status: undefined,
    backoff: undefined,
    startFailures: undefined,
    podFailure: undefined,
    resize: undefined,
    admitted: false,
    adopted: false,
    keepsStatus: false,
    mounted: false,
    gone: false,
    busy: undefined,
    stopping: undefined,
    replaced: undefined,
    sandboxEnded: false,
    unmounting: false,
    unwrittenSinceMs: undefined,
    deleteSent: false,
    dueMs: Number.POSITIVE_INFINITY,
  }
}

/** Whether `a` is a later version of an object than `b` (KEP-5504: versions of one resource compare as numbers). */
export function isNewer(a: Pod, b: Pod): boolean {
  const [left = '', right = ''] = [a.metadata.resourceVersion, b.metadata.resourceVersion]
  return left.length === right.length ? left > right : left.length > right.length
}

/** Drops the computed status once the API object has it, to save memory. */
export function dropComputedStatus(record: PodRecord): void {
  record.unwrittenSinceMs = undefined
  record.status = undefined
}

/** Records a failed operation for backoff. */
export function recordStartFailure(record: PodRecord, key: string, failure: StartFailure): void {
  record.startFailures ??= new Map()
  record.startFailures.set(key, failure)
}

/** Schedules a sync no later than `atMs`. */
export function scheduleSync(record: PodRecord, atMs: number): void {
  record.dueMs = Math.min(record.dueMs, atMs)
}
