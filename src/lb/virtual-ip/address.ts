/**
 * Assigns an IP with a limited lifetime (valid_lft in ip-address(8)). If the holder stops renewing it, the kernel removes it, so two hosts
 * never share it for long.
 */
import { createSocket } from 'node:dgram'
import { type Cidr, contains, formatIp, parseCidr, parseIp } from '../../api/ip.js'
import { QuorateError } from '../../base/errors.js'

/** Runs a program and returns its standard output. Rejects if the program fails. */
export type RunProgram = (program: string, argv: readonly string[]) => Promise<string>

export interface LinkAddress {
  /** Adds the address to the interface, or renews its lifetime. */
  hold(lifetimeSeconds: number): Promise<void>
  drop(): Promise<void>
  /** Updates the ARP caches of neighboring hosts. */
  announce(): Promise<void>
}

interface LinkEntry {
  readonly ifname: string
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[]
}

export interface Link {
  readonly device: string
  readonly subnet: Cidr
}

/** An announcement contacts several neighbors, because one that is already cached causes no ARP request. */
const arpTargetCount = 3
const discardPort = 9

/** Returns the interface whose subnet contains the address. Throws QuorateError LinkUnknown if there is none. */
export async function linkFor(address: string, run: RunProgram): Promise<Link> {
  const ip = parseIp(address)
  const links = JSON.parse((await run('ip', ['-j', '-4', 'address', 'show'])) || '[]') as LinkEntry[]
  for (const { ifname, addr_info: addresses = [] } of links)
    for (const { local = '', prefixlen = 32 } of addresses) {
      const subnet = parseCidr(`${local}/${prefixlen}`)
      if (ip && subnet && prefixlen < 32 && contains(subnet, ip)) return { device: ifname, subnet }
    }
  throw new QuorateError('LinkUnknown', `cannot use the virtual IP ${address}: no network interface on this host is in its subnet`, {
    remedy: 'Choose an unused address in the subnet that the control plane nodes share.',
  })
}

export function linkAddress(address: string, { device, subnet }: Link, run: RunProgram): LinkAddress {
  const whole = `${address}/32`
  return {
    async hold(lifetimeSeconds) {
      const lifetime = String(lifetimeSeconds)
      await run('ip', ['address', 'replace', whole, 'dev', device, 'valid_lft', lifetime, 'preferred_lft', lifetime])
    },
    async drop() {
      const found = await run('ip', ['-j', 'address', 'show', 'dev', device, 'to', whole])
      if (found.includes(`"${address}"`)) await run('ip', ['address', 'del', whole, 'dev', device])
    },
    announce: () => triggerArpRequests(address, subnet),
  }
}

/**
 * Announces the address by sending packets from it to random neighbors. The resulting ARP requests make every receiver update its entry for
 * the sender (RFC 826). This needs neither raw sockets nor an additional tool.
 */
async function triggerArpRequests(address: string, subnet: Cidr): Promise<void> {
  const socket = createSocket('udp4')
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind({ address, port: 0 }, resolve)
    })
    const send = (to: string) => new Promise<void>((resolve) => socket.send(new Uint8Array(1), discardPort, to, () => resolve()))
    await Promise.all(Array.from({ length: arpTargetCount }, () => send(randomHostIn(subnet))))
  } finally {
    socket.close()
  }
}

/** Returns a random address in the subnet, excluding the network and broadcast addresses. */
function randomHostIn({ first, last }: Cidr): string {
  const [draw = 0] = globalThis.crypto.getRandomValues(new Uint32Array(1))
  const hosts = last - first - 1n
  return formatIp({ family: 'IPv4', value: first + 1n + (hosts > 0n ? BigInt(draw) % hosts : 0n) })
}
