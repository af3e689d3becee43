import type { AnyContainer } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'

/** The RuntimeError reason for a volume that is not attached yet. It produces no event. */
export const notAttached = 'VolumeNotAttached'

/**
 * Provides a pod on a real node with its volumes, block devices and container environments. A runtime that runs real containers receives a
 * PodResources when it is created. The interface makes these guarantees:
 * - Every call is idempotent. Existing mounts are reused, including mounts from an earlier kubelet process.
 * - A failure is a RuntimeError with the reason and message that Kubernetes uses. The reason is FailedMount for volume setup, and
 *   CreateContainerConfigError for a container's mounts and environment. The reason `notAttached` means that the caller must wait.
 * - Files from ConfigMaps, Secrets, tokens and the downward API are kept up to date from `setUp` until `tearDown`.
 */
export interface PodResources {
  /** Mounts every volume that the pod's containers use. It is called before the sandbox starts, and again after a kubelet restart. */
  setUp(pod: Pod): Promise<void>
  /** Whether `setUp` of this process has succeeded for the pod and `tearDown` has not begun. */
  mounted(uid: string): boolean
  /** Handles a pod update, which can change labels, annotations and ephemeral containers. */
  observed(pod: Pod): void
  /**
   * Returns a container's mounts in order, after calling `setUp` if necessary. With `podIps`, it adds /etc/hosts unless a volume is mounted
   * there.
   */
  mounts(pod: Pod, container: AnyContainer, podIps?: readonly string[]): Promise<readonly Mount[]>
  /** Applies the pod's size limits to its mounted memory-backed emptyDir volumes. */
  resize(pod: Pod): Promise<void>
  /** Block volumes of a container (volumeDevices). */
  devices(pod: Pod, container: AnyContainer): Promise<readonly Device[]>
  /** Returns a container's expanded environment. `podIps` and `hostIps` supply status.podIP(s) and status.hostIP(s). */
  environment(
    pod: Pod,
    container: AnyContainer,
    podIps: readonly string[],
    hostIps: readonly string[],
  ): Promise<readonly EnvironmentVariable[]>
  /** Unmounts and removes the volumes of a pod whose containers have exited. Its termination message files remain. */
  tearDown(uid: string): Promise<void>
  /** Calls `tearDown`, then removes the pod's whole directory. */
  remove(uid: string): Promise<void>
  /** Removes the directories of pods that are not in `uids`. Call it at startup, once all of the node's pods are known. */
  sweep(uids: ReadonlySet<string>): Promise<void>
  stop(): Promise<void>
}

export interface Mount {
  readonly containerPath: string
  readonly hostPath: string
  readonly readOnly: boolean
  /** Makes submounts read-only too (KEP-3857). */
  readonly recursiveReadOnly: boolean
  readonly propagation: 'None' | 'HostToContainer' | 'Bidirectional'
  /** The content may be given the pod's SELinux label. */
  readonly selinuxRelabel: boolean
}

export interface Device {
  readonly containerPath: string
  readonly hostPath: string
  /** The CRI device permissions, "r" or "mrw". */
  readonly permissions: string
}

export interface EnvironmentVariable {
  readonly name: string
  readonly value: string
}

/** Returns a pod's directory in upstream's layout, which tools and CSI drivers rely on. */
export function podDirectory(rootDir: string, uid: string): string {
  return `${rootDir}/pods/${uid}`
}

/** The reason of the RuntimeError for a volume that exceeds the node's attachment limit. The pod fails with that reason. */
export const attachLimitExceeded = 'VolumeAttachmentLimitExceeded'
