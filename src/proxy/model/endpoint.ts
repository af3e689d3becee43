/** Endpoints of a Service's port, gathered from its EndpointSlices. */
import type { IpFamily } from '../../api/ip.js'
import type { EndpointSlice, Endpoint as SliceEndpoint } from '../../api/types/discovery-v1.js'
import { addressOf } from './address.js'

export interface Endpoint {
  readonly ip: string
  readonly port: number
  /** The endpoint's identity in nftables syntax: "IP . PORT". */
  readonly address: string
  readonly isLocal: boolean
  /** Whether nodeName is set. Manually managed slices may omit it. */
  readonly hasNode: boolean
  readonly ready: boolean
  readonly serving: boolean
  readonly terminating: boolean
  readonly nodeHints: readonly string[]
  readonly zoneHints: readonly string[]
}

const none: readonly string[] = []

/** Keyed by `portKey`. Each list is sorted by address, so that the order of the slices does not matter. */
export type EndpointsByPort = ReadonlyMap<string, readonly Endpoint[]>

export function portKey(portName: string, protocol: string): string {
  return `${protocol.toLowerCase()} ${portName}`
}

export function endpointsByPort(slices: readonly EndpointSlice[], family: IpFamily, nodeName: string): EndpointsByPort {
  const ports = new Map<string, Map<string, Endpoint>>()
  for (const slice of slices) {
    if (slice.addressType !== family || slice.metadata.deletionTimestamp) continue
    for (const { name, protocol = 'TCP', port } of slice.ports ?? []) {
      // A missing port means all ports, which a proxy cannot use as a DNAT target.
      if (!port) continue
      const key = portKey(name ?? '', protocol)
      let found = ports.get(key)
      if (!found) ports.set(key, (found = new Map()))
      for (const each of slice.endpoints ?? []) {
        const endpoint = endpointOf(each, port, family, nodeName)
        // An endpoint can be in two slices while it moves between them. The ready copy wins.
        if (endpoint && !found.get(endpoint.address)?.ready) found.set(endpoint.address, endpoint)
      }
    }
  }
  return new Map([...ports].map(([key, found]) => [key, [...found.values()].sort((a, b) => (a.address < b.address ? -1 : 1))]))
}

function endpointOf(of: SliceEndpoint, port: number, family: IpFamily, here: string): Endpoint | undefined {
  // Only the first address of an endpoint is used (discovery/v1).
  const ip = addressOf(family, of.addresses[0])
  if (!ip) return undefined
  const { conditions, hints, nodeName } = of
  return {
    ip,
    port,
    address: `${ip} . ${port}`,
    isLocal: nodeName === here,
    hasNode: nodeName !== undefined,
    // Unset conditions count as ready and serving (discovery/v1).
    ready: conditions?.ready ?? true,
    serving: conditions?.serving ?? conditions?.ready ?? true,
    terminating: conditions?.terminating ?? false,
    nodeHints: hints?.forNodes?.map(({ name }) => name) ?? none,
    zoneHints: hints?.forZones?.map(({ name }) => name) ?? none,
  }
}
