/**
 * EndpointConfiguration defines how clients reach the API servers without an external load balancer. It is a separate document, so that
 * kubeadm can still read its own.
 */
import { parseIp } from '../../api/ip.js'
import type { FieldError } from '../../api/status.js'
import { joinHostPort } from '../../base/host-port.js'
import { hostOf, portOf } from '../certs/specs.js'
import { wrong } from '../config/rules.js'
import type { Shape } from '../../api/codec/config-shape.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'

export const endpointApiVersion = 'quorate.dev/v1alpha1'
export const endpointKind = 'EndpointConfiguration'

export interface EndpointConfiguration {
  /** A virtual IP that one control plane node holds at a time. All control plane nodes must be in its network. */
  readonly virtualIP?: string
  /** Runs a load balancer on each node, through which its kubelet, kube-proxy and clients reach all API servers. */
  readonly nodeLoadBalancer?: boolean
}

export const endpointShape: Shape = {
  fields: { apiVersion: 'string', kind: 'string', virtualIP: 'string', nodeLoadBalancer: 'boolean' },
}

/** Where a node's own load balancer listens. */
export const loadBalancerAddress = { host: '127.0.0.1', port: 6444 } as const
export const loadBalancerUrl = `https://${loadBalancerAddress.host}:${loadBalancerAddress.port}`

/** Returns the cluster's configuration with the controlPlaneEndpoint and API server SANs that the endpoint requires. */
export function withEndpoint(
  cluster: ClusterConfiguration,
  { virtualIP, nodeLoadBalancer }: EndpointConfiguration,
  { bindPort }: ApiEndpoint,
): ClusterConfiguration {
  const names = nodeLoadBalancer ? ['localhost', loadBalancerAddress.host] : []
  const endpoint = cluster.controlPlaneEndpoint ?? virtualIP
  const certSANs = [...new Set([...(cluster.apiServer.certSANs ?? []), ...names, ...(virtualIP ? [virtualIP] : [])])]
  return {
    ...cluster,
    ...(endpoint ? { controlPlaneEndpoint: joinHostPort(hostOf(endpoint), portOf(endpoint) ?? bindPort) } : {}),
    ...(certSANs.length > 0 ? { apiServer: { ...cluster.apiServer, certSANs } } : {}),
  }
}

export function validateEndpointConfiguration(
  { virtualIP }: EndpointConfiguration,
  { controlPlaneEndpoint = '' }: ClusterConfiguration,
  { advertiseAddress, bindPort }: ApiEndpoint,
): FieldError[] {
  if (virtualIP === undefined) return []
  const path = 'virtualIP'
  if (parseIp(virtualIP)?.family !== 'IPv4') return [wrong(path, virtualIP, 'must be an IPv4 address')]
  if (virtualIP === advertiseAddress) return [wrong(path, virtualIP, 'must be an unused address, not the address of this host')]
  const port = portOf(controlPlaneEndpoint) ?? bindPort
  // The API servers serve the virtual IP directly, so the ports must match.
  return port === bindPort ? [] : [wrong(path, virtualIP, `requires controlPlaneEndpoint to use the API server port, ${bindPort}`)]
}
