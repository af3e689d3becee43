import type { PersistentVolume, Pod, Volume } from '../../api/types/core-v1.js'
import type { Ownership } from './files/ownership.js'

/**
 * A volume plugin. `setUp` is repeated after a kubelet restart or a content change, so it must be idempotent and must not disturb running
 * containers. `tearDown` gets only the directory, because the pod may no longer be known.
 */
export interface VolumeType {
  /** The plugin name, such as "kubernetes.io/empty-dir". It also names the plugin's directory in each pod. */
  readonly plugin: string
  handles(spec: VolumeSpec): boolean
  /** Sets up the volume and returns the path to mount, or the device of a block volume. An error's message goes into the event. */
  setUp(request: VolumeRequest): Promise<VolumeReady>
  /** Expands a mounted volume to `bytes`. It is absent if the node has nothing to do. */
  expand?(request: VolumeRequest, bytes: number): Promise<void>
  /** Applies the size in the pod's spec to a mounted volume, during an in-place resize. */
  resize?(request: VolumeRequest): Promise<void>
  tearDown(directory: string): Promise<void>
  /** Returns the unique name for attachment, or undefined if the volume is not attachable. */
  attachable?(spec: VolumeSpec): string | undefined
  /** Whether its content follows objects of the API, so that `setUp` is called again when they change. */
  readonly follows?: boolean
  /** Whether `setUp` must be repeated for this volume while it is in use, although the type does not follow objects. */
  requiresRemount?(spec: VolumeSpec): boolean
}

export interface VolumeSpec {
  /** The volume's name in the pod spec. */
  readonly name: string
  readonly volume: Volume
  /** The PersistentVolume that the PVC is bound to. */
  readonly persistent?: PersistentVolume
  /** True if volumeMode is Block. */
  readonly block: boolean
  /** True if the pod requests the PVC read-only. */
  readonly readOnly: boolean
}

export interface VolumeRequest {
  readonly pod: Pod
  readonly spec: VolumeSpec
  /** The volume's directory, pods/UID/volumes/PLUGIN/NAME. It may not exist yet. */
  readonly directory: string
  readonly fsGroup: { readonly id: number; readonly policy: Ownership['policy'] } | undefined
  /** True if this process has already set up the volume for the pod. */
  readonly isRemount?: boolean
}

export interface VolumeReady {
  readonly path: string
  /** Forces containers to mount the volume read-only. */
  readonly readOnly?: boolean
  readonly selinuxRelabel?: boolean
}

/** Returns the name for messages and directories, which is the PersistentVolume's name if there is one. */
export function specName({ persistent, name }: VolumeSpec): string {
  return persistent?.metadata.name ?? name
}

/** Returns the plugin name with any CSI driver, as in "kubernetes.io/csi:DRIVER". */
export function pluginName({ plugin }: VolumeType, { volume, persistent }: VolumeSpec): string {
  const driver = (volume.csi ?? persistent?.spec?.csi)?.driver
  return driver ? `${plugin}:${driver}` : plugin
}

/** Converts "kubernetes.io/empty-dir" to "kubernetes.io~empty-dir". */
export function pluginFolder(plugin: string): string {
  return plugin.replaceAll('/', '~')
}
