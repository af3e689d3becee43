import type { UnknownObject } from '../../api/object.js'

/** An object at one revision. It is shared and must not be modified. */
export interface Snapshot {
  readonly object: UnknownObject
  /** The object as JSON, including its resourceVersion. */
  readonly bytes: Uint8Array
  /** True if the store had this revision at some moment of the request. A snapshot from the watch cache can be older. */
  readonly isLive: boolean
}
