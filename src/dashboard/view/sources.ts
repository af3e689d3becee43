import type { ApiView } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import type { HostReadings } from '../observe/host-poller.js'

export interface Sources {
  readonly nowMs: number
  readonly api: ApiView
  /** Unlike the rest of a picture, its contents keep changing. */
  readonly cache: ApiCache
  /** Undefined unless the cluster is local. */
  readonly hosts: HostReadings | undefined
}
