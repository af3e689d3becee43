/** Converts the `networking` section of a kind configuration. */
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { isIp, isPort, mustBeSearchDomain } from '../../../api/validation/names.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import type { ClusterSettings } from '../layout/settings.js'
import type { Subnets } from '../layout/subnets.js'
import type { KindNetworking } from './config-file.js'
import { onPrograms } from './impacts.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'
import { kindSubnets } from './subnets.js'

export interface Networking extends Subnets, Pick<ClusterSettings, 'noPodNetwork' | 'noKubeProxy' | 'apiAddress' | 'dnsSearch'> {
  /** Undefined for any free port. */
  readonly apiPort: number | undefined
}

/** Returns the section with the subnets that patches of the ClusterConfiguration set, which replace the section's own. */
export function withPatchedSubnets(networking: KindNetworking, clusterFields: readonly PatchField[]): KindNetworking {
  const subnet = (name: 'podSubnet' | 'serviceSubnet'): string =>
    String(clusterFields.find(({ path }) => path === `networking.${name}`)?.value ?? networking[name] ?? '')
  return { ...networking, podSubnet: subnet('podSubnet'), serviceSubnet: subnet('serviceSubnet') }
}

export function networkingOf(networking: KindNetworking, nodeCount: number, review: Review): Networking {
  reviewUnsupported(networking, review)
  const subnets = kindSubnets(networking, nodeCount, review)
  const { apiServerPort: port = 0 } = networking
  // kind takes both 0 and -1 for any free port.
  if (port !== 0 && port !== -1 && !isPort(port)) review.reject('networking.apiServerPort', 'must be between 1 and 65535')
  const ownNetwork = networking.disableDefaultCNI && review.capabilities.kubeadm ? { noPodNetwork: true as const } : {}
  return {
    ...subnets,
    ...ownNetwork,
    ...apiAddressOf(networking, review),
    ...kubeProxyOf(networking, review),
    ...dnsSearchOf(networking, review),
    apiPort: port > 0 ? port : undefined,
  }
}

function apiAddressOf({ apiServerAddress: address }: KindNetworking, review: Review): Pick<Networking, 'apiAddress'> {
  const field = 'networking.apiServerAddress'
  if (!address || address === '127.0.0.1') return {}
  if (!review.hasEngine) review.ignore(field, 'the API listens only on 127.0.0.1. For another address, use --driver docker', changesResult)
  else if (!isIp(address)) review.reject(field, 'must be an IP address')
  else return { apiAddress: address }
  return {}
}

function kubeProxyOf({ kubeProxyMode: mode }: KindNetworking, review: Review): Pick<Networking, 'noKubeProxy'> {
  const field = 'networking.kubeProxyMode'
  if (mode === 'none' && review.capabilities.kubeadm) return { noKubeProxy: true }
  const reason = 'this runtime always provides Services. To replace kube-proxy, use a lab (--driver docker)'
  if (mode === 'none') review.ignore(field, reason, onPrograms(review))
  return {}
}

function reviewUnsupported({ disableDefaultCNI }: KindNetworking, review: Review): void {
  if (disableDefaultCNI && !review.capabilities.kubeadm)
    review.ignore(
      'networking.disableDefaultCNI',
      'this runtime always provides the pod network. To install your own, use a lab (--driver docker)',
      changesResult,
    )
}

/** As in kind, an empty list removes the search domains that the engine would give the nodes. */
function dnsSearchOf({ dnsSearch }: KindNetworking, review: Review): Pick<Networking, 'dnsSearch'> {
  const field = 'networking.dnsSearch'
  if (!dnsSearch) return {}
  if (review.hasEngine) {
    for (const [index, domain] of dnsSearch.entries())
      if (FieldErrors.collect((errors) => mustBeSearchDomain(errors, field, domain.toLowerCase())).length > 0)
        review.reject(`${field}[${index}]`, `${JSON.stringify(domain)} is not a domain name`)
    return { dnsSearch }
  } else
    review.ignore(
      field,
      "only nodes in Docker or Podman take search domains. Use --driver docker, or set them in a pod's dnsConfig",
      onPrograms(review),
    )
  return {}
}
