/** Allocates simulated pod IPs round-robin from each podCIDR, like the host-local IPAM plugin. They are unique even if ranges overlap. */
import { type Cidr, formatIp, parseCidr, parseIp } from '../../../api/ip.js'

interface Network {
  readonly cidr: Cidr
  readonly size: number
  next: number
}

/** Only the start of a larger range is used, so that an offset fits in a number. */
const sizeMax = 2 ** 24

export class PodAddresses {
  readonly #networks = new Map<string, Network | undefined>()
  /** The number of holders of each address. A terminated pod can still show the address of a running one. */
  readonly #holders = new Map<string, number>()

  /** Returns one address from each range. If a range is exhausted or invalid, it allocates nothing and returns that range. */
  allocate(cidrs: readonly string[]): { readonly ips: readonly string[] } | { readonly exhausted: string } {
    const ips: string[] = []
    for (const cidr of cidrs) {
      const network = this.#network(cidr)
      const ip = network && this.#take(network)
      if (ip === undefined) {
        this.release(ips)
        return { exhausted: cidr }
      }
      ips.push(ip)
    }
    return { ips }
  }

  /** Marks addresses that were assigned elsewhere as used. */
  claim(ips: readonly string[]): void {
    this.#count(ips, 1)
  }

  release(ips: readonly string[]): void {
    this.#count(ips, -1)
  }

  #count(ips: readonly string[], by: 1 | -1): void {
    for (const { value } of ips.flatMap((text) => parseIp(text) ?? [])) {
      const count = (this.#holders.get(keyOf(value)) ?? 0) + by
      if (count > 0) this.#holders.set(keyOf(value), count)
      else this.#holders.delete(keyOf(value))
    }
  }

  #take(network: Network): string | undefined {
    const { cidr, size } = network
    // Skip the network address, the node's bridge address and the broadcast address.
    for (let tries = 0; tries < size - 3; tries++) {
      network.next = network.next >= size - 2 ? 2 : network.next + 1
      const value = cidr.first + BigInt(network.next)
      if (this.#holders.has(keyOf(value))) continue
      this.#holders.set(keyOf(value), 1)
      return formatIp({ family: cidr.family, value })
    }
    return undefined
  }

  #network(text: string): Network | undefined {
    if (!this.#networks.has(text)) {
      const cidr = parseCidr(text)
      this.#networks.set(text, cidr && { cidr, size: Math.min(Number(cidr.last - cidr.first) + 1, sizeMax), next: 1 })
    }
    return this.#networks.get(text)
  }
}

/** A bigint key would be slow: V8 hashes only its low 64 bits, which repeat in the IPv6 range of every node. */
function keyOf(value: bigint): string {
  return value.toString(16)
}
