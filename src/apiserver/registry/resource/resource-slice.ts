import type { ResourceSlice } from '../../../api/types/resource-v1.js'
import { timestamp } from '../../../base/clock.js'
import type { Strategy } from '../strategy.js'

/** Defaults the times of taints. */
export const resourceSliceStrategy: Strategy<ResourceSlice> = {
  resource: { group: 'resource.k8s.io', resource: 'resourceslices' },
  defaultTimes,
  prepareForCreate: (slice, { clock }) => defaultTimes(slice, clock.now()),
  prepareForUpdate: (slice, _old, { clock }) => defaultTimes(slice, clock.now()),
  selectableFields: {
    'spec.nodeName': ({ spec }) => spec?.nodeName ?? '',
    'spec.driver': ({ spec }) => spec?.driver ?? '',
    'spec.pool.name': ({ spec }) => spec?.pool?.name ?? '',
  },
}

function defaultTimes({ spec }: ResourceSlice, nowMs: number): void {
  for (const device of spec?.devices ?? []) for (const taint of device.taints ?? []) taint.timeAdded ??= timestamp(nowMs)
}
