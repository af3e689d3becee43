/** PVC helpers shared by the volume plugins. */
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import type { CSIDriver, CSINode, CSIStorageCapacity, StorageClass, VolumeAttachment } from '../../../api/types/storage-v1.js'
import { betaStorageClassAnnotation, bindCompletedAnnotation } from '../../../api/well-known.js'
import type { Informer, Lister } from '../../../client/informer.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { objectHint } from '../../framework/events.js'

export interface StorageListers {
  readonly volumes: Informer<PersistentVolume>
  readonly claims: Informer<PersistentVolumeClaim>
  readonly classes: Lister<StorageClass>
  readonly csiNodes: Lister<CSINode>
  readonly csiDrivers: Lister<CSIDriver>
  readonly capacities: Lister<CSIStorageCapacity>
  readonly attachments: Informer<VolumeAttachment>
}

const namesByPod = new WeakMap<Pod, readonly string[]>()

/** Returns the names of the pod's PVCs, including those of generic ephemeral volumes. */
export function claimNames({ pod, name }: PodInfo): readonly string[] {
  let names = namesByPod.get(pod)
  if (!names) {
    names = (pod.spec?.volumes ?? []).flatMap((volume) => {
      if (volume.persistentVolumeClaim) return [volume.persistentVolumeClaim.claimName]
      return volume.ephemeral ? [`${name}-${volume.name}`] : []
    })
    namesByPod.set(pod, names)
  }
  return names
}

/** Requeues a pod when one of its PVCs is created or updated. */
export const ownClaimHint = objectHint<PersistentVolumeClaim>(
  (pod, { metadata }) => metadata.namespace === pod.namespace && claimNames(pod).includes(metadata.name ?? ''),
)

export function claimKey(claim: PersistentVolumeClaim): string {
  return `${claim.metadata.namespace}/${claim.metadata.name}`
}

export function isFullyBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return Boolean(spec?.volumeName) && metadata.annotations?.[bindCompletedAnnotation] !== undefined
}

export function className(of: PersistentVolumeClaim | PersistentVolume): string {
  return of.metadata.annotations?.[betaStorageClassAnnotation] ?? of.spec?.storageClassName ?? ''
}

/** Returns whether the PVC's StorageClass uses WaitForFirstConsumer. */
export function isDelayed(claim: PersistentVolumeClaim, classes: Lister<StorageClass>): boolean {
  return classes.get(className(claim))?.volumeBindingMode === 'WaitForFirstConsumer'
}

export function isReserved({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const reference = spec?.claimRef
  if (!reference || reference.name !== claim.metadata.name || reference.namespace !== claim.metadata.namespace) return false
  return !reference.uid || reference.uid === claim.metadata.uid
}
