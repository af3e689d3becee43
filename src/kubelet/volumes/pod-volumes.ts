import { allContainers } from '../../api/pods/containers.js'
import type { Pod, Volume } from '../../api/types/core-v1.js'
import { RuntimeError } from '../runtime.js'

/** Determines which volumes a pod's containers use, and how. */
export interface VolumeUse {
  readonly volume: Volume
  readonly mounted: boolean
  readonly device: boolean
}

/** As upstream, volumes that no container uses are skipped. */
export function usedVolumes(pod: Pod): VolumeUse[] {
  const mounts = new Set<string>()
  const devices = new Set<string>()
  for (const container of allContainers(pod.spec)) {
    for (const { name } of container.volumeMounts ?? []) mounts.add(name)
    for (const { name } of container.volumeDevices ?? []) devices.add(name)
    for (const { valueFrom } of container.env ?? []) if (valueFrom?.fileKeyRef) mounts.add(valueFrom.fileKeyRef.volumeName)
  }
  return (pod.spec?.volumes ?? [])
    .map((volume) => ({ volume, mounted: mounts.has(volume.name), device: devices.has(volume.name) }))
    .filter(({ mounted, device }) => mounted || device)
}

/** Returns a volume's PVC, which the pod names or which is generated for a generic ephemeral volume (KEP-1698). */
export function claimOf(pod: Pod, { name, persistentVolumeClaim, ephemeral }: Volume) {
  if (persistentVolumeClaim)
    return { name: persistentVolumeClaim.claimName, readOnly: persistentVolumeClaim.readOnly === true, ownedByPod: false }
  if (ephemeral) return { name: `${pod.metadata.name}-${name}`, readOnly: false, ownedByPod: true }
  return undefined
}

/** Returns the error of upstream's WaitForAttachAndMount for volumes that could not be resolved. */
export function unprocessed(volumes: readonly string[], cause: string): RuntimeError {
  const names = `[${volumes.join(' ')}]`
  return new RuntimeError(
    'FailedMount',
    `Unable to attach or mount volumes: unmounted volumes=${names}, unattached volumes=[], failed to process volumes=${names}: ${cause}`,
  )
}

export function noPlugin(volume: string): RuntimeError {
  return unprocessed([volume], `failed to get Plugin from volumeSpec for volume "${volume}" err=no volume plugin matched`)
}
