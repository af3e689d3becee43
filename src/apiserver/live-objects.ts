import type { GroupVersionResource, KubeObject } from '../api/object.js'
import { badRequest, ignoreNotFound } from '../api/status.js'
import { pathSegmentErrors } from '../api/validation/name-errors.js'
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
    // The name can come from a request that is not validated yet. With a slash, it would address another path.
    if (pathSegmentErrors(name).length > 0) return undefined
    const cached = lister.get(namespace ? `${namespace}/${name}` : name)
    if (cached) return cached
    return ignoreNotFound(client.get(namespace, name))
  }
}

/** Throws BadRequest if a request refers to an object by a name that no object can have. */
export function assertObjectName(name: string | undefined): void {
  if (!name) throw badRequest('Name parameter required.')
  const [error] = pathSegmentErrors(name)
  if (error) throw badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${error}`)
}
