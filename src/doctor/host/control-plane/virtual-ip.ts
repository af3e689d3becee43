/** Finds the holders of the virtual IP from the hosts' interfaces, because its Lease can be stale. */
import { parseIp } from '../../../api/ip.js'
import type { Finding } from '../../findings/check.js'
import { machineSubject, networkSubject, processSubject } from '../../objects/subject.js'
import { hasIp, type Link, linksOf } from '../network/interfaces.js'
import { jsonOf, type NamedView } from '../network/node-context.js'
import { ifReadable } from '../per-host.js'
import type { Instance } from './instances.js'
import { manifestFiles } from './manifests.js'

export const virtualIpPods: readonly string[] = ['quorate-virtual-ip', 'kube-vip']

/** Returns whether a static pod on one of these hosts assigns a virtual IP. */
export async function assignsVirtualIp(servers: readonly Instance[]): Promise<boolean> {
  const files = (await Promise.all(servers.map(({ view }) => manifestFiles(view)))).flat()
  return files.some((file) => 'pod' in file && virtualIpPods.includes(file.pod.metadata.name ?? ''))
}

/** Returns the API servers whose hosts have the address. Returns undefined if none is known to, but one may. */
export async function holdersOf(servers: readonly Instance[], address: string): Promise<readonly Instance[] | undefined> {
  if (!parseIp(address)) return undefined
  const first = await withAddress(servers, address, linksOf)
  // The hosts are read at different times, so a handover looks like two holders once. Other arguments avoid the view's cache.
  return first && first.length > 1 ? withAddress(first, address, (host) => jsonOf(host, ['ip', '-json', 'address'])) : first
}

async function withAddress(
  servers: readonly Instance[],
  address: string,
  read: (host: NamedView) => Promise<readonly Link[]>,
): Promise<readonly Instance[] | undefined> {
  const links = await Promise.all(servers.map(({ host, view }) => ifReadable(read({ name: host.node, view }))))
  const interfaces = links.map((all) => all?.find((link) => hasIp(link, address)))
  // With BGP or direct server return, every host has the address on an interface that does not respond to ARP.
  if (interfaces.some((link) => link?.ifname === 'lo' || link?.linkinfo?.info_kind === 'dummy')) return undefined
  const holders = servers.filter((_, at) => interfaces[at])
  return holders.length === 0 && links.includes(undefined) ? undefined : holders
}

export function duplicateHolders(holders: readonly Instance[], address: string): Finding {
  const nodes = holders.map(({ host }) => host.node)
  return {
    cause: `${nodes.length} hosts hold the virtual IP ${address}: ${nodes.join(', ')}`,
    about: [processSubject('load balancer')],
    because: nodes.flatMap((node) => [machineSubject(node), networkSubject('ApiPath', node)]),
    evidence: nodes.map((node) => `an interface of ${node} has ${address}`),
    remedy:
      'Check that these hosts reach each other in both directions, and that the program that assigns the address runs on each. If the address was added by hand, remove it.',
    isClusterWide: true,
  }
}
