/** The hosts between which a cluster's traffic flows: those that the doctor can inspect, and those that it knows only as Nodes. */
import { parseIp } from '../../../../api/ip.js'
import type { Node } from '../../../../api/types/core-v1.js'
import { isLoopback } from '../../control-plane/urls.js'
import { type Instance, instancesOn } from '../../control-plane/instances.js'
import { ifReadable, type VisibleHost } from '../../per-host.js'
import type { HostView } from '../../view.js'
import { kubeletSetup, type KubeletSetup } from '../../worker/kubelet-setup.js'
import { resolve } from '../../worker/obstacles.js'
import { hasIp, type Link, linksOf } from '../interfaces.js'
import { addressOf, type Route, routerOf } from '../node-context.js'
import type { End } from './path.js'

export interface Station {
  /** Absent for an API server or etcd member that is known only by its address. */
  readonly node?: string | undefined
  /** The InternalIP of its Node. */
  readonly address?: string | undefined
  readonly object?: Node | undefined
  readonly view?: HostView
  readonly kubelet?: KubeletSetup | undefined
  readonly instances: readonly Instance[]
  readonly links: readonly Link[]
  routeTo(address: string | undefined): Route | undefined
}

/** Returns a host that the doctor cannot inspect. */
export const remoteStation = (address: string | undefined, object?: Node): Station => ({
  node: object?.metadata.name,
  address,
  object,
  instances: [],
  links: [],
  routeTo: () => undefined,
})

/** Returns a host with the facts that can be read. The checks of those facts report the reads that fail. */
export async function inspectStation(host: VisibleHost, nodes: readonly Node[]): Promise<Station & VisibleHost> {
  const { node: name, view } = host
  const [kubelet, instances = [], links = [], routeTo = () => undefined] = await Promise.all([
    ifReadable(kubeletSetup(view)),
    ifReadable(instancesOn(host)),
    ifReadable(linksOf({ name, view })),
    ifReadable(routerOf({ name, view })),
  ])
  const object = nodes.find(({ metadata }) => metadata.name === name)
  return { ...host, object, address: object && addressOf(object), kubelet, instances, links, routeTo }
}

export const holds = ({ address, links }: Station, ip: string): boolean => address === ip || links.some((link) => hasIp(link, ip))

/** Returns the host as the client of a connection, with the source address that its kernel selects. */
export function clientAt(station: Station, destination: string): End {
  const { node, address, links, routeTo } = station
  if (isLoopback(destination) || holds(station, destination)) return { node, addresses: [destination] }
  if (destination.includes(':')) return { node, addresses: [] }
  const route = routeTo(destination)
  const routed =
    route?.prefsrc ?? links.find(({ ifname }) => ifname === route?.dev)?.addr_info?.find(({ local }) => local?.includes('.'))?.local
  // A VPN's own routing table overrides the default route, and then the address of the VPN's interface is the source.
  const tunnels = route?.dst === 'default' ? links.filter(({ linkinfo }) => /^(tun|wireguard)$/.test(linkinfo?.info_kind ?? '')) : []
  return { node, addresses: [routed ?? address ?? [], tunnels.flatMap(({ addr_info }) => addr_info?.[0]?.local ?? [])].flat() }
}

/** Returns the ends of a host's connection to a URL, or undefined if the URL is invalid or its name does not resolve. */
export async function connectionTo(
  client: Station,
  url: string | undefined,
  all: readonly Station[],
): Promise<{ from: End; to: End; port: number } | undefined> {
  if (url === undefined || !URL.canParse(url)) return undefined
  const { hostname, port, protocol } = new URL(url)
  const name = hostname.replace(/[[\]]/g, '')
  const address = parseIp(name) ? name : name && client.view && (await ifReadable(resolve(client.view, name)))
  if (!address) return undefined
  const server = isLoopback(address) ? client : [client, ...all].find((each) => holds(each, address))
  return {
    from: clientAt(client, address),
    to: { node: server?.node, addresses: [address] },
    port: Number(port) || (protocol === 'http:' ? 80 : 443),
  }
}
