/** Reads and updates the references between a PV and a PVC. */
import { isQuantity } from '../../api/quantity.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { betaStorageClassAnnotation, bindCompletedAnnotation, boundByControllerAnnotation } from '../../api/well-known.js'

export const migratedTo = 'pv.kubernetes.io/migrated-to'
const preResizeCapacity = 'volume.alpha.kubernetes.io/pre-resize-capacity'

export const hasAnnotation = ({ metadata }: { metadata: { annotations?: Record<string, string> } }, name: string): boolean =>
  metadata.annotations !== undefined && Object.hasOwn(metadata.annotations, name)

/** Returns the StorageClass name from the beta annotation or the spec, or '' if there is none. */
export function classOf({ metadata, spec }: PersistentVolume | PersistentVolumeClaim): string {
  return metadata.annotations?.[betaStorageClassAnnotation] ?? spec?.storageClassName ?? ''
}

/** Returns whether the PVC leaves its class unset, as opposed to setting it to ''. */
export const isClassUnset = (claim: PersistentVolumeClaim): boolean =>
  !hasAnnotation(claim, betaStorageClassAnnotation) && claim.spec?.storageClassName === undefined

/** Returns whether the PV's claimRef matches the PVC. A claimRef without a UID pre-binds the PV by name. */
export function isVolumeBoundToClaim(volume: PersistentVolume, { metadata: { namespace, name, uid } }: PersistentVolumeClaim): boolean {
  const ref = volume.spec?.claimRef
  return ref !== undefined && ref.namespace === namespace && ref.name === name && (!ref.uid || ref.uid === uid)
}

/** Returns the PV with a claimRef to the PVC, or undefined if it already has one with the right UID. */
export function volumeBoundTo(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume | undefined {
  const { namespace, name, uid, resourceVersion } = claim.metadata
  const isOurs = !isVolumeBoundToClaim(volume, claim)
  if (!isOurs && volume.spec?.claimRef?.uid === uid) return undefined
  return {
    ...volume,
    metadata: isOurs ? annotated(volume.metadata, { [boundByControllerAnnotation]: 'yes' }) : volume.metadata,
    spec: {
      ...volume.spec,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
    },
  }
}

/** Returns the PVC with volumeName and the bind-completed annotation set, or undefined if it needs no change. */
export function claimBoundTo(claim: PersistentVolumeClaim, volume: PersistentVolume): PersistentVolumeClaim | undefined {
  const isOurs = claim.spec?.volumeName !== volume.metadata.name
  if (!isOurs && hasAnnotation(claim, bindCompletedAnnotation)) return undefined
  const marks = { ...(isOurs ? { [boundByControllerAnnotation]: 'yes' } : {}), [bindCompletedAnnotation]: 'yes' }
  return { ...claim, metadata: annotated(claim.metadata, marks), spec: { ...claim.spec, volumeName: volume.metadata.name } }
}

/** Returns the unbound PV. A claimRef that the controller set is removed. One that the user set loses only its UID. */
export function volumeUnbound(volume: PersistentVolume): PersistentVolume {
  const { claimRef, ...spec } = volume.spec ?? {}
  if (!hasAnnotation(volume, boundByControllerAnnotation)) {
    const { uid: _, ...reservation } = claimRef ?? {}
    return { ...volume, spec: { ...spec, claimRef: reservation } }
  }
  const { [boundByControllerAnnotation]: _, ...annotations } = volume.metadata.annotations ?? {}
  return { ...volume, metadata: { ...volume.metadata, annotations }, spec }
}

function annotated<M extends { annotations?: Record<string, string> }>(metadata: M, marks: Record<string, string>): M {
  return { ...metadata, annotations: { ...metadata.annotations, ...marks } }
}

/** Returns the status of a PVC bound to the PV. Once a PVC is bound, the resizer owns its capacity. */
export function boundStatus(claim: PersistentVolumeClaim, volume: PersistentVolume): NonNullable<PersistentVolumeClaim['status']> {
  const keepsCapacity = claim.status?.phase === 'Bound' && claim.status.capacity !== undefined
  // The smaller size makes the kubelet finish an expansion that began under the PV's previous PVC.
  const before = volume.metadata.annotations?.[preResizeCapacity]
  const storage = before !== undefined && isQuantity(before) ? before : volume.spec?.capacity?.storage
  const attributes = volume.spec?.volumeAttributesClassName
  return {
    ...claim.status,
    phase: 'Bound',
    accessModes: volume.spec?.accessModes ?? [],
    ...(keepsCapacity || storage === undefined ? {} : { capacity: { storage } }),
    ...(attributes && !keepsCapacity ? { currentVolumeAttributesClassName: attributes } : {}),
  }
}

/** The status of a claim without a volume. */
export function unboundStatus(claim: PersistentVolumeClaim, phase: 'Pending' | 'Lost'): NonNullable<PersistentVolumeClaim['status']> {
  const { accessModes: _, capacity: __, currentVolumeAttributesClassName: ___, ...status } = claim.status ?? {}
  return { ...status, phase }
}
