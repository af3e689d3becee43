/**
 * Binds PVCs to PVs one to one, and reclaims PVs whose PVC was deleted. The PV is written first, so its resourceVersion resolves races. A
 * single worker ensures that two PVCs never pick the same PV.
 */
import { keyOf, splitKey } from '../../api/object.js'
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Controller, View } from '../controller.js'
import type { VolumeMetrics } from '../volume-metrics/volume-metrics.js'
import { classOf } from './binding.js'
import { type Caches, claimKey, indexes, makeCaches, volumeKey } from './caches.js'
import { ClaimSync } from './claim-sync.js'
import { scrubbedBy } from './recycler.js'
import { VolumeSync } from './volume-sync.js'

export interface BinderOptions {
  /** --pvclaimbinder-sync-period: the resync interval for unbound PVCs and PVs. */
  readonly syncPeriodMs?: number
  /** --enable-dynamic-provisioning */
  readonly provisions?: boolean
  /** --enable-hostpath-provisioner */
  readonly provisionsHostPaths?: boolean
  readonly metrics?: VolumeMetrics | undefined
}

/**
 * The queue key of the periodic resync. The other keys are "claim/NAMESPACE/NAME", "volume/NAME", and "class/NAME" for the pending PVCs of
 * a class.
 */
const resyncKey = 'resync'
const classKey = (name: string): string => `class/${name}`

export function persistentVolumeBinder(options: BinderOptions = {}): Controller {
  const { syncPeriodMs = 15_000, provisions = true, provisionsHostPaths = false } = options
  let caches: Caches | undefined
  return {
    name: 'persistentvolume-binder-controller',
    isRoutine: true,
    eventSource: 'persistentvolume-controller',
    workers: 1,
    watches: [
      {
        resource: resources.persistentVolumeClaims,
        toKeys(object, _view, change) {
          const { namespace, name } = object.metadata
          const { volumeName } = (object as PersistentVolumeClaim).spec ?? {}
          const volume = volumeName && change !== 'add' ? [volumeKey(volumeName)] : []
          return [claimKey(namespace, name), ...volume]
        },
      },
      // A PV that becomes available can match any pending PVC of its class.
      { resource: resources.persistentVolumes, toKeys: (object, view) => keysOfVolume(object as PersistentVolume, view) },
      {
        resource: resources.storageClasses,
        toKeys: (object) => [classKey(keyOf(object)), classKey('')],
        changed: () => false,
      },
      {
        resource: resources.pods,
        toKeys(object) {
          const volume = scrubbedBy(object as Pod)
          return volume === undefined ? [] : [volumeKey(volume)]
        },
        changed: (object, old) => (object as Pod).status?.phase !== (old as Pod).status?.phase,
      },
    ],
    start(view) {
      caches = makeCaches(view, { provisions, provisionsHostPaths })
      options.metrics?.observeBinder(view)
      view.enqueue(resyncKey, syncPeriodMs)
    },
    async reconcile(key, view) {
      if (!caches) throw new Error('assertion failed: reconcile before start')
      if (key === resyncKey) {
        resync(view)
        return { requeueAfterMs: syncPeriodMs }
      }
      const { namespace: kind, name } = splitKey(key)
      if (kind === 'class') wakeWaiting(name, view)
      else if (kind === 'claim') await new ClaimSync(caches).syncClaim(name)
      else await new VolumeSync(caches).syncVolume(name)
      return undefined
    },
  }
}

function wakeWaiting(storageClass: string, view: View): void {
  const claims = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  for (const { metadata } of claims.by(indexes.waitingByClass, storageClass)) view.enqueue(claimKey(metadata.namespace, metadata.name))
}

/** Returns the keys of the PV and its related PVCs. For an available PV, that includes the pending PVCs of its class. */
function keysOfVolume(volume: PersistentVolume, view: View): readonly string[] {
  const { name = '' } = volume.metadata
  const { claimRef } = volume.spec ?? {}
  const naming = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).by(indexes.claimsByVolume, name)
  return [
    volumeKey(name),
    ...(claimRef ? [claimKey(claimRef.namespace, claimRef.name)] : []),
    ...naming.map(({ metadata }) => claimKey(metadata.namespace, metadata.name)),
    ...(!claimRef && volume.status?.phase === 'Available' ? [classKey(classOf(volume))] : []),
  ]
}

/** Requeues unbound PVCs and PVs, to repeat their events and to recover from missed watch events. */
function resync(view: View): void {
  const volumes = view.lister<PersistentVolume>(resources.persistentVolumes).list()
  const claims = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).list()
  for (const claim of claims) if (claim.status?.phase !== 'Bound') view.enqueue(claimKey(claim.metadata.namespace, claim.metadata.name))
  for (const { metadata, status } of volumes)
    if (status?.phase !== 'Bound' && status?.phase !== 'Available') view.enqueue(volumeKey(metadata.name))
}
