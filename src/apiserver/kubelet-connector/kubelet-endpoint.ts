/** Reads a kubelet's address from its Node, like upstream's NodeConnectionInfoGetter. */
import type { Node } from '../../api/types/core-v1.js'
import { hasReason, notFound, serviceUnavailable } from '../../api/status.js'
import { kubeletEndpointAnnotation } from '../../api/well-known.js'
import { withoutBrackets } from '../../base/host-port.js'
import { resources } from '../../client/resources.js'
import type { ConnectorDeps } from './deps.js'
import type { Endpoint } from './dial.js'

const kubeletPort = 10250

/** Returns the kubelet endpoint of a pod's node. */
export async function kubeletEndpoint({ access, preferredAddressTypes }: ConnectorDeps, nodeName: string): Promise<Endpoint> {
  const nodes = access.client.resource<Node>(resources.nodes)
  const node = await nodes.get('', nodeName).catch((error: unknown) => {
    // Upstream's error combines the resource "pods" with the node's name.
    throw hasReason(error, 'NotFound') ? notFound(resources.pods, nodeName) : error
  })
  return endpointOfNode(node, preferredAddressTypes)
}

export function endpointOfNode(node: Node, preferredAddressTypes: readonly string[]): Endpoint {
  const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port || kubeletPort
  const own = loopbackEndpoint(node.metadata.annotations?.[kubeletEndpointAnnotation] ?? '')
  if (own) return { scheme: 'https', ...own, kubelet: true, node: node.metadata.name }
  for (const type of preferredAddressTypes) {
    const address = node.status?.addresses?.find((candidate) => candidate.type === type)?.address
    if (address) return { scheme: 'https', host: address, port, kubelet: true }
  }
  throw serviceUnavailable(`no preferred addresses found for node ${node.metadata.name}; known addresses: ${describe(node)}`)
}

/** Accepts only loopback hosts, so that a user who can annotate a Node cannot redirect the API server's credentials. */
function loopbackEndpoint(text: string): { host: string; port: number } | undefined {
  const match = /^(127(?:\.\d{1,3}){3}|\[::1\]|localhost):(\d{1,5})$/.exec(text)
  return match ? { host: withoutBrackets(match[1] as string), port: Number(match[2]) } : undefined
}

function describe({ status }: Node): string {
  return (status?.addresses ?? []).map(({ type, address }) => `${type}=${address}`).join(', ') || 'none'
}
