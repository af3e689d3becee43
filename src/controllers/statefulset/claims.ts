/**
 * Computes PVC owner references from persistentVolumeClaimRetentionPolicy (KEP-1847). With whenScaled Delete, a scaled-down pod owns its
 * PVCs. Otherwise, with whenDeleted Delete, the StatefulSet owns them. Retained PVCs have no owner.
 */
import type { GroupVersionKind, KubeObject } from '../../api/object.js'
import { apiVersionOf } from '../../api/object.js'
import type { StatefulSet } from '../../api/types/apps-v1.js'
import type { PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { controllerReference } from '../../api/owner.js'
import { isInRange, ordinalOf, statefulSetKind } from './identity.js'

const podKind: GroupVersionKind = { group: '', version: 'v1', kind: 'Pod' }

/** Returns the PVC's new owner references, or undefined if they need no change. A PVC with another controller gets no new owner. */
export function claimOwners(set: StatefulSet, pod: Pod, claim: PersistentVolumeClaim): OwnerReference[] | undefined {
  const refs = claim.metadata.ownerReferences ?? []
  const ours = refs.filter((ref) => isTo(ref, set, statefulSetKind) || isTo(ref, pod, podKind))
  const others = refs.filter((ref) => !ours.includes(ref))
  const wanted = others.some((ref) => ref.controller) ? [] : wantedOwner(set, pod)
  const same =
    ours.length === wanted.length &&
    wanted.every((want) => ours.some((ref) => ref.uid === want.uid && ref.controller && ref.kind === want.kind))
  return same ? undefined : [...others, ...wanted]
}

function wantedOwner(set: StatefulSet, pod: Pod): OwnerReference[] {
  const { whenDeleted, whenScaled } = set.spec?.persistentVolumeClaimRetentionPolicy ?? {}
  const ordinal = ordinalOf(set, pod)
  const isCondemned = ordinal !== undefined && !isInRange(set, ordinal)
  if (whenScaled === 'Delete' && isCondemned) return [controllerReference(pod, podKind)]
  return whenDeleted === 'Delete' ? [controllerReference(set, statefulSetKind)] : []
}

/** Returns whether an earlier pod with the same name owns the PVC. That PVC must be deleted before the new pod is created. */
export function isStaleClaim(set: StatefulSet, podName: string, podUid: string | undefined, claim: PersistentVolumeClaim): boolean {
  if (set.spec?.persistentVolumeClaimRetentionPolicy?.whenScaled !== 'Delete') return false
  return (claim.metadata.ownerReferences ?? []).some((ref) => ref.kind === 'Pod' && ref.name === podName && ref.uid !== podUid)
}

function isTo(ref: OwnerReference, object: KubeObject, kind: GroupVersionKind): boolean {
  return ref.kind === kind.kind && ref.apiVersion === apiVersionOf(kind) && ref.name === object.metadata.name
}
