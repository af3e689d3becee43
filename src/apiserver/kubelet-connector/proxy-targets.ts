/** Resolves the targets of the proxy subresources. A name has the form [scheme:]name[:port], as in nodes/https:cp-1:10250/proxy. */
import type { Endpoints, Node, Pod, Service } from '../../api/types/core-v1.js'
import type { EndpointConditions, EndpointSlice } from '../../api/types/discovery-v1.js'
import { badRequest, ignoreNotFound, notFound, serviceUnavailable } from '../../api/status.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { ConnectorDeps } from './deps.js'
import type { Endpoint } from './dial.js'
import { endpointOfNode } from './kubelet-endpoint.js'

interface ProxyName {
  readonly scheme: 'http' | 'https' | ''
  readonly name: string
  readonly port: string
}

/** Throws BadRequest for a malformed name. */
export function parseProxyName(text: string): ProxyName {
  const parts = text.split(':')
  if (parts.length === 1) return { scheme: '', name: text, port: '' }
  if (parts.length === 2) return { scheme: '', name: parts[0] as string, port: parts[1] as string }
  const [scheme = '', name = '', port = ''] = parts
  if (parts.length > 3 || (scheme !== 'http' && scheme !== 'https' && scheme !== ''))
    throw badRequest(`invalid proxy request ${JSON.stringify(text)}`)
  return { scheme, name, port }
}

export async function nodeTarget({ access, preferredAddressTypes }: ConnectorDeps, _namespace: string, text: string): Promise<Endpoint> {
  const { scheme, name, port } = parseProxyName(text)
  const node = await access.client.resource<Node>(resources.nodes).get('', name)
  const kubelet = endpointOfNode(node, preferredAddressTypes)
  if (port === '' || Number(port) === kubelet.port) return kubelet
  return { scheme: scheme || 'http', host: kubelet.host, port: portNumber(port) }
}

export async function podTarget({ access }: ConnectorDeps, namespace: string, text: string): Promise<Endpoint> {
  const { scheme, name, port } = parseProxyName(text)
  const pod = await access.client.resource<Pod>(resources.pods).get(namespace, name)
  const ports = (pod.spec?.containers ?? []).flatMap((container) => container.ports ?? [])
  const number = port === '' ? ports[0]?.containerPort : (ports.find((known) => known.name === port)?.containerPort ?? portNumber(port))
  if (!pod.status?.podIP) throw badRequest('address not allowed')
  return { scheme: scheme || 'http', host: pod.status.podIP, port: number ?? (scheme === 'https' ? 443 : 80) }
}

/** Returns the slices with only the endpoints that can receive a request. */
export type UsableEndpoints = (slices: readonly EndpointSlice[]) => readonly EndpointSlice[]

export function withEndpoints(slices: readonly EndpointSlice[], test: (conditions: EndpointConditions) => boolean): EndpointSlice[] {
  return slices.map((slice) => ({ ...slice, endpoints: (slice.endpoints ?? []).filter(({ conditions = {} }) => test(conditions)) }))
}

export const readyEndpoints: UsableEndpoints = (slices) => withEndpoints(slices, ({ ready }) => ready !== false)

/** Returns a random usable endpoint of the Service. */
export async function serviceTarget(
  { access, random }: { readonly access: Pick<ServerAccess, 'client'>; readonly random: Pick<ConnectorDeps['random'], 'next'> },
  namespace: string,
  text: string,
  usable: UsableEndpoints = readyEndpoints,
): Promise<Endpoint> {
  const { scheme, name, port } = parseProxyName(text)
  const service = await access.client.resource<Service>(resources.services).get(namespace, name)
  const ports = service.spec?.ports ?? []
  const wanted = port === '' && ports.length === 1 ? ports[0] : ports.find((known) => known.name === port || String(known.port) === port)
  if (!wanted && /^\d+$/.test(port)) throw serviceUnavailable(`no service port ${port} found for service ${JSON.stringify(name)}`)
  const portName = wanted ? (wanted.name ?? '') : port
  const labelSelector = `${serviceNameLabel}=${name}`
  const { items } = await access.client.resource<EndpointSlice>(resources.endpointSlices).list({ namespace, labelSelector })
  const ready = items.length > 0 ? addressesIn(usable(items), portName) : await readyInEndpoints(access, namespace, name, portName)
  // The Service has neither EndpointSlices nor Endpoints yet.
  if (!ready) throw notFound(resources.services, name)
  const chosen = ready[Math.floor(random.next() * ready.length)]
  if (!chosen) throw serviceUnavailable(`no endpoints available for service ${JSON.stringify(name)}`)
  return { scheme: scheme || 'http', ...chosen }
}

interface Address {
  readonly host: string
  readonly port: number
}

function addressesIn(slices: readonly EndpointSlice[], portName: string): Address[] {
  return slices.flatMap(({ endpoints, ports }) => {
    const port = ports?.find((open) => (open.name ?? '') === portName)?.port
    return port === undefined ? [] : (endpoints ?? []).flatMap(({ addresses }) => addresses.map((host) => ({ host, port })))
  })
}

/** Reads the ready addresses from Endpoints, for a Service without EndpointSlices. */
async function readyInEndpoints(
  access: Pick<ServerAccess, 'client'>,
  namespace: string,
  name: string,
  portName: string,
): Promise<Address[] | undefined> {
  const found = await ignoreNotFound(access.client.resource<Endpoints>(resources.endpoints).get(namespace, name))
  return (
    found &&
    (found.subsets ?? []).flatMap(({ addresses = [], ports = [] }) => {
      const port = ports.find((open) => (open.name ?? '') === portName)?.port
      return port === undefined ? [] : addresses.map(({ ip }) => ({ host: ip, port }))
    })
  )
}

function portNumber(text: string): number {
  const port = Number(text)
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw badRequest(`invalid port ${JSON.stringify(text)}`)
  return port
}
