import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import type { Client } from '../../client/client.js'

/**
 * Writes part of an object's status with server-side apply, as some upstream controllers do. Other managers' fields are preserved. Fields
 * that this manager applied earlier and now omits are removed.
 */
export async function applyStatus(
  client: Client,
  resource: GroupVersionResource,
  object: KubeObject & { readonly status: object },
  fieldManager: string,
): Promise<void> {
  const { namespace = '', name = '' } = object.metadata
  const patch = { type: 'apply', body: object, force: true } as const
  await client.resource(resource).patch(namespace, name, patch, { fieldManager, subresource: 'status' })
}
