/**
 * Computes hints for topology aware routing (KEP-2433). Each zone gets endpoints in proportion to its allocatable CPU, so that traffic
 * stays in the zone. If an endpoint would get over 20% more than the average load, no hints are set.
 */
import { isReady } from '../../api/conditions.js'
import { quantityMilliValue } from '../../api/quantity.js'
import type { Node } from '../../api/types/core-v1.js'
import type { Endpoint, EndpointSlice } from '../../api/types/discovery-v1.js'
import { controlPlaneLabel, zoneLabel } from '../../api/well-known.js'
import { withHints } from './hints.js'
import type { SliceChanges } from './slices.js'

const overloadMax = 0.2

export type Shares = ReadonlyMap<string, number>

/**
 * Returns each zone's share of the CPU of ready worker nodes. Returns undefined if a node lacks a zone or CPU, or if there are fewer than
 * two zones.
 */
export function zoneShares(nodes: readonly Node[]): Shares | undefined {
  const cpu = new Map<string, number>()
  let total = 0
  for (const { metadata, status } of nodes) {
    if (Object.hasOwn(metadata.labels ?? {}, controlPlaneLabel)) continue
    if (!isReady({ status })) continue
    const zone = metadata.labels?.[zoneLabel]
    const milli = quantityMilliValue(status?.allocatable?.cpu)
    if (!zone || milli === 0) return undefined
    cpu.set(zone, (cpu.get(zone) ?? 0) + milli)
    total += milli
  }
  return cpu.size < 2 ? undefined : new Map([...cpu].map(([zone, milli]) => [zone, milli / total]))
}

interface Allocation {
  readonly minimum: number
  readonly maximum: number
  readonly desired: number
}

/** Returns the number of endpoints for each zone, or undefined if a zone would have too few. */
export function allocate(shares: Shares, endpoints: number): ReadonlyMap<string, Allocation> | undefined {
  const minima = new Map([...shares].map(([zone, share]) => [zone, Math.ceil((share * endpoints) / (1 + overloadMax))]))
  const sum = [...minima.values()].reduce((total, minimum) => total + minimum, 0)
  if (sum > endpoints || shares.size > endpoints) return undefined
  return new Map(
    [...minima].map(([zone, minimum]) => {
      const desired = Math.max((shares.get(zone) ?? 0) * endpoints, minimum)
      return [zone, { minimum, maximum: minimum + endpoints - sum, desired }]
    }),
  )
}

export interface Routed {
  readonly changes: SliceChanges
  /** Why there are no hints. */
  readonly off?: string
}

export function withTopologyHints(changes: SliceChanges, unchanged: readonly EndpointSlice[], shares: Shares | undefined): Routed {
  const off = (why: string): Routed => ({ changes: withHints(changes, unchanged, undefined), off: why })
  if (!shares)
    return off('Topology aware hints require at least two zones, and a zone label and allocatable CPU on every ready worker node')
  const all = [...changes.create, ...changes.update, ...unchanged].flatMap(({ endpoints }) => endpoints ?? []).filter(isEndpointReady)
  if (all.some(({ zone }) => !zone)) return off('Topology aware hints require every ready endpoint to have a zone')
  const allocations = allocate(shares, all.length)
  if (!allocations) return off(`Too few endpoints for topology aware hints: ${all.length} for ${shares.size} zones`)
  const zones = new Zones(allocations)
  const stale = unchanged.filter((slice) => !zones.keep(slice))
  const create = changes.create.map((slice) => zones.assign(slice))
  const update = [...changes.update, ...stale].map((slice) => zones.assign(slice))
  zones.balance()
  return { changes: { create, update, remove: changes.remove } }
}

const isEndpointReady = ({ conditions }: Endpoint): boolean => conditions?.ready === true

class Zones {
  readonly #allocations: ReadonlyMap<string, Allocation>
  readonly #counts = new Map<string, number>()
  /** Endpoints whose hint may still be changed, by the zone they are for. */
  readonly #movable = new Map<string, Endpoint[]>()

  constructor(allocations: ReadonlyMap<string, Allocation>) {
    this.#allocations = allocations
  }

  /** Counts a slice's existing hints if they are valid. Returns false if the slice must be updated. */
  keep(slice: EndpointSlice): boolean {
    const counts = new Map<string, number>()
    for (const endpoint of slice.endpoints ?? []) {
      const hinted = endpoint.hints?.forZones ?? []
      if (!isEndpointReady(endpoint)) {
        if (endpoint.hints) return false
        continue
      }
      const [first] = hinted
      if (!first || hinted.length > 1 || endpoint.hints?.forNodes) return false
      const count = (counts.get(first.name) ?? 0) + 1
      counts.set(first.name, count)
      if (count + this.#count(first.name) > (this.#allocations.get(first.name)?.maximum ?? 0)) return false
    }
    for (const [zone, count] of counts) this.#counts.set(zone, this.#count(zone) + count)
    return true
  }

  /** Returns a copy of the slice in which each ready endpoint is hinted for its own zone. */
  assign(slice: EndpointSlice): EndpointSlice {
    const endpoints = (slice.endpoints ?? []).map(({ hints: _, ...endpoint }): Endpoint => {
      if (!isEndpointReady(endpoint) || !endpoint.zone) return endpoint
      const assigned = { ...endpoint, hints: { forZones: [{ name: endpoint.zone }] } }
      this.#put(endpoint.zone, assigned)
      return assigned
    })
    return { ...slice, endpoints }
  }

  /** Reassigns endpoints from zones with a surplus to zones with a deficit. */
  balance(): void {
    for (;;) {
      const to = this.#largestDeficit()
      const from = to && this.#largestSurplus(to.deficit < 1 && this.#count(to.zone) >= to.minimum)
      const endpoint = from && this.#movable.get(from)?.pop()
      if (!to || !from || !endpoint) return
      this.#counts.set(from, this.#count(from) - 1)
      endpoint.hints = { forZones: [{ name: to.zone }] }
      this.#put(to.zone, endpoint)
    }
  }

  #count(zone: string): number {
    return this.#counts.get(zone) ?? 0
  }

  #put(zone: string, endpoint: Endpoint): void {
    this.#counts.set(zone, this.#count(zone) + 1)
    const list = this.#movable.get(zone)
    if (list) list.push(endpoint)
    else this.#movable.set(zone, [endpoint])
  }

  #largestDeficit(): { zone: string; deficit: number; minimum: number } | undefined {
    let neediest: { zone: string; deficit: number; minimum: number } | undefined
    for (const [zone, { desired, minimum }] of this.#allocations) {
      const deficit = desired - this.#count(zone)
      if (deficit > 0 && (!neediest || deficit > neediest.deficit)) neediest = { zone, deficit, minimum }
    }
    return neediest
  }

  /** Returns the zone with the largest surplus. With `onlyWhole`, the surplus must be at least one endpoint. */
  #largestSurplus(onlyWhole: boolean): string | undefined {
    let richest: string | undefined
    let most = 0
    for (const [zone, endpoints] of this.#movable) {
      const { desired = 0, minimum = 0 } = this.#allocations.get(zone) ?? {}
      const surplus = this.#count(zone) - desired
      if (endpoints.length === 0 || surplus <= most || this.#count(zone) <= minimum || (onlyWhole && surplus < 1)) continue
      richest = zone
      most = surplus
    }
    return richest
  }
}
