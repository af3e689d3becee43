import { cloneJson } from '../../api/clone-json.js'
import type { UnknownObject } from '../../api/object.js'
import type { ServedResource } from '../registry/resource.js'

/** Converts a stored object to the served version. */
export function toServed(served: ServedResource, object: UnknownObject): UnknownObject {
  return served.conversion ? served.conversion.fromStored(cloneJson(object)) : object
}
