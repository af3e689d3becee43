/**
 * Finds the address of a webhook or an aggregated API server that is named by its Service. It picks an endpoint as kube-proxy would for the
 * cluster IP, so the API server's host needs no kube-proxy.
 */
import type { Node, Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { hasReason, ignoreNotFound, notFound } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { ConnectorDeps } from './deps.js'
import { readyEndpoints, serviceTarget, withEndpoints } from './proxy-targets.js'

export interface ServicePort {
  readonly namespace: string
  readonly name: string
  readonly port: number
}

/** Returns the address to dial, or throws with upstream's error message. */
export async function serviceAddress(
  deps: Pick<ConnectorDeps, 'access' | 'random'>,
  { namespace, name, port }: ServicePort,
): Promise<{ readonly host: string; readonly port: number }> {
  const { spec } = await deps.access.client
    .resource<Service>(resources.services)
    .get(namespace, name)
    .catch((error: unknown) => {
      throw hasReason(error, 'NotFound') ? notFound({ group: '', resource: 'service' }, name) : error
    })
  // An ExternalName Service, which developers often point at their own host, has no port mapping.
  if (spec?.type === 'ExternalName') return { host: spec.externalName ?? '', port }
  if (spec?.clusterIP === 'None') throw new Error('cannot route to service with ClusterIP "None"')
  // A UDP port can have the same number.
  const portName = spec?.ports?.find((each) => each.port === port && (each.protocol ?? 'TCP') === 'TCP')?.name
  const { access } = deps
  const node = spec?.internalTrafficPolicy === 'Local' ? await ownNode(access) : undefined
  // The API server is a single client, so session affinity always leads it to the same endpoint.
  const random = spec?.sessionAffinity === 'ClientIP' && access.routingHost ? { next: () => 0 } : deps.random
  return serviceTarget({ access, random }, namespace, `https:${name}:${portName || port}`, (slices) =>
    behindClusterIp(spec?.clusterIP ?? '', node ? onNode(node, slices) : slices),
  )
}

/** Returns the name of the Node whose kube-proxy would route the call, or undefined if the host is no Node. */
async function ownNode({ client, routingHost }: ServerAccess): Promise<string | undefined> {
  if (!routingHost) return undefined
  const node = await ignoreNotFound(client.resource<Node>(resources.nodes).get('', routingHost.toLowerCase()))
  return node?.metadata.name
}

function onNode(node: string, slices: readonly EndpointSlice[]): readonly EndpointSlice[] {
  return slices.map((slice) => ({ ...slice, endpoints: (slice.endpoints ?? []).filter(({ nodeName }) => nodeName === node) }))
}

/** A cluster IP leads only to its own address family. Without a ready endpoint, it leads to the ones that still serve as they terminate. */
function behindClusterIp(clusterIp: string, slices: readonly EndpointSlice[]): readonly EndpointSlice[] {
  const family = slices.filter(({ addressType }) => addressType !== (clusterIp.includes(':') ? 'IPv4' : 'IPv6'))
  const ready = readyEndpoints(family)
  if (ready.some(({ endpoints }) => endpoints?.length)) return ready
  return withEndpoints(family, ({ serving, terminating }) => serving !== false && terminating === true)
}
