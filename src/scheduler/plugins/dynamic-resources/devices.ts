/**
 * Tracks the cluster's devices and allocations. All profiles and plugins share one instance, so they see each other's pending allocations.
 */
import { newest } from '../../../api/newest.js'
import { resourcesOfClass } from '../../../api/pods/extended-resources.js'
import { withRuleTaints } from '../../../api/selectors/device.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { AllocationResult, DeviceClass, DeviceTaintRule, ResourceClaim, ResourceSlice } from '../../../api/types/resource-v1.js'
import type { Random } from '../../../base/random.js'
import type { Informer } from '../../../client/informer.js'
import type { DeviceSnapshot } from './allocator.js'
import type { Capacities } from './capacity.js'
import { type ClassOfResource, ownerOfExtendedClaim } from './extended-claim.js'
import { deviceId, poolsFor } from './pools.js'
import { isSelected } from './selectors.js'

export interface DeviceCount {
  readonly total: number
  readonly taken: number
}

interface DeviceInformers {
  readonly claims: Informer<ResourceClaim>
  readonly classes: Informer<DeviceClass>
  readonly slices: Informer<ResourceSlice>
  readonly taintRules: Informer<DeviceTaintRule>
}

const resourceIndex = 'extendedResource'
const ownerIndex = 'extendedClaimOwner'

export class Devices {
  readonly claims: Informer<ResourceClaim>
  readonly #classes: Informer<DeviceClass>
  readonly #slices: Informer<ResourceSlice>
  readonly #taintRules: Informer<DeviceTaintRule>
  readonly #random: Random
  /** The allocations that the watch has not confirmed yet, by claim UID. */
  readonly #pending = new Map<string, AllocationResult>()

  constructor({ claims, classes, slices, taintRules }: DeviceInformers, random: Random) {
    this.claims = claims
    this.#classes = classes
    this.#slices = slices
    this.#taintRules = taintRules
    this.#random = random
    classes.addIndex(resourceIndex, resourcesOfClass)
    claims.addIndex(ownerIndex, ownerOfExtendedClaim)
    claims.addHandler({
      onUpdate: ({ metadata, status }) => void (status?.allocation && this.#pending.delete(metadata.uid ?? '')),
      onDelete: ({ metadata }) => void this.#pending.delete(metadata.uid ?? ''),
    })
  }

  assume(claim: ResourceClaim, allocation: AllocationResult): void {
    this.#pending.set(claim.metadata.uid ?? '', allocation)
  }

  forget(claim: ResourceClaim): void {
    this.#pending.delete(claim.metadata.uid ?? '')
  }

  isPending(claim: ResourceClaim): boolean {
    return this.#pending.has(claim.metadata.uid ?? '')
  }

  hasClass(name: string): boolean {
    return this.#classes.lister.get(name) !== undefined
  }

  readonly classOf: ClassOfResource = (resource) => newest(this.#classes.lister.by(resourceIndex, resource))

  /** The claim that was made for the extended resources of a pod. */
  extendedClaimOf(podUid: string): ResourceClaim | undefined {
    return this.claims.lister.by(ownerIndex, podUid)[0]
  }

  /** Returns a snapshot of the devices and their allocations. */
  snapshot(): DeviceSnapshot {
    const allocations = [...this.claims.lister.list().map(({ status }) => status?.allocation), ...this.#pending.values()]
    const results = allocations.flatMap((allocation) => allocation?.devices?.results ?? []).filter(({ adminAccess }) => !adminAccess)
    const allocated = new Set<string>()
    const shares = new Map<string, Capacities[]>()
    for (const { driver, pool, device, shareID, consumedCapacity = {} } of results) {
      const id = deviceId(driver, pool, device)
      if (!shareID) allocated.add(id)
      else shares.set(id, [...(shares.get(id) ?? []), consumedCapacity])
    }
    return {
      slices: withRuleTaints(this.#slices.lister.list(), this.#taintRules.lister.list()),
      allocated,
      shares,
      newShareId: () => this.#random.uuid(),
      classOf: (name) => this.#classes.lister.get(name),
    }
  }

  /** Returns a function that counts a node's devices for an extended resource, or undefined if no DeviceClass provides it. */
  counter(resource: string): ((node: Node) => DeviceCount) | undefined {
    const deviceClass = this.classOf(resource)
    if (!deviceClass) return undefined
    const { slices, allocated, shares } = this.snapshot()
    const { metadata, spec } = deviceClass
    return (node) => {
      const devices = poolsFor(slices, node).flatMap((pool) => pool.devices)
      const fitting = devices.filter((device) => isSelected(device, spec.selectors, `class ${metadata.name}`))
      return { total: fitting.length, taken: fitting.filter(({ id }) => allocated.has(id) || shares.has(id)).length }
    }
  }
}
