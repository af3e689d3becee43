/** Derives the ruleset options of one IP family from the Node and the proxy's configuration. */
import { contains, type IpFamily, parseCidr, parseIp } from '../api/ip.js'
import { singleAddressCidr } from '../api/ip-families.js'
import type { Node } from '../api/types/core-v1.js'
import { zoneLabel } from '../api/well-known.js'
import { addressOf, cidrOf } from './model/address.js'
import type { NodeTopology } from './model/categorize.js'
import type { LocalTraffic } from './nftables/base.js'
import type { RulesetOptions } from './nftables/ruleset.js'

/** How to detect traffic from local pods (--detect-local-mode). */
export type DetectLocal =
  | { readonly mode: 'ClusterCIDR'; readonly ranges: readonly string[] }
  | { readonly mode: 'NodeCIDR' }
  | { readonly mode: 'BridgeInterface'; readonly bridge: string }
  | { readonly mode: 'InterfaceNamePrefix'; readonly interfacePrefix: string }

export interface RuleConfig {
  readonly masqueradeBit: number
  readonly masqueradeAll: boolean
  readonly detectLocal: DetectLocal
  /** The list can contain CIDRs of both IP families, and the keyword 'primary'. */
  readonly nodePortAddresses: 'primary' | readonly string[]
  /** Whether NodePorts are served on the IPv4 loopback addresses that `nodePortAddresses` includes. */
  readonly localhostNodePorts?: boolean
  /** Whether a listener serves TCP NodePorts on each loopback address that `nodePortAddresses` includes explicitly. */
  readonly localhostListeners?: boolean
  /** The value of --bind-address. It overrides the Node's primary IP of its family, unless it is empty or unspecified. */
  readonly bindAddress: string
}

export const localhost = '127.0.0.1'
export const loopbackAddresses: Readonly<Record<IpFamily, string>> = { IPv4: localhost, IPv6: '::1' }

export function topologyOf(name: string, node: Node | undefined): NodeTopology {
  return { name, zone: node?.metadata.labels?.[zoneLabel] ?? '' }
}

export function rulesetOptions(family: IpFamily, config: RuleConfig, node: Node | undefined): RulesetOptions {
  const { masqueradeBit, masqueradeAll, nodePortAddresses } = config
  const primary = primaryIps(config, node, family)
  return {
    family,
    masqueradeBit,
    masqueradeAll,
    nodeIps: primary,
    localTraffic: localTraffic(family, config.detectLocal, node),
    nodePortAddresses: nodePortAddresses === 'primary' ? 'primary' : portRanges(family, nodePortAddresses, primary),
    localhostRange: family === 'IPv4' ? localhostRange(config) : undefined,
  }
}

/** Returns the loopback addresses that serve NodePorts. As upstream, a CIDR other than /0 selects only the loopback interface's address. */
export function localhostRange({ localhostNodePorts, nodePortAddresses }: RuleConfig): string | undefined {
  if (!localhostNodePorts || nodePortAddresses === 'primary') return undefined
  const ranges = portRanges('IPv4', nodePortAddresses, [])
  if (ranges.length === 0) return '127.0.0.0/8'
  return includes(ranges, localhost) ? localhost : undefined
}

/** Returns whether the family's loopback address gets listeners. A /0 does not ask for them. */
export function listensOnLocalhost(family: IpFamily, { localhostListeners, nodePortAddresses }: RuleConfig): boolean {
  if (!localhostListeners || nodePortAddresses === 'primary') return false
  const explicit = nodePortAddresses.flatMap((range) => cidrOf(family, range) ?? []).filter((range) => !range.endsWith('/0'))
  return includes(explicit, loopbackAddresses[family])
}

function includes(ranges: readonly string[], ip: string): boolean {
  const address = parseIp(ip)
  return ranges.map(parseCidr).some((range) => range && address && contains(range, address))
}

function primaryIps({ bindAddress }: RuleConfig, node: Node | undefined, family: IpFamily): string[] {
  const bound = addressOf(family, bindAddress)
  return bound && bound !== '0.0.0.0' && bound !== '::' ? [bound] : nodeIps(node, family)
}

/** Returns the node's InternalIPs, or its ExternalIPs if it has none. */
function nodeIps(node: Node | undefined, family: IpFamily): string[] {
  const all = node?.status?.addresses ?? []
  const of = (type: string) => all.flatMap((each) => (each.type === type ? (addressOf(family, each.address) ?? []) : []))
  const internal = of('InternalIP')
  return internal.length > 0 ? internal : of('ExternalIP')
}

function localTraffic(family: IpFamily, detect: DetectLocal, node: Node | undefined): LocalTraffic {
  switch (detect.mode) {
    case 'ClusterCIDR':
      return { ranges: detect.ranges.flatMap((range) => cidrOf(family, range) ?? []) }
    case 'NodeCIDR':
      return { ranges: (node?.spec?.podCIDRs ?? [node?.spec?.podCIDR ?? '']).flatMap((range) => cidrOf(family, range) ?? []) }
    case 'BridgeInterface':
      return { bridge: detect.bridge }
    case 'InterfaceNamePrefix':
      return { interfacePrefix: detect.interfacePrefix }
    default:
      throw new Error(`assertion failed: detect mode ${JSON.stringify(detect satisfies never)}`)
  }
}

/** Returns an empty list, which allows every address, if a range is /0. A family without any range gets no NodePorts. */
function portRanges(family: IpFamily, ranges: readonly string[], primary: readonly string[]): readonly string[] {
  const own = ranges.flatMap((range) => (range === 'primary' ? primary.map(singleAddressCidr) : (cidrOf(family, range) ?? [])))
  if (own.some((range) => range.endsWith('/0'))) return []
  return own.length > 0 ? own : [family === 'IPv4' ? '0.0.0.0/32' : '::/128']
}

/** Returns the listen addresses for Service health checks: the primary IPs if NodePorts use those, and otherwise the wildcard address. */
export function healthCheckAddresses(config: RuleConfig, families: readonly IpFamily[], node: Node | undefined): readonly string[] {
  if (config.nodePortAddresses === 'primary') {
    const primary = families.flatMap((family) => primaryIps(config, node, family))
    if (primary.length > 0) return primary
  }
  return [families.includes('IPv6') ? '::' : '0.0.0.0']
}
