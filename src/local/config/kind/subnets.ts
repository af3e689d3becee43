/** Converts the IP family and the pod and Service subnets of a kind configuration. */
import { type Cidr, type IpFamily, overlap, parseCidr } from '../../../api/ip.js'
import { clusterIpFamilies, ipFamiliesOf, ipFamilyOf, kindPodCidrs, kindServiceCidrs, type PerFamily } from '../../../api/ip-families.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { fabricNetworks } from '../../linux/namespaces/fabric.js'
import type { Subnets } from '../layout/subnets.js'
import { nodeNetworks } from '../node-addresses.js'
import type { KindNetworking } from './config-file.js'
import type { Review } from './review.js'

interface Limits {
  /** The prefix length of each node's part of the pod subnet. */
  readonly nodePrefix: number
  readonly podPrefixMin: number
  readonly servicePrefixes: readonly [min: number, max: number]
  readonly loopback: string
}

const limits: PerFamily<Limits> = {
  IPv4: { nodePrefix: 24, podPrefixMin: 8, servicePrefixes: [12, 28], loopback: '127.0.0.0/8' },
  IPv6: { nodePrefix: 64, podPrefixMin: 48, servicePrefixes: [108, 124], loopback: '::1/128' },
}

/**
 * A family without a subnet gets kind's default, because manifests written for such a cluster may rely on it. As in kind, the first
 * Service subnet determines the primary family.
 */
export function kindSubnets(networking: KindNetworking, nodeCount: number, review: Review): Subnets {
  const allowed = reviewFamily(networking.ipFamily || 'ipv4', review)
  const pods = givenSubnets('networking.podSubnet', networking.podSubnet, allowed, review)
  const services = givenSubnets('networking.serviceSubnet', networking.serviceSubnet, allowed, review)
  const chosen = [...new Set([...services.keys(), ...allowed])].map((family) => ({
    podSubnet: pods.get(family) ?? kindPodCidrs[family],
    serviceSubnet: services.get(family) ?? kindServiceCidrs[family],
  }))
  for (const subnets of chosen) reviewRanges(subnets, nodeCount, review)
  return {
    podSubnet: chosen.map(({ podSubnet }) => podSubnet).join(','),
    serviceSubnet: chosen.map(({ serviceSubnet }) => serviceSubnet).join(','),
  }
}

function reviewFamily(text: string, review: Review): readonly IpFamily[] {
  const field = 'networking.ipFamily'
  const choice = clusterIpFamilies.find((each) => each === text)
  if (choice === undefined) review.reject(field, `must be ipv4, ipv6 or dual, not ${JSON.stringify(text)}`)
  return ipFamiliesOf(choice)
}

function givenSubnets(field: string, text: string | undefined, allowed: readonly IpFamily[], review: Review): Map<IpFamily, string> {
  const subnets = new Map<IpFamily, string>()
  for (const part of text ? text.split(',') : []) {
    const subnet = part.trim()
    const family = parseCidr(subnet)?.family
    if (!family) review.reject(field, `${JSON.stringify(part)} is not a CIDR such as 10.244.0.0/16`)
    else if (!allowed.includes(family)) review.ignore(`${field} (${subnet})`, `the cluster uses only ${allowed[0]}`, changesResult)
    else if (subnets.has(family)) review.reject(field, `must have only one ${family} subnet`)
    else subnets.set(family, subnet)
  }
  return subnets
}

/** Checks the two subnets of one family. */
function reviewRanges({ podSubnet, serviceSubnet }: Subnets, nodeCount: number, review: Review): void {
  const family = ipFamilyOf(podSubnet)
  const { nodePrefix, podPrefixMin, servicePrefixes, loopback } = limits[family]
  const [pods, services] = [parseCidr(podSubnet) as Cidr, parseCidr(serviceSubnet) as Cidr]
  if (2 ** (nodePrefix - pods.prefix) < nodeCount)
    review.reject('networking.podSubnet', `${podSubnet} is too small: each of the ${nodeCount} nodes needs a /${nodePrefix}`)
  if (pods.prefix < podPrefixMin) review.reject('networking.podSubnet', `must not be larger than a /${podPrefixMin}`)
  const [min, max] = servicePrefixes
  if (services.prefix < min || services.prefix > max) review.reject('networking.serviceSubnet', `must be between a /${min} and a /${max}`)
  if (overlap(pods, services)) review.reject('networking.serviceSubnet', `${serviceSubnet} overlaps the pod subnet ${podSubnet}`)
  // In a container engine, the nodes' IPv4 network is chosen to avoid these subnets.
  const ofNodes = review.hasEngine && family === 'IPv4' ? [] : [(review.capabilities.hosts ? fabricNetworks : nodeNetworks)[family]]
  for (const reserved of [...ofNodes, loopback])
    for (const [field, cidr] of Object.entries({ podSubnet: pods, serviceSubnet: services }))
      if (overlap(cidr, parseCidr(reserved) as Cidr)) review.reject(`networking.${field}`, `overlaps ${reserved}, which the nodes use`)
}
