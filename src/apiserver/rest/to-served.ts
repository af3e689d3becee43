import type { UnknownObject } from '../../api/object.js'
import { copyObject } from '../registry/copy-object.js'
import type { ServedResource } from '../registry/resource.js'

/** Converts a stored object to the served version. */
export function toServed(served: ServedResource, object: UnknownObject): UnknownObject {
  return served.conversion ? served.conversion.fromStored(copyObject(object)) : object
}
