/** Groups ResourceSlices into the device pools that are available to a node. */
import { amountOf } from '../../../api/resource-usage/amount.js'
import { nodeSelectorMatcher } from '../../../api/selectors/node.js'
import type { Node, NodeSelector } from '../../../api/types/core-v1.js'
import type { Device, ResourceSlice } from '../../../api/types/resource-v1.js'

export interface PooledDevice {
  /** "DRIVER/POOL/DEVICE". */
  readonly id: string
  readonly device: Device
  readonly slice: ResourceSlice
  readonly pool: Pool
}

export interface Pool {
  readonly key: string
  /** Set if the pool's slices are incomplete or inconsistent. No devices are allocated from such a pool. */
  readonly trouble: 'being updated' | 'invalid' | undefined
  readonly slices: readonly ResourceSlice[]
  /** The devices that the node can access. */
  readonly devices: readonly PooledDevice[]
}

export const deviceId = (driver: string, pool: string, device: string): string => `${driver}/${pool}/${device}`

interface Place {
  readonly nodeName?: string
  readonly allNodes?: boolean
  readonly nodeSelector?: NodeSelector
}

function reaches({ nodeName, allNodes, nodeSelector }: Place, node: Node): boolean {
  if (nodeName) return nodeName === node.metadata.name
  return allNodes === true || (nodeSelector !== undefined && nodeSelectorMatcher(nodeSelector)(node))
}

/**
 * Returns the pools that have a slice or device for the node. A pool with shared counters is included for every node, because it may still
 * gain devices there.
 */
export function poolsFor(slices: readonly ResourceSlice[], node: Node): Pool[] {
  const pools = newestSlices(slices).flatMap(([key, own]): Pool[] => {
    const devices: PooledDevice[] = []
    let isNear = own.some(({ spec }) => spec.sharedCounters?.length)
    const isWhole = own.length === own[0]?.spec.pool.resourceSliceCount
    const trouble = !isWhole ? 'being updated' : isValidPool(own) ? undefined : 'invalid'
    const pool: Pool = { key, trouble, slices: own, devices }
    for (const slice of own) {
      const { driver, pool: of, perDeviceNodeSelection } = slice.spec
      if (!perDeviceNodeSelection && !reaches(slice.spec, node)) continue
      isNear ||= !perDeviceNodeSelection
      for (const device of slice.spec.devices ?? []) {
        if (perDeviceNodeSelection && !reaches(device, node)) continue
        devices.push({ id: deviceId(driver, of.name, device.name), device, slice, pool })
      }
    }
    return isNear || devices.length > 0 ? [pool] : []
  })
  // Devices that must be prepared first (KEP-5007) are the last choice.
  const isSlow = ({ devices }: Pool) => devices.some(({ device }) => device.bindingConditions?.length)
  return [...pools.filter((pool) => !isSlow(pool)), ...pools.filter(isSlow)]
}

/** Returns whether device and counter set names are unique, all referenced counters exist, and no amount is negative. */
function isValidPool(slices: readonly ResourceSlice[]): boolean {
  const devices = slices.flatMap(({ spec }) => spec.devices ?? [])
  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? [])
  const areUnique = (all: readonly { readonly name: string }[]) => new Set(all.map(({ name }) => name)).size === all.length
  const known = new Map(sets.map(({ name, counters }) => [name, counters]))
  const exist = ({ consumesCounters = [] }: Device) =>
    consumesCounters.every(({ counterSet, counters }) => Object.keys(counters).every((name) => known.get(counterSet)?.[name]))
  const counted = [...sets, ...devices.flatMap(({ consumesCounters = [] }) => consumesCounters)]
  const hasNegative = counted.some(({ counters }) => Object.values(counters).some(({ value }) => amountOf(value).nanos < 0n))
  return areUnique(devices) && areUnique(sets) && devices.every(exist) && !hasNegative
}

/** Groups the slices of each pool's newest generation, sorted by name. */
function newestSlices(slices: readonly ResourceSlice[]): [string, ResourceSlice[]][] {
  const pools = new Map<string, ResourceSlice[]>()
  for (const slice of slices) {
    const { driver, pool } = slice.spec
    const key = `${driver}/${pool.name}`
    const known = pools.get(key)
    const newest = known?.[0]?.spec.pool.generation ?? -1
    if (pool.generation > newest) pools.set(key, [slice])
    else if (pool.generation === newest) known?.push(slice)
  }
  for (const own of pools.values()) own.sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1))
  return [...pools].sort(([a], [b]) => (a < b ? -1 : 1))
}
