/** The size limit of an object. Defaults, admission and repeated patches can make an object far larger than a request body. */
import type { UnknownObject } from '../../api/object.js'
import { tooLarge } from '../../api/status.js'
import { encodeForStore } from '../cacher/cell.js'

/** Upstream stores at most 1.5 MiB of protobuf, which can be several times as much in JSON. */
const objectBytesMax = 8 * 2 ** 20
/** A stored object that is over the limit may grow by this much in one update, enough for a label and its managedFields entry. */
const growthBytesMax = 4 * 1024

/** Returns the object as the store keeps it. Throws a 413 error if it is too large. `old` is the object that it replaces. */
export function encodeWithinLimit(object: UnknownObject, old?: UnknownObject): Uint8Array {
  const value = encodeForStore(object)
  if (value.length <= objectBytesMax || (old && value.length <= encodeForStore(old).length + growthBytesMax)) return value
  throw tooLarge(`the object would be ${value.length} bytes with its defaults and managedFields, and the limit is ${objectBytesMax}`)
}
