import type { KubeObject } from '../../api/object.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { foregroundFinalizer, hasFinalizer } from './node.js'

/** An object's owner references, grouped by the state of the owner. */
export interface Classified {
  /** Owners that exist and are not waiting for their dependents to be deleted. */
  readonly solid: readonly OwnerReference[]
  /** Owners that do not exist. */
  readonly dangling: readonly OwnerReference[]
  /** Owners in foreground deletion, which wait for this object to be deleted. */
  readonly waiting: readonly OwnerReference[]
}

/** Groups owner references by state. `ownerOf` returns undefined for an absent owner. */
export async function classify(
  references: readonly OwnerReference[],
  ownerOf: (reference: OwnerReference) => KubeObject | undefined | Promise<KubeObject | undefined>,
): Promise<Classified> {
  const solid: OwnerReference[] = []
  const dangling: OwnerReference[] = []
  const waiting: OwnerReference[] = []
  for (const reference of references) {
    const owner = await ownerOf(reference)
    if (!owner) dangling.push(reference)
    else if (owner.metadata.deletionTimestamp && hasFinalizer(owner, foregroundFinalizer)) waiting.push(reference)
    else solid.push(reference)
  }
  return { solid, dangling, waiting }
}

export type CollectionDecision =
  | { readonly do: 'nothing' }
  /** Keeps only these references. */
  | { readonly do: 'disown'; readonly keep: readonly OwnerReference[] }
  | { readonly do: 'delete'; readonly policy: 'Orphan' | 'Foreground' | 'Background'; readonly unblock: boolean }

/**
 * Decides whether to delete an object. With a solid owner, it stays and loses its other references. If an owner is waiting and the object
 * has dependents, it is deleted in the foreground too. `unblock` then clears blockOwnerDeletion to break a possible cycle.
 */
export function decideCollection(
  object: KubeObject,
  { solid, dangling, waiting }: Classified,
  dependents: { readonly count: number; readonly isDeletingDependents: boolean },
): CollectionDecision {
  if (solid.length > 0) return dangling.length + waiting.length === 0 ? { do: 'nothing' } : { do: 'disown', keep: solid }
  if (waiting.length > 0 && dependents.count > 0) return { do: 'delete', policy: 'Foreground', unblock: dependents.isDeletingDependents }
  const policy = hasFinalizer(object, 'orphan') ? 'Orphan' : hasFinalizer(object, foregroundFinalizer) ? 'Foreground' : 'Background'
  return { do: 'delete', policy, unblock: false }
}
