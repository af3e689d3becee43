import type { ResourceSlice } from '../../../api/types/resource-v1.js'
import { timestamp } from '../../../base/clock.js'
import type { Strategy, StrategyContext } from '../strategy.js'

/** Defaults the times of taints, and drops list attributes, whose feature is off by default. */
export const resourceSliceStrategy: Strategy<ResourceSlice> = {
  resource: { group: 'resource.k8s.io', resource: 'resourceslices' },
  defaultTimes,
  prepareForCreate: prepare,
  prepareForUpdate: (slice, _old, context) => prepare(slice, context),
  selectableFields: {
    'spec.nodeName': ({ spec }) => spec?.nodeName ?? '',
    'spec.driver': ({ spec }) => spec?.driver ?? '',
    'spec.pool.name': ({ spec }) => spec?.pool?.name ?? '',
  },
}

function defaultTimes({ spec }: ResourceSlice, nowMs: number): void {
  for (const device of spec?.devices ?? []) for (const taint of device.taints ?? []) taint.timeAdded ??= timestamp(nowMs)
}

function prepare(slice: ResourceSlice, { clock }: StrategyContext): void {
  defaultTimes(slice, clock.now())
  for (const device of slice.spec?.devices ?? [])
    for (const attribute of Object.values(device.attributes ?? {}))
      for (const list of ['bools', 'ints', 'strings', 'versions'] as const) delete attribute[list]
}
