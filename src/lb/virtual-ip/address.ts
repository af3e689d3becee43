/**
 * An address of a link that runs out by itself: whoever holds it renews it, and when he dies the kernel takes it away (ip-address(8):
 * valid_lft), so that two machines never answer for it for long.
 */
import { createSocket } from 'node:dgram'
import { type Cidr, contains, formatIp, parseCidr, parseIp } from '../../api/ip.js'
import { QuorateError } from '../../base/errors.js'

/** Standard output of a program of the machine; rejects when it fails. */
export type RunProgram = (program: string, argv: readonly string[]) => Promise<string>

export interface LinkAddress {
  /** Puts it on the link, or renews it there. */
  hold(lifetimeSeconds: number): Promise<void>
  drop(): Promise<void>
  /** Tells the neighbours whose it is now. */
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

/** How many neighbours are asked for in an announcement: those that are known already cause no question. */
const questions = 3
const discardPort = 9

/** The link in whose network the address is. Throws QuorateError LinkUnknown when there is none. */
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
    announce: () => askNeighbours(address, subnet),
  }
}

/**
 * Every ARP question says who asks, and whoever hears it corrects what he knows of the asker (RFC 826, packet reception). So a packet from
 * the address to neighbours that the kernel does not know yet announces it, without a right to raw frames or a program for them.
 */
async function askNeighbours(address: string, subnet: Cidr): Promise<void> {
  const socket = createSocket('udp4')
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind({ address, port: 0 }, resolve)
    })
    const send = (to: string) => new Promise<void>((resolve) => socket.send(new Uint8Array(1), discardPort, to, () => resolve()))
    await Promise.all(Array.from({ length: questions }, () => send(anyOf(subnet))))
  } finally {
    socket.close()
  }
}

/** Without the network's own and its broadcast address. */
function anyOf({ first, last }: Cidr): string {
  const [draw = 0] = globalThis.crypto.getRandomValues(new Uint32Array(1))
  const hosts = last - first - 1n
  return formatIp({ family: 'IPv4', value: first + 1n + (hosts > 0n ? BigInt(draw) % hosts : 0n) })
}
