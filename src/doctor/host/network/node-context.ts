/** The facts about one node that the network checks share. */
import { type Cidr, contains, formatIp, parseCidr, parseIp } from '../../../api/ip.js'
import { internalIps } from '../../../api/node-addresses.js'
import type { Node } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { Finding } from '../../findings/check.js'
import { type Addon, addonsOf, needsAddons } from '../../checks/network/addons/addons.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { jsonIn } from '../../objects/parsing.js'
import { visible } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { clipped } from '../../objects/text.js'
import type { Hosts } from '../host.js'
import { perHost, type VisibleHost } from '../per-host.js'
import { failedRead, type HostView, unreadable } from '../view.js'
import { kubeletSetup, type KubeletSetup } from '../worker/kubelet-setup.js'

export interface NamedView {
  readonly name: string
  readonly view: HostView
}

export interface NodeContext extends NamedView {
  readonly kubelet: KubeletSetup
  readonly nowMs: number
  readonly api: Snapshot | undefined
  /** Absent without the API. */
  readonly node: Node | undefined
  /** The other nodes that run containers. */
  readonly peers: readonly Node[]
  /** The DaemonSets that install CNI configurations. */
  readonly networks: readonly Addon[]
}

/** Returns the `run` function of a check for each host that has a kubelet and a network of its own. */
export function perNode(inspect: (context: NodeContext) => Promise<readonly Finding[]>): (all: Hosts) => Promise<Finding[]> {
  return perHost(async (host, all) => {
    const context = await nodeContextOf(host, all)
    return context ? inspect(context) : []
  })
}

/** Returns undefined for a host without a kubelet or without a network of its own. */
export async function nodeContextOf({ node: name, view }: VisibleHost, { api, nowMs }: Hosts): Promise<NodeContext | undefined> {
  const kubelet = view.canRun ? await kubeletSetup(view) : undefined
  if (!kubelet?.kubeconfigPath) return undefined
  const nodes = api ? await visible(api, resources.nodes) : []
  const networks = (api && (await unlessFailed(addonsOf(api, 'network')))) ?? []
  const node = nodes.find(({ metadata }) => metadata.name === name)
  return { name, view, kubelet, nowMs, api, node, networks, peers: nodes.filter((each) => each !== node && needsAddons(each)) }
}

export const addressOf = (node: Node): string | undefined => internalIps(node).find((address) => !address.includes(':'))

export const podCidrOf = ({ spec }: Node): string | undefined => spec?.podCIDRs?.find((cidr) => !cidr.includes(':'))

/** Returns the first address that a pod on the node can have. The one before it is the gateway. */
export function podAddressOf(node: Node): string | undefined {
  const cidr = parseCidr(podCidrOf(node) ?? '')
  return cidr && formatIp({ family: cidr.family, value: cidr.first + 2n })
}

/** An entry of `ip -json route`. */
export interface Route {
  readonly dst: string
  /** Absent for an ordinary route. */
  readonly type?: string
  readonly dev?: string
  readonly gateway?: string
  readonly prefsrc?: string
  readonly metric?: number
}

/** Returns the output of a program that prints JSON. */
export async function jsonOf<T>({ name, view }: NamedView, argv: readonly string[]): Promise<T> {
  const { code, stdout, stderr } = await view.run(argv)
  // Old versions of ip ignore -json.
  const output = code === 0 ? jsonIn(stdout) : undefined
  if (output !== undefined) return output as T
  const failure = code === 0 || code === 127 ? unreadable : failedRead
  throw failure(`${argv[0]} failed on ${name}: ${clipped(stderr) || 'it is not installed or prints no JSON'}`)
}

/** Returns the function that selects the route of the main table for an IPv4 address, as the kernel does. */
export async function routerOf(context: NamedView): Promise<(address: string | undefined) => Route | undefined> {
  const cidrOf = ({ dst }: Route): Cidr | undefined => parseCidr(dst === 'default' ? '0.0.0.0/0' : dst.includes('/') ? dst : `${dst}/32`)
  const routes = (await jsonOf<readonly Route[]>(context, ['ip', '-json', 'route']))
    .flatMap((route) => [cidrOf(route) ?? []].flat().map((cidr) => ({ route, cidr })))
    .sort((a, b) => b.cidr.prefix - a.cidr.prefix || (a.route.metric ?? 0) - (b.route.metric ?? 0))
  return (address = '') => {
    const ip = parseIp(address)
    return ip && routes.find(({ cidr }) => contains(cidr, ip))?.route
  }
}
