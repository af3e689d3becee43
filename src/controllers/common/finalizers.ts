import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'

/**
 * Returns the object's new finalizers, or undefined if they need no change. The protection finalizer is added to a live object and removed
 * from a terminating one that is no longer in use.
 */
export function finalizerStep(object: KubeObject, finalizer: string, isUsed: () => boolean): string[] | undefined {
  const { finalizers = [], deletionTimestamp } = object.metadata
  const has = finalizers.includes(finalizer)
  if (!deletionTimestamp) return has ? undefined : [...finalizers, finalizer]
  return has && !isUsed() ? finalizers.filter((each) => each !== finalizer) : undefined
}

/** Fails with a Conflict error if the object has changed since it was read. */
export async function writeFinalizers(client: Client, of: GroupVersionResource, object: KubeObject, finalizers: string[]): Promise<void> {
  // The RBAC roles of the protection controllers allow update but not patch.
  await ignoreNotFound(client.resource(of).update({ ...object, metadata: { ...object.metadata, finalizers } }))
}
