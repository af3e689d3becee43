/** Allocates simulated pod IPs round-robin from each podCIDR, like the host-local IPAM plugin. */
import { type Cidr, contains, formatIp, parseCidr, parseIp } from '../../../api/ip.js'

interface Network {
  readonly cidr: Cidr
  readonly size: number
  /** The offsets of the assigned addresses. */
  readonly used: Set<number>
  next: number
}

/** Only the start of a larger range is used, so that an offset fits in a number. */
const sizeMax = 2 ** 24

export class PodAddresses {
  readonly #networks = new Map<string, Network | undefined>()

  /** Returns one address from each range. If a range is exhausted or invalid, it allocates nothing and returns that range. */
  allocate(cidrs: readonly string[]): { readonly ips: readonly string[] } | { readonly exhausted: string } {
    const ips: string[] = []
    for (const cidr of cidrs) {
      const network = this.#network(cidr)
      const ip = network && nextAddress(network)
      if (ip === undefined) {
        this.release(cidrs, ips)
        return { exhausted: cidr }
      }
      ips.push(ip)
    }
    return { ips }
  }

  /** Marks the addresses of an adopted pod as used. */
  claim(cidrs: readonly string[], ips: readonly string[]): void {
    for (const [{ used }, offset] of this.#places(cidrs, ips)) used.add(offset)
  }

  release(cidrs: readonly string[], ips: readonly string[]): void {
    for (const [{ used }, offset] of this.#places(cidrs, ips)) used.delete(offset)
  }

  *#places(cidrs: readonly string[], ips: readonly string[]): Iterable<[Network, number]> {
    const networks = cidrs.map((cidr) => this.#network(cidr))
    for (const ip of ips.flatMap((text) => parseIp(text) ?? [])) {
      const network = networks.find((each) => each && contains(each.cidr, ip))
      if (network) yield [network, Number(ip.value - network.cidr.first)]
    }
  }

  #network(text: string): Network | undefined {
    if (!this.#networks.has(text)) {
      const cidr = parseCidr(text)
      this.#networks.set(text, cidr && { cidr, size: Math.min(Number(cidr.last - cidr.first) + 1, sizeMax), used: new Set(), next: 1 })
    }
    return this.#networks.get(text)
  }
}

function nextAddress(network: Network): string | undefined {
  const { cidr, size, used } = network
  // Skip the network address, the node's bridge address and the broadcast address.
  for (let tries = 0; tries < size - 3; tries++) {
    network.next = network.next >= size - 2 ? 2 : network.next + 1
    if (used.has(network.next)) continue
    used.add(network.next)
    return formatIp({ family: cidr.family, value: cidr.first + BigInt(network.next) })
  }
  return undefined
}
