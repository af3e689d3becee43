import type { GroupVersionKind, KubeObject } from './object.js'
import { apiVersionOf } from './object.js'
import type { OwnerReference } from './types/meta-v1.js'

/** The one owner that manages the object, if any (API convention: at most one reference has controller: true). */
export function controllerOf(object: KubeObject): OwnerReference | undefined {
  return object.metadata.ownerReferences?.find((reference) => reference.controller === true)
}

export function isControlledBy(object: KubeObject, owner: KubeObject): boolean {
  return controllerOf(object)?.uid === owner.metadata.uid
}

/** Returns the owner reference that a controller sets on the objects that it creates. */
export function controllerReference(owner: KubeObject, kind: GroupVersionKind): OwnerReference {
  return {
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    name: owner.metadata.name ?? '',
    uid: owner.metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  }
}

/**
 * Indexes objects by their controller's UID, or by "orphan/NAMESPACE", so that a controller can find owned and adoptable objects. Use with
 * `informer.addIndex(ownerIndex, ownerIndexValues)`.
 */
export const ownerIndex = 'controllerUid'
export function ownerIndexValues(object: KubeObject): readonly string[] {
  const owner = controllerOf(object)
  return [owner ? owner.uid : orphansOf(object.metadata.namespace ?? '')]
}
export const orphansOf = (namespace: string): string => `orphan/${namespace}`
