/** The indexed PV and PVC caches of the binder, overlaid with its own writes. */
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { bindCompletedAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import { indexPodsByClaim } from '../common/claims-of-pods.js'
import type { View } from '../controller.js'
import { classOf, hasAnnotation } from './binding.js'
import { MutationCache } from '../common/latest.js'

/** Options for PVCs that match no existing PV. */
export interface Provisioning {
  /** --enable-dynamic-provisioning */
  readonly provisions: boolean
  /** --enable-hostpath-provisioner, which enables the only remaining in-tree provisioner. */
  readonly provisionsHostPaths: boolean
}

export interface Caches extends Provisioning {
  readonly view: View
  readonly claims: MutationCache<PersistentVolumeClaim>
  readonly volumes: MutationCache<PersistentVolume>
}

export const claimKey = (namespace: string | undefined, name: string | undefined): string => `claim/${namespace}/${name}`
export const volumeKey = (name: string | undefined): string => `volume/${name}`

export const indexes = {
  /** Claims whose binding is not complete, by class. */
  waitingByClass: 'waitingByClass',
  /** Claims by the name of their volume. */
  claimsByVolume: 'claimsByVolume',
  /** Volumes that point at no claim, by class. */
  freeByClass: 'freeByClass',
  /** Volumes by the claim they point at. */
  byClaim: 'byClaim',
} as const

export function makeCaches(view: View, provisioning: Provisioning): Caches {
  indexPodsByClaim(view)
  const claims = view.informer<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  claims.addIndex(indexes.waitingByClass, (claim) => (hasAnnotation(claim, bindCompletedAnnotation) ? [] : [classOf(claim)]))
  claims.addIndex(indexes.claimsByVolume, ({ spec }) => (spec?.volumeName ? [spec.volumeName] : []))
  const volumes = view.informer<PersistentVolume>(resources.persistentVolumes)
  volumes.addIndex(indexes.freeByClass, (volume) => (volume.spec?.claimRef ? [] : [classOf(volume)]))
  volumes.addIndex(indexes.byClaim, ({ spec }) => (spec?.claimRef ? [`${spec.claimRef.namespace}/${spec.claimRef.name}`] : []))
  return { view, ...provisioning, claims: new MutationCache(claims), volumes: new MutationCache(volumes) }
}
