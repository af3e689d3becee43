/** Converts the `networking` section of a kind configuration. */
import { isPort } from '../../../api/validation/names.js'
import type { Subnets } from '../layout/subnets.js'
import type { KindNetworking } from './config-file.js'
import type { Review } from './review.js'
import { kindSubnets } from './subnets.js'

export interface Networking extends Subnets {
  readonly noPodNetwork?: true
  /** Undefined for any free port. */
  readonly apiPort: number | undefined
}

export function networkingOf(networking: KindNetworking, nodeCount: number, review: Review): Networking {
  reviewUnsupported(networking, review)
  const subnets = kindSubnets(networking, nodeCount, review)
  const { apiServerPort: port = 0 } = networking
  // kind takes both 0 and -1 for any free port.
  if (port !== 0 && port !== -1 && !isPort(port)) review.reject('networking.apiServerPort', 'must be between 1 and 65535')
  const ownNetwork = networking.disableDefaultCNI && review.capabilities.kubeadm ? { noPodNetwork: true as const } : {}
  return { ...subnets, ...ownNetwork, apiPort: port > 0 ? port : undefined }
}

function reviewUnsupported(networking: KindNetworking, review: Review): void {
  const { apiServerAddress, disableDefaultCNI, kubeProxyMode, dnsSearch } = networking
  if (apiServerAddress && apiServerAddress !== '127.0.0.1')
    review.ignore('networking.apiServerAddress', 'the API of a local cluster listens only on 127.0.0.1')
  if (disableDefaultCNI && !review.capabilities.kubeadm)
    review.ignore('networking.disableDefaultCNI', 'this runtime always provides the pod network. To install your own, use --runtime hosts')
  if (kubeProxyMode && kubeProxyMode !== 'nftables') review.ignore('networking.kubeProxyMode', 'kube-proxy always uses nftables')
  if (dnsSearch?.length) review.ignore('networking.dnsSearch', "nodes have no search domains. Set them in a pod's dnsConfig")
}
