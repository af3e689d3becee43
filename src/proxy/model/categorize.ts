/**
 * Selects the endpoints of a Service port that receive traffic. It uses the ready endpoints, filtered by topology hints (KEP-2433,
 * KEP-4444). If none is ready, it falls back to those that are serving and terminating (KEP-1669).
 */
import type { Endpoint } from './endpoint.js'
import type { ServicePort } from './service-port.js'

export interface NodeTopology {
  readonly name: string
  /** The node's topology.kubernetes.io/zone; '' when it has none. */
  readonly zone: string
}

export interface EndpointSets {
  /** The endpoints for the Cluster traffic policy. Pods also use them to reach the external addresses of a Local Service. */
  readonly cluster: readonly Endpoint[]
  /** The endpoints for the Local traffic policy. */
  readonly local: readonly Endpoint[]
  /** Whether any node has a usable endpoint. */
  readonly hasAny: boolean
}

const isServingTerminating = ({ serving, terminating }: Endpoint) => serving && terminating

export function categorizeEndpoints(endpoints: readonly Endpoint[], port: ServicePort, node: NodeTopology): EndpointSets {
  const ready = endpoints.filter((endpoint) => endpoint.ready)
  const usable = ready.length > 0 ? ready : endpoints.filter(isServingTerminating)
  const usesCluster = !port.internalLocal || port.external
  const usesLocal = port.internalLocal || port.externalLocal
  const readyHere = usesLocal ? ready.filter(({ isLocal }) => isLocal) : []
  const local =
    readyHere.length > 0 || !usesLocal ? readyHere : endpoints.filter((endpoint) => endpoint.isLocal && isServingTerminating(endpoint))
  // Topology hints do not apply to terminating endpoints, which are the last resort.
  const cluster = !usesCluster ? [] : ready.length > 0 ? filterByHints(ready, node) : usable
  return { cluster, local, hasAny: usable.length > 0 }
}

/**
 * Uses hints only if every endpoint has one and at least one matches this node or zone. Otherwise, some clients would have no endpoints.
 */
function filterByHints(ready: readonly Endpoint[], { name, zone }: NodeTopology): readonly Endpoint[] {
  for (const [hintsOf, place] of [[(e: Endpoint) => e.nodeHints, name] as const, [(e: Endpoint) => e.zoneHints, zone] as const]) {
    if (!ready.every((endpoint) => hintsOf(endpoint).length > 0)) continue
    const near = ready.filter((endpoint) => hintsOf(endpoint).includes(place))
    if (near.length > 0) return near
  }
  return ready
}
