/** Converts pods to EndpointSlice endpoints and ports. */
import type { IpFamily } from '../../api/ip.js'
import { ipFamilyOf } from '../../api/ip-families.js'
import { isReady } from '../../api/conditions.js'
import type { Node, Pod, Service } from '../../api/types/core-v1.js'
import type { Endpoint, EndpointPort } from '../../api/types/discovery-v1.js'
import { zoneLabel } from '../../api/well-known.js'
import { hostnameIn, isHeadless, podIps, targetPort } from '../common/service-pods.js'

/**
 * Builds a pod's endpoint. Unless publishNotReadyAddresses is set, a terminating pod is never `ready`, so clients that check only that
 * condition avoid it. `serving` reports its actual readiness (KEP-1672).
 */
export function endpointOf(service: Service, pod: Pod, node: Node | undefined, family: IpFamily): Endpoint {
  const serving = isReady(pod)
  const terminating = Boolean(pod.metadata.deletionTimestamp)
  const { namespace, name, uid } = pod.metadata
  const hostname = hostnameIn(service, pod)
  const zone = node?.metadata.labels?.[zoneLabel]
  return {
    addresses: podIps(pod).filter((ip) => ipFamilyOf(ip) === family),
    conditions: { ready: Boolean(service.spec?.publishNotReadyAddresses) || (serving && !terminating), serving, terminating },
    ...(hostname ? { hostname } : {}),
    ...(pod.spec?.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    targetRef: { kind: 'Pod', namespace, name, uid },
    ...(zone ? { zone } : {}),
  }
}

/** Resolves the Service's ports for one pod. A named target port can differ between pods. */
export function portsOf(service: Service, pod: Pod): EndpointPort[] {
  const ports: EndpointPort[] = []
  for (const port of service.spec?.ports ?? []) {
    const number = targetPort(pod, port)
    if (number === undefined) continue
    const { name = '', protocol = 'TCP', appProtocol } = port
    ports.push({ name, port: number, protocol, ...(appProtocol ? { appProtocol } : {}) })
  }
  return ports
}

/** Returns a key for a set of ports that does not depend on their order. */
export function portMapKey(ports: readonly EndpointPort[] | undefined): string {
  return (ports ?? [])
    .map(({ name, port, protocol, appProtocol }) => [name ?? '', port ?? '', protocol ?? '', appProtocol ?? ''].join('\0'))
    .sort()
    .join('\n')
}

/** Returns a key that identifies an endpoint across syncs, regardless of its conditions. */
export function identityOf({ addresses, hostname, targetRef }: Endpoint): string {
  return [hostname ?? '', targetRef?.namespace ?? '', targetRef?.name ?? '', ...addresses].join('\0')
}

/** Returns the IP families of a Service's slices. A Service without ipFamilies predates dual-stack. */
export function familiesOf(service: Service): readonly IpFamily[] {
  const { ipFamilies, clusterIP } = service.spec ?? {}
  if (ipFamilies?.length) return ipFamilies as IpFamily[]
  if (clusterIP && !isHeadless(service)) return [ipFamilyOf(clusterIP)]
  return isHeadless(service) ? ['IPv4', 'IPv6'] : ['IPv4']
}
