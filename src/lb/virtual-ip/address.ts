/**
 * Assigns an IP with a limited lifetime (valid_lft in ip-address(8)). If the holder stops renewing it, the kernel removes it, so two hosts
 * never share it for long.
 */
import { type Cidr, contains, parseCidr, parseIp } from '../../api/ip.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { announcementTargets, arpEntry, triggerArpRequests } from './arp.js'

/** Runs a program and returns its standard output. Rejects if the program fails. */
export type RunProgram = (program: string, argv: readonly string[]) => Promise<string>

export interface LinkAddress {
  /** The MAC address of this host's interface. */
  readonly mac: string
  isAssigned(): Promise<boolean>
  /** Adds the address to the interface, or renews its lifetime. */
  hold(lifetimeSeconds: number): Promise<void>
  drop(): Promise<void>
  /** Updates the ARP caches of neighboring hosts. */
  announce(): Promise<void>
  /** Starts to receive other hosts' announcements while this one holds the address. */
  listen(): Promise<void>
  /** Returns the MAC address of a host that has announced the address since the last call. */
  heard(): Promise<string | undefined>
  /** Returns the MAC address that responds to an ARP request for the address, or 'unknown' if this host cannot send the request. */
  findOccupant(): Promise<string | undefined>
}

interface LinkEntry {
  readonly ifname: string
  readonly address?: string
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[]
}

export interface Link {
  readonly device: string
  readonly mac: string
  readonly subnet: Cidr
}

const arpResponseMs = 100
/** For this long after a search without a result, the next search counts a late response or an announcement. */
const lateResponseMs = 2_000

/** Returns the interface whose subnet contains the address. Throws QuorateError LinkUnknown if there is none. */
export async function linkFor(address: string, run: RunProgram): Promise<Link> {
  const ip = parseIp(address)
  const links = JSON.parse((await run('ip', ['-j', 'address', 'show'])) || '[]') as LinkEntry[]
  for (const { ifname, address: mac = '', addr_info: addresses = [] } of links)
    for (const { local = '', prefixlen = 32 } of addresses) {
      const subnet = parseCidr(`${local}/${prefixlen}`)
      if (ip && subnet && prefixlen < 32 && contains(subnet, ip)) return { device: ifname, mac, subnet }
    }
  throw new QuorateError('LinkUnknown', `cannot use the virtual IP ${address}: no network interface on this host is in its subnet`, {
    remedy: 'Choose an unused address in the subnet that the control plane nodes share.',
  })
}

export function linkAddress(address: string, { device, mac, subnet }: Link, run: RunProgram, clock: Clock): LinkAddress {
  const whole = `${address}/32`
  const isAssigned = async () => (await run('ip', ['-j', 'address', 'show', 'dev', device, 'to', whole])).includes(`"${address}"`)
  const forget = () => run('ip', ['neighbor', 'flush', 'to', whole, 'dev', device])
  // The kernel completes this entry from any ARP request that another host sends from the address. IP firewalls do not filter those.
  const listen = async () => void (await run('ip', ['neighbor', 'replace', address, 'dev', device, 'nud', 'incomplete']))
  const search = async () => {
    await forget()
    if (!(await triggerArpRequests('0.0.0.0', [address]))) return 'unknown'
    await clock.sleep(arpResponseMs)
    return arpEntry(address, device)?.mac
  }
  let vacantAtMs = Number.NEGATIVE_INFINITY
  return {
    mac,
    isAssigned,
    listen,
    async hold(lifetimeSeconds) {
      const lifetime = String(lifetimeSeconds)
      await run('ip', ['address', 'replace', whole, 'dev', device, 'valid_lft', lifetime, 'preferred_lft', lifetime])
    },
    async drop() {
      if (await isAssigned()) await run('ip', ['address', 'del', whole, 'dev', device])
      // The kernel never tries to resolve the entry that `listen` adds.
      await forget()
    },
    announce: async () => void (await triggerArpRequests(address, announcementTargets(subnet))),
    async heard() {
      const entry = arpEntry(address, device)
      if (!entry || entry.mac) await listen()
      // A bridge in hairpin mode returns this host's own broadcasts.
      return entry?.mac === mac ? undefined : entry?.mac
    },
    async findOccupant() {
      const late = clock.monotonic() - vacantAtMs < scaled(lateResponseMs) ? arpEntry(address, device)?.mac : undefined
      const found = late ?? (await search())
      vacantAtMs = found === undefined ? clock.monotonic() : Number.NEGATIVE_INFINITY
      return found
    },
  }
}
