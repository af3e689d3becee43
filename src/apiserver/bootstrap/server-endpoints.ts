import type { Endpoints } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { joinHostPort, withoutBrackets } from '../../base/host-port.js'

/** The advertised address of an API server. */
export interface ServerAddress {
  readonly ip: string
  readonly port: number
}

const portName = 'https'
const meta = (labels: Record<string, string>, name = 'kubernetes') => ({ name, namespace: 'default', labels })

/**
 * Builds the Endpoints of default/kubernetes deterministically. Each port gets a subset, because the servers of a local cluster share one
 * IP.
 */
export function endpointsOf(servers: readonly ServerAddress[]): Endpoints {
  const subsets = byPort(servers).map(([port, ips]) => ({
    addresses: ips.map((ip) => ({ ip })),
    ports: [{ name: portName, port, protocol: 'TCP' as const }],
  }))
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: meta({ 'endpointslice.kubernetes.io/skip-mirror': 'true' }),
    ...(subsets.length > 0 ? { subsets } : {}),
  }
}

/** Builds the EndpointSlices of default/kubernetes, one for each port and IP family. */
export function endpointSlicesOf(servers: readonly ServerAddress[]): EndpointSlice[] {
  const groups = byPort(servers).flatMap(([port, ips]) =>
    (['IPv4', 'IPv6'] as const).flatMap((family) => {
      const addresses = ips.filter((ip) => ip.includes(':') === (family === 'IPv6'))
      return addresses.length > 0 ? [{ port, family, addresses }] : []
    }),
  )
  return groups.map(({ port, family, addresses }, index) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: meta({ [serviceNameLabel]: 'kubernetes' }, index === 0 ? 'kubernetes' : `kubernetes-${port}-${family.toLowerCase()}`),
    addressType: family,
    endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
    ports: [{ name: portName, port, protocol: 'TCP' as const }],
  }))
}

function byPort(servers: readonly ServerAddress[]): [port: number, ips: string[]][] {
  const ports = new Map<number, Set<string>>()
  // A loopback address is not a valid endpoint.
  const reachable = servers.filter(({ ip }) => ip !== '::1' && !ip.startsWith('127.'))
  for (const { ip, port } of reachable) ports.set(port, (ports.get(port) ?? new Set()).add(ip))
  return [...ports].sort(([a], [b]) => a - b).map(([port, ips]) => [port, [...ips].sort()])
}

const key = /^(.*):(\d{1,5})$/

/** Formats an address as "10.0.0.1:6443" or "[fd00::1]:6443". */
export function formatServer({ ip, port }: ServerAddress): string {
  return joinHostPort(ip, port)
}

export function parseServer(text: string): ServerAddress | undefined {
  const [, host, port] = key.exec(text) ?? []
  return host ? { ip: withoutBrackets(host), port: Number(port) } : undefined
}
