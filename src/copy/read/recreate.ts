/** Prepares exported objects to be created again, which gives them new UIDs. */
import type { UnknownObject } from '../../api/object.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { PersistentVolume, Service } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { bindCompletedAnnotation } from '../../api/well-known.js'
import type { WarningReason } from '../../base/warning.js'
import type { Gaps } from './gaps.js'
import { builtinOf, identityOf } from './kinds.js'

const idleOwner: WarningReason = { changesNoResult: 'the operators of these owners do not run in a copy' }

/** Returns the object with a spec that holds under new UIDs. A PV and its PVC then refer to each other by name, and are bound again. */
export function forNewUids(object: UnknownObject): UnknownObject {
  const kind = builtinOf(object)?.kind
  const { metadata } = object
  if (kind === 'PersistentVolumeClaim' && metadata.annotations) {
    const { [bindCompletedAnnotation]: _, ...annotations } = metadata.annotations
    return { ...object, metadata: { ...metadata, annotations } }
  }
  if (kind === 'PersistentVolume') {
    const { spec } = object as PersistentVolume
    const { uid, resourceVersion: _, ...claimRef } = spec?.claimRef ?? {}
    if (uid) return { ...object, spec: { ...spec, claimRef } }
  }
  if (kind === 'Job') {
    // The generated selector has the old UID, as the labels of the Job's pods do.
    const { spec } = object as Job
    if (spec?.selector) return { ...object, spec: { ...spec, manualSelector: true } }
  }
  return object
}

/**
 * Returns the manifests without the remains of an export whose UIDs were stripped. An object whose controller is among the manifests is
 * left to that controller. A manifest of one of the `stored` objects stays as it is.
 */
export function asNewObjects(manifests: readonly UnknownObject[], stored: readonly UnknownObject[], gaps: Gaps): UnknownObject[] {
  if (manifests.length === 0) return []
  const existing = new Set(stored.map(identityOf))
  const uids = new Set(stored.map(({ metadata }) => metadata.uid))
  const declared = new Set(manifests.map(identityOf))
  return manifests.flatMap((manifest) => {
    if (existing.has(identityOf(manifest))) return manifest
    const { ownerReferences, ...metadata } = manifest.metadata
    const stale = (ownerReferences ?? []).filter((owner) => owner && !uids.has(owner.uid))
    const isDeclared = (owner: OwnerReference): boolean =>
      declared.has(identityOf({ ...owner, metadata: { ...metadata, name: owner.name } }))
    // A new PVC would not get the same volume.
    if (manifest.kind !== 'PersistentVolumeClaim' && stale.some((owner) => owner.controller && isDeclared(owner))) return []
    for (const { kind, name } of stale.filter((owner) => !builtinOf(owner)))
      gaps.add(
        kind,
        'Objects without a UID lose their references to these owners',
        `${kind} ${name}`,
        'Export them with their UIDs.',
        idleOwner,
      )
    return withoutClusterIp(forNewUids(stale.length > 0 ? { ...manifest, metadata } : manifest))
  })
}

/** The address can lie outside the Service range of the copy. */
function withoutClusterIp(object: UnknownObject): UnknownObject {
  if (object.kind !== 'Service') return object
  const { clusterIP, clusterIPs: _, ...spec } = (object as Service).spec ?? {}
  return clusterIP && clusterIP !== 'None' ? { ...object, spec } : object
}
