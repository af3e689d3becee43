/**
 * Allocates devices on one node for all of a pod's ResourceClaims, with an exhaustive backtracking search. Its only side effect is
 * generating share IDs.
 */
import { amountOf } from '../../../api/resource-usage/amount.js'
import { toleratesDeviceTaint } from '../../../api/selectors/device.js'
import type { Node } from '../../../api/types/core-v1.js'
import type {
  AllocationResult,
  Device,
  DeviceClass,
  DeviceRequest,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '../../../api/types/resource-v1.js'
import { type Capacities, capacityFor, hasCapacities } from './capacity.js'
import { satisfiesConstraint } from './constraints.js'
import { canSkipOperations } from './node-operations.js'
import { type Pool, type PooledDevice, poolsFor } from './pools.js'
import { allocationOf, type ChosenDevice } from './result.js'
import { isSelected } from './selectors.js'

export interface DeviceSnapshot {
  readonly slices: readonly ResourceSlice[]
  /** The IDs of the devices that are allocated exclusively. */
  readonly allocated: ReadonlySet<string>
  /** The capacity that each existing share consumes, by device ID. */
  readonly shares: ReadonlyMap<string, readonly Capacities[]>
  newShareId(): string
  classOf(name: string): DeviceClass | undefined
}

/** A problem with the pools of one node. Other nodes can still be tried. */
export class UnusablePoolError extends Error {}

/** The API's limit on devices per ResourceClaim. */
const devicesMax = 32
/** Limits the search on one node, because a ResourceClaim can force it to try every combination. */
const stepsMax = 100_000

/** A count beyond the safe integers is decoded as a bigint, which arithmetic with numbers would reject. */
const exactCount = ({ count = 1 }: NamedRequest): number => Number(count)

interface NamedRequest extends ExactDeviceRequest {
  readonly name: string
}

/** Returns a request's alternatives in order of preference. An `exactly` request has one. */
export function alternativesOf({ name, exactly, firstAvailable = [] }: DeviceRequest): NamedRequest[] {
  return exactly ? [{ ...exactly, name }] : firstAvailable.map((each) => ({ ...each, name: `${name}/${each.name}` }))
}

/**
 * Returns the allocations, or undefined if the node cannot satisfy the claims. Throws if a ResourceClaim or DeviceClass is invalid, and an
 * UnusablePoolError if a pool is the obstacle.
 */
export function allocate(claims: readonly ResourceClaim[], node: Node, snapshot: DeviceSnapshot): AllocationResult[] | undefined {
  return new Allocation(claims, poolsFor(snapshot.slices, node), snapshot, node).run()
}

class Allocation {
  readonly #claims: readonly ResourceClaim[]
  readonly #pools: readonly Pool[]
  readonly #snapshot: DeviceSnapshot
  readonly #chosen: ChosenDevice[][]
  readonly #node: Node
  readonly #devices: readonly PooledDevice[]
  /** The matching devices for each request with allocationMode All. */
  readonly #all = new Map<string, readonly PooledDevice[]>()
  /** The cached CEL selector results, by request and device. */
  readonly #selected = new Map<string, boolean>()
  #steps = 0

  constructor(claims: readonly ResourceClaim[], pools: readonly Pool[], snapshot: DeviceSnapshot, node: Node) {
    this.#node = node
    this.#claims = claims
    this.#pools = pools
    this.#devices = pools.filter(({ trouble }) => !trouble).flatMap(({ devices }) => devices)
    this.#snapshot = snapshot
    this.#chosen = claims.map(() => [])
  }

  run(): AllocationResult[] | undefined {
    for (const claimIndex of this.#claims.keys()) this.#checkSize(claimIndex)
    if (!this.#request(0, 0)) {
      if (this.#pools.some(({ trouble }) => trouble === 'invalid')) throw new UnusablePoolError('invalid resource pools were encountered')
      return undefined
    }
    return this.#claims.map((claim, i) => allocationOf(claim, this.#chosen[i] as ChosenDevice[], this.#node.metadata.name ?? ''))
  }

  /** Resolves the requests with allocationMode All before the search, and checks the claim's device limit. */
  #checkSize(claimIndex: number): void {
    let least = 0
    for (const request of this.#claims[claimIndex]?.spec.devices?.requests ?? []) {
      const count = Math.min(...alternativesOf(request).map((wanted) => this.#countOf(claimIndex, wanted)))
      if (least + count > devicesMax) {
        const excess = `adding ${count} devices exceeds the claim limit of ${devicesMax}, with ${least} already accounted for`
        throw new Error(`${this.#nameOf(claimIndex)}, request ${request.name}: ${excess}`)
      }
      least += count
    }
  }

  #countOf(claimIndex: number, wanted: NamedRequest): number {
    if (wanted.allocationMode !== 'All') return exactCount(wanted)
    const owner = `${this.#nameOf(claimIndex)}, request ${wanted.name.split('/').pop()}`
    const unusable = this.#pools.find(({ trouble }) => trouble)
    if (unusable)
      throw new UnusablePoolError(`${owner}: asks for all devices, but resource pool ${unusable.key} is currently ${unusable.trouble}`)
    const all = this.#devices.filter((each) => this.#fits(claimIndex, each, wanted))
    this.#all.set(`${claimIndex}/${wanted.name}`, all)
    return all.length
  }

  #nameOf(claimIndex: number): string {
    const { namespace, name } = (this.#claims[claimIndex] as ResourceClaim).metadata
    return `claim ${namespace}/${name}`
  }

  #request(claimIndex: number, requestIndex: number): boolean {
    const claim = this.#claims[claimIndex]
    if (!claim) return true
    const request = claim.spec.devices?.requests?.[requestIndex]
    if (!request) return this.#request(claimIndex + 1, 0)
    // Try the alternatives in order of preference.
    return alternativesOf(request).some((wanted) => this.#serve(claimIndex, wanted, () => this.#request(claimIndex, requestIndex + 1)))
  }

  #serve(claimIndex: number, wanted: NamedRequest, next: () => boolean): boolean {
    const all = this.#all.get(`${claimIndex}/${wanted.name}`)
    const count = all?.length ?? exactCount(wanted)
    if (count === 0 || (this.#chosen[claimIndex] as ChosenDevice[]).length + count > devicesMax) return false
    return this.#take({ claimIndex, wanted, devices: all ?? this.#devices, all: all !== undefined, next }, count, 0)
  }

  #classOf({ name, deviceClassName }: NamedRequest): DeviceClass {
    const found = this.#snapshot.classOf(deviceClassName)
    if (!found) throw new Error(`request ${name}: device class ${deviceClassName} does not exist`)
    return found
  }

  /**
   * Returns whether the device matches the request's selectors and total capacity. It is evaluated lazily, because an expression can fail on a
   * device that is not needed.
   */
  #fits(claimIndex: number, candidate: PooledDevice, wanted: NamedRequest): boolean {
    const key = `${claimIndex}/${wanted.name}/${candidate.id}`
    let selected = this.#selected.get(key)
    if (selected === undefined) {
      const { metadata, spec } = this.#classOf(wanted)
      selected =
        isSelected(candidate, spec.selectors, `class ${metadata.name}`) && isSelected(candidate, wanted.selectors, this.#nameOf(claimIndex))
      this.#selected.set(key, selected)
    }
    if (!selected) return false
    const requests = wanted.capacity?.requests
    // Admin access consumes nothing, so its capacity requests only filter the devices.
    return wanted.adminAccess ? hasCapacities(candidate, requests) : capacityFor(candidate, requests) !== undefined
  }

  /** Allocates `count` more devices, starting at the index `from` to avoid trying permutations. */
  #take(serving: RequestSearch, count: number, from: number): boolean {
    const { claimIndex, wanted, devices, all, next } = serving
    if (count === 0) return next()
    const chosen = this.#chosen[claimIndex] as ChosenDevice[]
    // Continue even if too few devices remain, so that a failing expression is still reported.
    for (let i = from; i < devices.length; i++) {
      if (++this.#steps > stepsMax) throw new Error('too many combinations of devices to try')
      const device = devices[i] as PooledDevice
      const taken = this.#share(claimIndex, device, wanted)
      if (taken) {
        const { adminAccess, tolerations } = wanted
        const of = { ...device, ...taken, request: wanted.name, deviceClass: this.#classOf(wanted) }
        chosen.push({ ...of, ...(adminAccess ? { adminAccess } : {}), ...(tolerations ? { tolerations } : {}) })
        if (this.#take(serving, count - 1, i + 1)) return true
        chosen.pop()
      }
      // With allocationMode All, no device can be skipped.
      if (all) return false
    }
    return false
  }

  /** Returns undefined if the device cannot be allocated to the claim. For a shareable device, the result includes the claim's share. */
  #share(claimIndex: number, candidate: PooledDevice, wanted: NamedRequest): Pick<ChosenDevice, 'share'> | undefined {
    const { id, device, slice } = candidate
    const own = this.#chosen[claimIndex] as ChosenDevice[]
    if (!this.#isFree(claimIndex, candidate, wanted)) return undefined
    if (!this.#fits(claimIndex, candidate, wanted) || !isTolerated(device, wanted)) return undefined
    if (!canSkipOperations(this.#node, slice.spec.skipNodeOperations)) return undefined
    const shares = device.allowMultipleAllocations && !wanted.adminAccess ? this.#sharesOf(id) : undefined
    const consumed = shares && capacityFor(candidate, wanted.capacity?.requests, shares)
    if (shares && !consumed) return undefined
    // Admin access consumes no counters, and neither does a share after the first.
    if (!wanted.adminAccess && !shares?.length && !this.#hasCounters(candidate)) return undefined
    const { constraints = [] } = this.#claims[claimIndex]?.spec.devices ?? {}
    if (!constraints.every((constraint) => satisfiesConstraint(constraint, wanted.name, candidate, own))) {
      if (wanted.allocationMode !== 'All') return undefined
      const owner = `${this.#nameOf(claimIndex)}, request ${wanted.name.split('/').pop()}`
      throw new Error(`${owner}: cannot add device ${id} because a claim constraint would not be satisfied`)
    }
    return consumed ? { share: { id: this.#snapshot.newShareId(), consumed } } : {}
  }

  /** Returns whether no other allocation excludes the request from the device. */
  #isFree(claimIndex: number, { id, device }: PooledDevice, { adminAccess }: NamedRequest): boolean {
    const isShareable = device.allowMultipleAllocations === true
    if (!isShareable && this.#chosen[claimIndex]?.some((each) => each.id === id)) return false
    // Admin access neither needs the device for itself nor keeps others from it.
    if (adminAccess) return true
    const holdsAlone = (each: ChosenDevice) => each.id === id && !each.share && !each.adminAccess
    if (this.#snapshot.allocated.has(id) || this.#chosen.some((chosen) => chosen.some(holdsAlone))) return false
    // A device can still have shares from the time when its slice allowed them.
    return isShareable || !this.#snapshot.shares.has(id)
  }

  #sharesOf(id: string): Capacities[] {
    const chosen = this.#chosen.flat().flatMap((each) => (each.id === id && each.share ? [each.share.consumed] : []))
    return [...(this.#snapshot.shares.get(id) ?? []), ...chosen]
  }

  /** Returns whether the pool's shared counters have enough left for a partitioned device (KEP-4815). */
  #hasCounters({ device, pool }: PooledDevice): boolean {
    const sets = new Map(pool.slices.flatMap(({ spec }) => (spec.sharedCounters ?? []).map((set) => [set.name, set.counters] as const)))
    return (device.consumesCounters ?? []).every(({ counterSet, counters }) =>
      Object.entries(counters).every(([name, { value }]) => {
        const total = amountOf(sets.get(counterSet)?.[name]?.value).nanos
        return amountOf(value).nanos + this.#consumed(pool, counterSet, name) <= total
      }),
    )
  }

  /** Returns how much of a counter the devices in use consume, in billionths. A device with several shares counts once. */
  #consumed({ key, slices }: Pool, counterSet: string, name: string): bigint {
    const chosen = new Set(this.#chosen.flat().flatMap(({ id, adminAccess }) => (adminAccess ? [] : [id])))
    let sum = 0n
    for (const { spec } of slices) {
      for (const device of spec.devices ?? []) {
        const id = `${key}/${device.name}`
        if (!chosen.has(id) && !this.#snapshot.allocated.has(id) && !this.#snapshot.shares.has(id)) continue
        for (const each of device.consumesCounters ?? [])
          if (each.counterSet === counterSet) sum += amountOf(each.counters[name]?.value).nanos
      }
    }
    return sum
  }
}

function isTolerated({ taints = [] }: Device, { tolerations = [] }: NamedRequest): boolean {
  return taints.every((taint) => taint.effect === 'None' || tolerations.some((each) => toleratesDeviceTaint(each, taint)))
}

interface RequestSearch {
  readonly claimIndex: number
  readonly wanted: NamedRequest
  readonly devices: readonly PooledDevice[]
  readonly all: boolean
  readonly next: () => boolean
}
