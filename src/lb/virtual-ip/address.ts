/**
 * Assigns an IP with a limited lifetime (valid_lft in ip-address(8)). If the holder stops renewing it, the kernel removes it, so two hosts
 * never share it for long.
 */
import { type Cidr, contains, parseCidr, parseIp } from '../../api/ip.js'
import type { ComponentDeps } from '../../base/component.js'
import { QuorateError } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { type ArpHost, announcementTargets, arpEntry, choosesSenderByTarget } from './arp.js'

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
  /** Looks for the interface again, because one with another name can replace it. Throws QuorateError LinkUnknown if there is none. */
  findLink(): Promise<void>
}

interface LinkEntry {
  readonly ifname: string
  readonly address?: string
  /** The `address` of an assignment is its peer. */
  readonly addr_info?: readonly { readonly local?: string; readonly address?: string; readonly prefixlen?: number }[]
}

export interface Link {
  readonly device: string
  readonly mac: string
  readonly subnet: Cidr
}

/**
 * With arp_announce=2, an ARP request comes from the interface's first address whose subnet contains the target, which for any neighbor is
 * the host's own. So the virtual IP is assigned a second time, with this peer as its subnet, and announced by requests for that peer. No
 * host has this address (RFC 7600).
 */
const dummyPeer = '192.0.0.8'
const arpResponseMs = 100
/** For this long after a search without a result, the next search counts a late response or an announcement. */
const lateResponseMs = 2_000

/** Returns the interface whose subnet contains the address. Throws QuorateError LinkUnknown if there is none. */
export async function linkFor(address: string, host: Pick<ArpHost, 'run'>): Promise<Link> {
  const ip = parseIp(address)
  const links = parseLinks(await host.run('ip', ['-j', 'address', 'show']))
  for (const { ifname, address: mac = '', addr_info: addresses = [] } of links)
    for (const { local = '', prefixlen = 32 } of addresses) {
      const subnet = parseCidr(`${local}/${prefixlen}`)
      if (ip && subnet && prefixlen < 32 && contains(subnet, ip)) return { device: ifname, mac, subnet }
    }
  throw new QuorateError('LinkUnknown', `cannot use the virtual IP ${address}: no network interface on this host is in its subnet`, {
    remedy: 'Choose an unused address in the subnet that the control plane nodes share.',
  })
}

export function linkAddress(
  address: string,
  link: Link,
  host: ArpHost,
  { clock, random }: Pick<ComponentDeps, 'clock' | 'random'>,
): LinkAddress {
  const ip = (...argv: string[]) => host.run('ip', argv)
  let { device, mac, subnet } = link
  const plain = () => [`${address}/32`, 'dev', device]
  const withPeer = () => [address, 'peer', `${dummyPeer}/32`, 'dev', device]
  const assignments = async () => {
    const links = parseLinks(await ip('-j', 'address', 'show', 'to', ...plain()))
    return links.flatMap(({ addr_info = [] }) => addr_info).filter(({ local }) => local === address)
  }
  const forget = (neighbor: string) => ip('neighbor', 'flush', 'to', `${neighbor}/32`, 'dev', device)
  const entry = () => arpEntry(host, address, device)
  // The kernel completes this entry from any ARP request that another host sends from the address. IP firewalls do not filter those.
  const listen = async () => void (await ip('neighbor', 'replace', address, 'dev', device, 'nud', 'incomplete'))
  const search = async () => {
    await forget(address)
    if (!(await host.resolve('0.0.0.0', [address]))) return 'unknown'
    await clock.sleep(arpResponseMs)
    return entry()?.mac
  }
  let hasPeer: boolean | undefined
  let vacantAtMs = Number.NEGATIVE_INFINITY
  return {
    get mac() {
      return mac
    },
    async findLink() {
      ;({ device, mac, subnet } = await linkFor(address, host))
    },
    async listen() {
      // This host's own packets may wait in a pending entry. They would never leave it, and TCP does not resend a packet that still waits.
      await forget(address)
      await listen()
    },
    isAssigned: async () => (await assignments()).length > 0,
    async hold(lifetimeSeconds) {
      const lifetime = ['valid_lft', String(lifetimeSeconds), 'preferred_lft', String(lifetimeSeconds)]
      await ip('address', 'replace', ...plain(), ...lifetime)
      // The setting can change at any time, for example when kube-proxy starts.
      hasPeer = choosesSenderByTarget(host, device)
      if (hasPeer) await ip('address', 'replace', ...withPeer(), ...lifetime)
    },
    async drop() {
      for (const { address: peer } of await assignments()) await ip('address', 'del', ...(peer === dummyPeer ? withPeer() : plain()))
      // The kernel never tries to resolve the entry that `listen` adds.
      await forget(address)
    },
    async announce() {
      // A pending entry, or one from a router with proxy ARP, would suppress the request.
      if (hasPeer) await forget(dummyPeer)
      await host.resolve(address, hasPeer ? [dummyPeer] : announcementTargets(subnet, random))
    },
    async heard() {
      const found = entry()
      if (!found || found.mac) await listen()
      // A bridge in hairpin mode returns this host's own broadcasts.
      return found?.mac === mac ? undefined : found?.mac
    },
    async findOccupant() {
      const late = clock.monotonic() - vacantAtMs < scaled(lateResponseMs) ? entry()?.mac : undefined
      const found = late ?? (await search())
      vacantAtMs = found === undefined ? clock.monotonic() : Number.NEGATIVE_INFINITY
      return found
    },
  }
}

function parseLinks(json: string): readonly LinkEntry[] {
  return JSON.parse(json || '[]') as LinkEntry[]
}
