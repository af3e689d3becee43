/** Describes one port of a Service in one IP family. Headless and ExternalName Services are not proxied, so they have none. */
import type { IpFamily } from '../../api/ip.js'
import type { Service, ServiceSpec } from '../../api/types/core-v1.js'
import { addressOf, cidrOf } from './address.js'

export type Protocol = 'tcp' | 'udp' | 'sctp'

export interface ServicePort {
  readonly namespace: string
  readonly service: string
  /** '' for the only port of a Service, which needs no name. */
  readonly portName: string
  readonly protocol: Protocol
  readonly port: number
  readonly clusterIp: string
  readonly externalIps: readonly string[]
  /** The ingress IPs with ipMode VIP, for which the load balancer preserves the destination address (KEP-1860). */
  readonly loadBalancerIps: readonly string[]
  /** The CIDRs that may connect to the load balancer IPs. An empty list allows all sources. */
  readonly sourceRanges: readonly string[]
  /** 0 if the port has no NodePort. */
  readonly nodePort: number
  readonly internalLocal: boolean
  readonly externalLocal: boolean
  /** Whether the port is reachable from outside the cluster. */
  readonly external: boolean
  /** The session affinity timeout, or undefined if affinity is off. */
  readonly affinitySeconds: number | undefined
}

const affinitySecondsDefault = 10_800
const protocols: Readonly<Record<string, Protocol>> = { TCP: 'tcp', UDP: 'udp', SCTP: 'sctp' }

export function servicePorts(service: Service, family: IpFamily): ServicePort[] {
  const { spec, status, metadata } = service
  const clusterIp = spec && clusterIpOf(spec, family)
  if (!spec || !clusterIp) return []
  const addresses = (texts: readonly (string | undefined)[]) => unique(texts.flatMap((text) => addressOf(family, text) ?? []))
  const ingress = status?.loadBalancer?.ingress ?? []
  const external = spec.type === 'NodePort' || spec.type === 'LoadBalancer' || (spec.externalIPs ?? []).length > 0
  const ranges = (spec.loadBalancerSourceRanges ?? []).map((range) => range.trim())
  const common = {
    namespace: metadata.namespace ?? '',
    service: metadata.name ?? '',
    clusterIp,
    external,
    externalIps: addresses(spec.externalIPs ?? []),
    loadBalancerIps: addresses(ingress.map(({ ip, ipMode }) => (ipMode === 'Proxy' ? undefined : ip))),
    sourceRanges: rangesOf(ranges, family),
    internalLocal: spec.internalTrafficPolicy === 'Local',
    externalLocal: external && spec.externalTrafficPolicy === 'Local',
    affinitySeconds:
      spec.sessionAffinity === 'ClientIP' ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? affinitySecondsDefault) : undefined,
  }
  return (spec.ports ?? []).flatMap(({ name = '', protocol = 'TCP', port, nodePort = 0 }) => {
    const known = protocols[protocol]
    return known ? [{ ...common, portName: name, protocol: known, port, nodePort }] : []
  })
}

/** "namespace/name:port", upstream's name of a service port in logs and comments. */
export function servicePortName({ namespace, service, portName }: ServicePort): string {
  return portName === '' ? `${namespace}/${service}` : `${namespace}/${service}:${portName}`
}

function clusterIpOf(spec: ServiceSpec, family: IpFamily): string | undefined {
  if (spec.type === 'ExternalName' || spec.clusterIP === 'None') return undefined
  const all = spec.clusterIPs?.length ? spec.clusterIPs : [spec.clusterIP]
  for (const text of all) {
    const address = addressOf(family, text)
    if (address) return address
  }
  return undefined
}

/** If all ranges belong to the other IP family, returns a range that matches no client. */
function rangesOf(ranges: readonly string[], family: IpFamily): string[] {
  const own = unique(ranges.flatMap((range) => cidrOf(family, range) ?? []))
  return own.length > 0 || ranges.length === 0 ? own : [family === 'IPv4' ? '0.0.0.0/32' : '::/128']
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)]
}
