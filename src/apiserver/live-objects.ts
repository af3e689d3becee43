import type { GroupVersionResource, KubeObject } from '../api/object.js'
import { ignoreNotFound } from '../api/status.js'
import type { ServerAccess } from './access.js'

/**
 * Returns a lookup that tolerates a lagging watch cache. A cache hit is returned synchronously, and a miss is confirmed with a consistent
 * read. The result is undefined if the object does not exist.
 */
export function liveObject<T extends KubeObject>(
  access: ServerAccess,
  resource: GroupVersionResource,
): (namespace: string, name: string) => T | undefined | Promise<T | undefined> {
  const lister = access.lister<T>(resource)
  const client = access.client.resource<T>(resource)
  return (namespace, name) => {
    const cached = lister.get(namespace ? `${namespace}/${name}` : name)
    if (cached) return cached
    return ignoreNotFound(client.get(namespace, name))
  }
}
