/** The IP families of a local cluster, and its pod and Service networks. */
import { type Cidr, formatIp, type IpFamily, parseCidr } from '../../../api/ip.js'
import { defaultServiceCidrs, ipFamiliesOf, ipFamilyOf, type PerFamily } from '../../../api/ip-families.js'
import type { ClusterSettings } from './settings.js'

/** Each value has one CIDR of each of the cluster's families, separated by a comma, as in kubeadm's configuration. */
export interface Subnets {
  readonly podSubnet: string
  readonly serviceSubnet: string
}

/** Returns the cluster's families. As in Kubernetes, the first Service CIDR determines the primary family, which comes first. */
export function familiesOf({ ipFamily, serviceSubnet }: ClusterSettings = {}): readonly IpFamily[] {
  return serviceSubnet?.split(',').map(ipFamilyOf) ?? ipFamiliesOf(ipFamily)
}

/** Returns the value for each of the cluster's families, in their order. */
export function inFamilyOrder(values: PerFamily<string>, settings: ClusterSettings | undefined): string[] {
  return familiesOf(settings).map((family) => values[family])
}

/** Returns the networks that the settings name, or else the defaults. */
export function subnetsWith(defaultPodCidrs: PerFamily<string>, settings: ClusterSettings | undefined): Subnets {
  return {
    podSubnet: settings?.podSubnet ?? inFamilyOrder(defaultPodCidrs, settings).join(','),
    serviceSubnet: settings?.serviceSubnet ?? inFamilyOrder(defaultServiceCidrs, settings).join(','),
  }
}

/** Returns the cluster IP of the `kubernetes` Service. */
export function apiServiceIp({ serviceSubnet }: Subnets): string {
  const { family, first } = parseCidr(serviceSubnet.split(',')[0] ?? '') as Cidr
  return formatIp({ family, value: first + 1n })
}
