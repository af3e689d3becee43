/** Converts the `networking` section of a kind configuration. */
import { type Cidr, parseCidr } from '../../../api/ip.js'
import { isPort } from '../../../api/validation/names.js'
import { nodeNetwork } from '../node-addresses.js'
import type { KindNetworking } from './config-file.js'
import type { Review } from './review.js'

export interface Networking {
  readonly podSubnet: string
  readonly serviceSubnet: string
  readonly noPodNetwork?: true
  /** Undefined for any free port. */
  readonly apiPort: number | undefined
}

/** Each node gets a /24 of the pod subnet. */
const nodePrefix = 24
const onlyIpv4 = 'local clusters use only IPv4'

export function networkingOf(networking: KindNetworking, nodeCount: number, review: Review): Networking {
  reviewUnsupported(networking, review)
  // The defaults are kind's, because manifests written for such a cluster may rely on them.
  const podSubnet = ipv4Subnet('podSubnet', networking.podSubnet, review) ?? '10.244.0.0/16'
  const serviceSubnet = ipv4Subnet('serviceSubnet', networking.serviceSubnet, review) ?? '10.96.0.0/16'
  const [pods, services] = [parseCidr(podSubnet) as Cidr, parseCidr(serviceSubnet) as Cidr]
  if (2 ** (nodePrefix - pods.prefix) < nodeCount)
    review.reject('networking.podSubnet', `${podSubnet} is too small: each of the ${nodeCount} nodes needs a /${nodePrefix}`)
  if (pods.prefix < 8) review.reject('networking.podSubnet', 'must not be larger than a /8')
  if (services.prefix < 12 || services.prefix > 28) review.reject('networking.serviceSubnet', 'must be between a /12 and a /28')
  if (overlap(pods, services)) review.reject('networking.serviceSubnet', `${serviceSubnet} overlaps the pod subnet ${podSubnet}`)
  for (const reserved of [review.capabilities.hosts ? '10.89.0.0/16' : nodeNetwork, '127.0.0.0/8'])
    for (const [field, cidr] of Object.entries({ podSubnet: pods, serviceSubnet: services }))
      if (overlap(cidr, parseCidr(reserved) as Cidr)) review.reject(`networking.${field}`, `overlaps ${reserved}, which the nodes use`)
  const { apiServerPort: port = 0 } = networking
  // kind takes both 0 and -1 for any free port.
  if (port !== 0 && port !== -1 && !isPort(port)) review.reject('networking.apiServerPort', 'must be between 1 and 65535')
  const ownNetwork = networking.disableDefaultCNI && review.capabilities.kubeadm ? { noPodNetwork: true as const } : {}
  return { podSubnet, serviceSubnet, ...ownNetwork, apiPort: port > 0 ? port : undefined }
}

function reviewUnsupported(networking: KindNetworking, review: Review): void {
  const { ipFamily, apiServerAddress, disableDefaultCNI, kubeProxyMode, dnsSearch } = networking
  if (ipFamily && ipFamily !== 'ipv4') review.ignore('networking.ipFamily', onlyIpv4)
  if (apiServerAddress && apiServerAddress !== '127.0.0.1')
    review.ignore('networking.apiServerAddress', 'the API of a local cluster listens only on 127.0.0.1')
  if (disableDefaultCNI && !review.capabilities.kubeadm)
    review.ignore('networking.disableDefaultCNI', 'this runtime always provides the pod network. To install your own, use --runtime hosts')
  if (kubeProxyMode && kubeProxyMode !== 'nftables') review.ignore('networking.kubeProxyMode', 'kube-proxy always uses nftables')
  if (dnsSearch?.length) review.ignore('networking.dnsSearch', "nodes have no search domains. Set them in a pod's dnsConfig")
}

function ipv4Subnet(name: string, text: string | undefined, review: Review): string | undefined {
  const field = `networking.${name}`
  const subnets = (text ? text.split(',') : []).flatMap((part) => {
    const cidr = parseCidr(part.trim())
    if (!cidr) return review.reject(field, `${JSON.stringify(part)} is not a CIDR such as 10.244.0.0/16`)
    return cidr.family === 'IPv4' ? part.trim() : review.ignore(`${field} (${part.trim()})`, onlyIpv4)
  })
  if (subnets.length > 1) review.reject(field, 'must have only one IPv4 subnet')
  return subnets[0]
}

function overlap(one: Cidr, other: Cidr): boolean {
  return one.first <= other.last && other.first <= one.last
}
