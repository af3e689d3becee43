/**
 * Computes the routes that a node needs to reach the pods of other nodes. A node on the same link gets a direct route, as with flannel's
 * host-gw. Other nodes are reached through a VXLAN device with static neighbor entries, without learning or flooding. A node's overlay IP
 * and MAC address are derived from its pod CIDR, so nodes need not exchange them.
 */
import { formatIp, type IpFamily } from '../../api/ip.js'
import type { NetworkNode, PodCidr } from '../network-node.js'

export const backends = ['auto', 'host-gw', 'vxlan'] as const
export type Backend = (typeof backends)[number]

export function isBackend(value: unknown): value is Backend {
  return backends.some((backend) => backend === value)
}

export interface RoutePlanOptions {
  readonly backend: Backend
  readonly vxlan: { readonly id: number; readonly port: number }
  readonly bridge: string
}

/** The kernel's current route to an address. */
export interface Reach {
  readonly device: string
  /** Undefined if the address is on the device's own link. */
  readonly gateway?: string
}

export interface Route {
  readonly family: IpFamily
  readonly to: string
  readonly via: string
  readonly device: string
  /** Treats the gateway as directly attached to the device, even without a matching route. */
  readonly onlink: boolean
}

export interface VxlanDevice {
  readonly name: string
  readonly id: number
  readonly port: number
  /** The local tunnel endpoint, which is the node's primary InternalIP. */
  readonly local: string
  readonly mac: string
  /** The device's addresses in CIDR notation. */
  readonly addresses: readonly string[]
}

export interface RoutePlan {
  readonly routes: readonly Route[]
  /** Undefined if the node does not use the overlay. */
  readonly vxlan?: VxlanDevice
  readonly neighbors: readonly { readonly address: string; readonly mac: string }[]
  readonly tunnels: readonly { readonly mac: string; readonly to: string }[]
  /** A message for each unreachable pod CIDR. */
  readonly problems: readonly string[]
}

export function vxlanName(id: number): string {
  return `quorate.${id}`
}

export function planRoutes(
  local: NetworkNode,
  others: Iterable<NetworkNode>,
  reach: ReadonlyMap<string, Reach>,
  options: RoutePlanOptions,
): RoutePlan {
  const plan = new Plan(local, reach, options)
  for (const node of others) if (node.name !== local.name) plan.add(node)
  return plan.finished()
}

class Plan {
  readonly #local: NetworkNode
  readonly #reach: ReadonlyMap<string, Reach>
  readonly #options: RoutePlanOptions
  readonly #routes: Route[] = []
  readonly #neighbors: { address: string; mac: string }[] = []
  readonly #tunnels: { mac: string; to: string }[] = []
  readonly #problems: string[] = []

  constructor(local: NetworkNode, reach: ReadonlyMap<string, Reach>, options: RoutePlanOptions) {
    this.#local = local
    this.#reach = reach
    this.#options = options
  }

  add(node: NetworkNode): void {
    let isTunneled = false
    for (const cidr of node.podCidrs) {
      // Skip an IP family that this node's pods do not have.
      if (!this.#local.podCidrs.some(({ family }) => family === cidr.family)) continue
      if (this.#direct(node, cidr)) continue
      const to = this.#tunnelEnd(node)
      if (!to) this.#problems.push(`pod CIDR ${cidr.text} of node ${node.name} is unreachable: ${this.#unreachableReason(node)}`)
      else {
        if (!isTunneled) this.#tunnels.push({ mac: macOf(node), to })
        isTunneled = true
        const via = formatIp(cidr.first)
        this.#neighbors.push({ address: via, mac: macOf(node) })
        const device = vxlanName(this.#options.vxlan.id)
        this.#routes.push({ family: cidr.family, to: cidr.text, via, device, onlink: true })
      }
    }
  }

  finished(): RoutePlan {
    const { backend, vxlan } = this.#options
    const [main] = this.#local.addresses
    const base = { routes: this.#routes, neighbors: this.#neighbors, tunnels: this.#tunnels, problems: this.#problems }
    // A node that reaches all others directly still needs the device, because the return path may cross a router.
    if (backend === 'host-gw' || !main || this.#local.podCidrs.length === 0) return base
    const addresses = this.#local.podCidrs.map(({ family, first }) => `${formatIp(first)}/${family === 'IPv4' ? 32 : 128}`)
    return { ...base, vxlan: { name: vxlanName(vxlan.id), ...vxlan, local: main.text, mac: macOf(this.#local), addresses } }
  }

  #direct({ addresses }: NetworkNode, { family, text: to }: PodCidr): boolean {
    const { backend, bridge } = this.#options
    const via = addresses.find((address) => address.family === family)?.text
    const reach = via && backend !== 'vxlan' ? this.#reach.get(via) : undefined
    if (!via || !reach || reach.gateway || reach.device === bridge || reach.device === 'lo') return false
    if (reach.device === vxlanName(this.#options.vxlan.id)) return false
    this.#routes.push({ family, to, via, device: reach.device, onlink: false })
    return true
  }

  #tunnelEnd({ addresses }: NetworkNode): string | undefined {
    const [main] = this.#local.addresses
    if (this.#options.backend === 'host-gw') return undefined
    const to = addresses.find(({ family }) => family === main?.family)?.text
    return to && this.#reach.has(to) ? to : undefined
  }

  #unreachableReason({ addresses }: NetworkNode): string {
    if (addresses.length === 0) return 'the node has no InternalIP'
    if (this.#options.backend === 'host-gw')
      return `${addresses[0]?.text} is not on the same link as this node, which the host-gw backend requires`
    const [main] = this.#local.addresses
    if (!addresses.some(({ family }) => family === main?.family)) return `the node has no ${main?.family} InternalIP`
    return `there is no route to ${addresses[0]?.text}`
  }
}

/** Returns a locally administered MAC address. It contains the lowest 32 bits of the pod CIDR's network number, which make it unique. */
export function macOf({ podCidrs }: NetworkNode): string {
  const [cidr] = podCidrs
  const hostBits = cidr?.family === 'IPv6' ? BigInt(128 - cidr.prefix) : 0n
  const number = ((cidr?.first.value ?? 0n) >> hostBits) & 0xffff_ffffn
  const bytes = [24n, 16n, 8n, 0n].map((shift) => ((number >> shift) & 255n).toString(16).padStart(2, '0'))
  return ['02', '71', ...bytes].join(':')
}

const overheadBytes = { IPv4: 50, IPv6: 70 } as const

/** Returns the uplink's MTU, minus the VXLAN overhead if the overlay is used. */
export function podMtu(uplinkMtu: number, { tunnels }: RoutePlan, { backend }: RoutePlanOptions, underlay: IpFamily): number {
  return backend === 'vxlan' || tunnels.length > 0 ? uplinkMtu - overheadBytes[underlay] : uplinkMtu
}

export function vxlanMtu(uplinkMtu: number, underlay: IpFamily): number {
  return uplinkMtu - overheadBytes[underlay]
}
