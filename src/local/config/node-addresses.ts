/**
 * The simulated node networks of a local cluster. Their addresses appear in Node statuses and certificates, but the servers really listen
 * on the same ports of the loopback address.
 */
import { type Cidr, formatIp, type Ip, type IpFamily, parseCidr, parseIp } from '../../api/ip.js'
import { largePodCidrs, type PerFamily } from '../../api/ip-families.js'
import type { ClusterSettings } from './layout/settings.js'
import { familiesOf, inFamilyOrder, type Subnets, subnetsWith } from './layout/subnets.js'

const firstControlPlane = 2
const realNode = 31
const firstWorker = 32
/** A node has the same place in the network of each family. */
const places = 256 * 256

export const nodeNetworks: PerFamily<string> = { IPv4: '172.18.0.0/16', IPv6: 'fd00:172:18::/64' }
export const maxWorkers = places - firstWorker - 2

export function subnetsOf(settings?: ClusterSettings): Subnets {
  return subnetsWith(largePodCidrs, settings)
}

/** Returns the networks of nodes and pods. */
export function simulatedNetworks(settings: ClusterSettings | undefined): string[] {
  return [...inFamilyOrder(nodeNetworks, settings), ...subnetsOf(settings).podSubnet.split(',')]
}

export function controlPlaneAddress(index: number, settings?: ClusterSettings): string {
  return primaryAddressAt(firstControlPlane + index, settings)
}

export function realNodeAddress(settings?: ClusterSettings): string {
  return primaryAddressAt(realNode, settings)
}

export function workerAddress(index: number, settings?: ClusterSettings): string {
  return primaryAddressAt(firstWorker + index, settings)
}

/** Returns all addresses of the node that has this primary address. */
export function nodeIps(address: string, settings: ClusterSettings | undefined): string[] {
  const [, secondary] = familiesOf(settings)
  if (secondary === undefined) return [address]
  return [address, addressAt(Number((parseIp(address) as Ip).value % BigInt(places)), secondary)]
}

function primaryAddressAt(place: number, settings: ClusterSettings | undefined): string {
  return addressAt(place, familiesOf(settings)[0] ?? 'IPv4')
}

function addressAt(place: number, family: IpFamily): string {
  return formatIp({ family, value: (parseCidr(nodeNetworks[family]) as Cidr).first + BigInt(place) })
}
