/** Decides the next step for a PV, without I/O. */
import { isProvisionedDirectory } from '../../api/provisioned-volumes.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { provisionedByAnnotation } from '../../api/well-known.js'
import { migratedTo, hasAnnotation } from './binding.js'
import { hasSameMode } from './matching.js'

export type VolumeStep =
  | { readonly do: 'set-phase'; readonly phase: 'Available' | 'Bound' }
  /** The PVC's side of the binding is not complete yet. */
  | { readonly do: 'wake-claim' }
  | { readonly do: 'mismatch' }
  /** Marks the PV as Released and applies its reclaim policy. */
  | { readonly do: 'release' }
  /** The PVC in claimRef is bound to another PV. */
  | { readonly do: 'unbind' }

/** Returns the next step. `claim` is the PVC in claimRef, or undefined if none has that name and UID. */
export function volumeStep(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): VolumeStep {
  const ref = volume.spec?.claimRef
  // Without a UID, the PV is at most pre-bound. The PVC's sync completes the binding.
  if (!ref?.uid) return { do: 'set-phase', phase: 'Available' }
  if (!claim) return { do: 'release' }
  const { volumeName } = claim.spec ?? {}
  if (!volumeName) return hasSameMode(volume, claim) ? { do: 'wake-claim' } : { do: 'mismatch' }
  if (volumeName === volume.metadata.name) return { do: 'set-phase', phase: 'Bound' }
  const isMadeForIt = hasAnnotation(volume, provisionedByAnnotation) && volume.spec?.persistentVolumeReclaimPolicy === 'Delete'
  return { do: isMadeForIt ? 'release' : 'unbind' }
}

export type Reclaim =
  | { readonly do: 'keep' }
  | { readonly do: 'delete' }
  | { readonly do: 'recycle' }
  | { readonly do: 'fail'; readonly reason: 'VolumeFailedDelete' | 'VolumeFailedRecycle'; readonly message: string }

/** Decides how to reclaim a released PV. External provisioners delete their own volumes. */
export function reclaim(volume: PersistentVolume): Reclaim {
  const { spec = {}, metadata } = volume
  if (hasAnnotation(volume, migratedTo)) return { do: 'keep' }
  switch (spec.persistentVolumeReclaimPolicy ?? 'Retain') {
    case 'Retain':
      return { do: 'keep' }
    case 'Recycle':
      if (spec.hostPath || spec.nfs) return { do: 'recycle' }
      return { do: 'fail', reason: 'VolumeFailedRecycle', message: 'No recycler plugin found for the volume!' }
    case 'Delete': {
      const maker = metadata.annotations?.[provisionedByAnnotation]
      if (spec.csi || (maker !== undefined && !maker.startsWith('kubernetes.io/'))) return { do: 'keep' }
      const why = undeletable(volume)
      return why === undefined ? { do: 'delete' } : { do: 'fail', reason: 'VolumeFailedDelete', message: why }
    }
  }
}

/**
 * Returns the reason that the controller cannot delete the PV, if any. It supports only hostPath volumes that were provisioned or are
 * under /tmp, and deletes only the API object, not the directory on the node.
 */
function undeletable(volume: PersistentVolume): string | undefined {
  const { spec, metadata } = volume
  const prefix = `error getting deleter volume plugin for volume "${metadata.name}": `
  if (!spec?.hostPath) return `${prefix}no deletable volume plugin matched`
  if (isProvisionedDirectory(volume) || /^\/tmp\/.+/.test(spec.hostPath.path)) return undefined
  return `host_path deleter only supports /tmp/.+ but received provided ${spec.hostPath.path}`
}
