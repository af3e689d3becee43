/**
 * Sends and receives ARP requests for the virtual IP through the kernel, which needs neither raw sockets nor an additional tool. It relies
 * on one rule of RFC 826: a host that has an entry for the sender of an ARP request updates that entry.
 */
import { createSocket } from 'node:dgram'
import { type Cidr, formatIp } from '../../api/ip.js'
import type { Random } from '../../base/random.js'

/** The parts of a host that the virtual IP uses. */
export interface ArpHost {
  /** Runs a program and returns its standard output. Rejects if the program fails. */
  run(program: string, argv: readonly string[]): Promise<string>
  /** Returns the text of a file in /proc. */
  read(path: string): string
  /** Makes the kernel resolve the targets. Returns false if it sent nothing, for example because of a firewall rule. */
  resolve(from: string, targets: readonly string[]): Promise<boolean>
}

/** An announcement contacts several neighbors, because one that is already cached causes no ARP request. */
const targetCount = 3
const discardPort = 9
/** ATF_COM in arp(7). */
const completeFlag = 0x2

/** Returns the kernel's entry for an address. An incomplete entry has no MAC address. */
export function arpEntry(host: ArpHost, address: string, device: string): { readonly mac?: string } | undefined {
  for (const line of host.read('/proc/net/arp').split('\n')) {
    const [ip, , flags, mac = '', , link] = line.split(/\s+/)
    if (ip === address && link === device) return Number(flags) & completeFlag ? { mac } : {}
  }
  return undefined
}

/**
 * Returns whether the kernel chooses the sender of an ARP request by its target, instead of copying the packet's source address. The
 * higher of the two settings applies (arp_announce in the kernel's ip-sysctl.rst).
 */
export function choosesSenderByTarget(host: ArpHost, device: string): boolean {
  return ['all', device].some((name) => Number(host.read(`/proc/sys/net/ipv4/conf/${name}/arp_announce`)) >= 2)
}

/** Sends one byte to each target, which the kernel must first resolve. Returns whether any was sent. */
export async function sendDatagrams(from: string, targets: readonly string[], port = discardPort): Promise<boolean> {
  const socket = createSocket('udp4')
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind({ address: from, port: 0 }, resolve)
    })
    const send = (to: string) => new Promise<boolean>((resolve) => socket.send(new Uint8Array(1), port, to, (error) => resolve(!error)))
    return (await Promise.all(targets.map(send))).includes(true)
  } finally {
    socket.close()
  }
}

/** Returns random neighbors, and the subnet's first address, which stays unresolved even if all the others are in use. */
export function announcementTargets({ first, last }: Cidr, random: Random): string[] {
  const hosts = Number(last - first) - 1
  const values = Array.from({ length: targetCount }, () => first + 1n + BigInt(Math.floor(random.next() * hosts)))
  return [first, ...values].map((value) => formatIp({ family: 'IPv4', value }))
}
