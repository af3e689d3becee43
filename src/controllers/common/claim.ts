import type { GroupVersionKind, GroupVersionResource, KubeObject } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { controllerOf, controllerReference } from '../../api/owner.js'

export interface Claim<T extends KubeObject> {
  readonly owner: KubeObject
  readonly ownerKind: GroupVersionKind
  /** The resource of the candidates. */
  readonly resource: GroupVersionResource
  /** The owner's objects and the orphans. See ownerIndex. */
  readonly candidates: readonly T[]
  matches(object: T): boolean
  /** Finalizers to add on adoption and remove on release. */
  readonly finalizers?: readonly string[]
  /** Returns false if a live read shows that the owner is deleted or terminating. */
  mayAdopt(): Promise<boolean>
}

/**
 * Adopts matching orphans, releases objects that no longer match, and returns the owner's objects, like upstream's ControllerRefManager. A
 * terminating owner neither adopts nor releases.
 */
export async function claimObjects<T extends KubeObject>(client: Client, claim: Claim<T>): Promise<T[]> {
  const mine: T[] = []
  let adoptable: boolean | undefined
  for (const object of claim.candidates) {
    const controller = controllerOf(object)
    if (controller) {
      if (controller.uid !== claim.owner.metadata.uid) continue
      if (claim.matches(object)) mine.push(object)
      else if (!claim.owner.metadata.deletionTimestamp) await release(client, claim, object)
      continue
    }
    if (claim.owner.metadata.deletionTimestamp || object.metadata.deletionTimestamp || !claim.matches(object)) continue
    adoptable ??= await claim.mayAdopt()
    // Use the patched object, because callers must see the finalizers that adoption added.
    const adopted = adoptable ? await adopt(client, claim, object) : undefined
    if (adopted) mine.push(adopted)
  }
  return mine
}

/** Returns the patched object, or undefined if it no longer exists. */
async function adopt<T extends KubeObject>(client: Client, claim: Claim<T>, object: T): Promise<T | undefined> {
  const { namespace = '', name = '', uid } = object.metadata
  const finalizers = claim.finalizers ? { finalizers: claim.finalizers } : {}
  const body = { metadata: { uid, ownerReferences: [controllerReference(claim.owner, claim.ownerKind)], ...finalizers } }
  return ignoreNotFound(client.resource<T>(claim.resource).patch(namespace, name, { type: 'strategic', body }))
}

async function release<T extends KubeObject>(client: Client, claim: Claim<T>, object: T): Promise<void> {
  const { namespace = '', name = '', uid } = object.metadata
  const finalizers = claim.finalizers ? { '$deleteFromPrimitiveList/finalizers': claim.finalizers } : {}
  const body = { metadata: { uid, ownerReferences: [{ $patch: 'delete', uid: claim.owner.metadata.uid }], ...finalizers } }
  try {
    await client.resource(claim.resource).patch(namespace, name, { type: 'strategic', body })
  } catch (error) {
    // The object was deleted or has already lost the reference.
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Invalid')) throw error
  }
}

/** Returns a `mayAdopt` function that reads the owner from the API server and checks that it has the same UID and is not terminating. */
export function liveOwner(client: Client, resource: GroupVersionResource, owner: KubeObject): () => Promise<boolean> {
  return async () => {
    const { namespace = '', name = '', uid } = owner.metadata
    const fresh = await ignoreNotFound(client.resource(resource).get(namespace, name))
    return fresh !== undefined && fresh.metadata.uid === uid && !fresh.metadata.deletionTimestamp
  }
}
