/** Computes when device taints evict a pod (KEP-5055). */
import { toleratesDeviceTaint } from '../../api/selectors/device.js'
import type { Device, DeviceRequestAllocationResult, DeviceTaint, ResourceClaim, ResourceSlice } from '../../api/types/resource-v1.js'

export interface PoolName {
  readonly driver: string
  readonly pool: string
}

/** Finds a device in the ResourceSlices of one pool, ignoring all but the newest generation. */
export function deviceIn(slices: readonly ResourceSlice[], name: string): Device | undefined {
  const newest = Math.max(...slices.map(({ spec }) => spec.pool.generation))
  const current = slices.filter(({ spec }) => spec.pool.generation === newest)
  return current.flatMap(({ spec }) => spec.devices ?? []).find((device) => device.name === name)
}

export const evictingTaints = ({ taints = [] }: Device): readonly DeviceTaint[] => taints.filter(({ effect }) => effect === 'NoExecute')

/** Returns the earliest eviction time among the ResourceClaim's devices, or undefined if there is none. */
export function evictionDueMs(claim: ResourceClaim, slicesOf: (pool: PoolName) => readonly ResourceSlice[]): number | undefined {
  const due = (claim.status?.allocation?.devices?.results ?? []).flatMap((result) => {
    const device = deviceIn(slicesOf(result), result.device)
    return device ? evictingTaints(device).flatMap((taint) => taintDueMs(taint, result) ?? []) : []
  })
  return due.length === 0 ? undefined : Math.min(...due)
}

/** Returns the taint's timeAdded plus the shortest toleration. */
function taintDueMs(taint: DeviceTaint, { tolerations = [] }: DeviceRequestAllocationResult): number | undefined {
  const used = tolerations.filter((each) => toleratesDeviceTaint(each, taint))
  if (used.some(({ tolerationSeconds }) => tolerationSeconds === undefined)) return undefined
  const seconds = used.map(({ tolerationSeconds = 0 }) => Math.max(0, tolerationSeconds))
  return Date.parse(taint.timeAdded ?? '') + (seconds.length === 0 ? 0 : Math.min(...seconds) * 1000)
}
