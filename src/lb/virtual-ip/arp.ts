/**
 * Sends and receives ARP requests for the virtual IP through the kernel, which needs neither raw sockets nor an additional tool. It relies
 * on one rule of RFC 826: a host that has an entry for the sender of an ARP request updates that entry.
 */
import { createSocket } from 'node:dgram'
import { readFileSync } from 'node:fs'
import { type Cidr, formatIp } from '../../api/ip.js'

/** An announcement contacts several neighbors, because one that is already cached causes no ARP request. */
const targetCount = 3
const discardPort = 9
/** ATF_COM in arp(7). */
const completeFlag = 0x2

/** Returns the kernel's entry for an address. An incomplete entry has no MAC address. */
export function arpEntry(address: string, device: string): { readonly mac?: string } | undefined {
  for (const line of readFileSync('/proc/net/arp', 'latin1').split('\n')) {
    const [ip, , flags, mac = '', , link] = line.split(/\s+/)
    if (ip === address && link === device) return Number(flags) & completeFlag ? { mac } : {}
  }
  return undefined
}

/** Makes the kernel resolve the targets. Returns false if it sent nothing, for example because of a firewall rule. */
export async function triggerArpRequests(from: string, targets: readonly string[]): Promise<boolean> {
  const socket = createSocket('udp4')
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind({ address: from, port: 0 }, resolve)
    })
    const send = (to: string) =>
      new Promise<boolean>((resolve) => socket.send(new Uint8Array(1), discardPort, to, (error) => resolve(!error)))
    return (await Promise.all(targets.map(send))).includes(true)
  } finally {
    socket.close()
  }
}

/** Returns random neighbors, and the subnet's first address, which stays unresolved even if all the others are in use. */
export function announcementTargets({ first, last }: Cidr): string[] {
  const hosts = last - first - 1n
  const draws = [...globalThis.crypto.getRandomValues(new Uint32Array(targetCount))]
  const values = draws.map((draw) => first + 1n + (hosts > 0n ? BigInt(draw) % hosts : 0n))
  return [first, ...values].map((value) => formatIp({ family: 'IPv4', value }))
}
