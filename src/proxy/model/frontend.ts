/**
 * A frontend is a destination that the node proxies, together with its endpoints. A Service port has one for its cluster IP, for each
 * external IP and load balancer IP, and for its NodePort.
 */
import type { IpFamily } from '../../api/ip.js'
import type { Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { categorizeEndpoints, type EndpointSets, type NodeTopology } from './categorize.js'
import { type Endpoint, endpointsByPort, portKey } from './endpoint.js'
import { type ServicePort, servicePorts } from './service-port.js'

export type FrontendKind = 'address' | 'nodeport'

export interface Frontend {
  readonly kind: FrontendKind
  /** The key in nftables maps: "ADDRESS . PROTOCOL . PORT", or "PROTOCOL . PORT" for a NodePort. */
  readonly key: string
  /** The same without the protocol: "ADDRESS . PORT" or "PORT". */
  readonly destination: string
  readonly port: ServicePort
  readonly isClusterIp: boolean
  /** Whether to replace the source with the node's address, so that replies return through this node. */
  readonly masquerade: boolean
  readonly endpoints: readonly Endpoint[]
  /**
   * Set if externalTrafficPolicy is Local. External traffic goes to these endpoints and keeps its source address. Pods and the node itself
   * use `endpoints`.
   */
  readonly outside?: readonly Endpoint[]
  /** The verdict for traffic that has no endpoint. */
  readonly refuse?: 'reject' | 'drop'
  readonly sourceRanges?: readonly string[]
}

export interface PortEndpoints {
  readonly port: ServicePort
  readonly sets: EndpointSets
}

export interface ProxiedService {
  readonly ports: readonly PortEndpoints[]
  readonly frontends: readonly Frontend[]
  /** The IPs of endpoints that may run on this node, for hairpin connections. */
  readonly localIps: readonly string[]
  /** The number of ready local endpoints, which the healthCheckNodePort reports. */
  readonly localEndpoints: number
}

export const unproxiedService: ProxiedService = { ports: [], frontends: [], localIps: [], localEndpoints: 0 }

export function proxiedService(
  service: Service | undefined,
  slices: readonly EndpointSlice[],
  family: IpFamily,
  node: NodeTopology,
): ProxiedService {
  const ports = service ? servicePorts(service, family) : []
  if (ports.length === 0) return unproxiedService
  const byPort = endpointsByPort(slices, family, node.name)
  const localIps = new Set<string>()
  const healthy = new Set<string>()
  const frontends: Frontend[] = []
  const withSets: PortEndpoints[] = []
  for (const port of ports) {
    const endpoints = byPort.get(portKey(port.portName, port.protocol)) ?? []
    const sets = categorizeEndpoints(endpoints, port, node)
    for (const { isLocal, hasNode, ip } of endpoints) if (isLocal || !hasNode) localIps.add(ip)
    for (const { isLocal, ready, ip } of endpoints) if (isLocal && ready) healthy.add(ip)
    withSets.push({ port, sets })
    addFrontends(frontends, port, sets)
  }
  return { ports: withSets, frontends, localIps: [...localIps].sort(), localEndpoints: healthy.size }
}

function addFrontends(into: Frontend[], port: ServicePort, sets: EndpointSets): void {
  const { cluster, local, hasAny } = sets
  const inside = port.internalLocal ? local : cluster
  const noEndpointVerdict = (takers: readonly Endpoint[]) => {
    if (takers.length > 0) return {}
    // If another node has an endpoint, drop the packet so that the client retries.
    return { refuse: hasAny ? ('drop' as const) : ('reject' as const) }
  }
  const at = (ip: string) => ({
    kind: 'address' as const,
    key: `${ip} . ${port.protocol} . ${port.port}`,
    destination: `${ip} . ${port.port}`,
    port,
  })
  into.push({ ...at(port.clusterIp), isClusterIp: true, masquerade: false, endpoints: inside, ...noEndpointVerdict(inside) })
  const outer = port.externalLocal
    ? { isClusterIp: false, masquerade: false, endpoints: cluster, outside: local, ...noEndpointVerdict(local) }
    : { isClusterIp: false, masquerade: true, endpoints: cluster, ...noEndpointVerdict(cluster) }
  for (const ip of port.externalIps) into.push({ ...at(ip), ...outer })
  const ranges = port.sourceRanges.length > 0 ? { sourceRanges: port.sourceRanges } : {}
  for (const ip of port.loadBalancerIps) if (!port.externalIps.includes(ip)) into.push({ ...at(ip), ...outer, ...ranges })
  if (port.nodePort === 0) return
  into.push({ kind: 'nodeport', key: `${port.protocol} . ${port.nodePort}`, destination: String(port.nodePort), port, ...outer })
}
