/** The IP families of a cluster, by the names that kind gives them. */
import type { IpFamily } from './ip.js'

export const clusterIpFamilies = ['ipv4', 'ipv6', 'dual'] as const

/** A cluster uses only IPv4, only IPv6, or both (dual-stack). */
export type ClusterIpFamily = (typeof clusterIpFamilies)[number]

export type PerFamily<T> = Readonly<Record<IpFamily, T>>

/** The default pod and Service CIDRs of kind. */
export const kindPodCidrs: PerFamily<string> = { IPv4: '10.244.0.0/16', IPv6: 'fd00:10:244::/56' }
export const kindServiceCidrs: PerFamily<string> = { IPv4: '10.96.0.0/16', IPv6: 'fd00:10:96::/112' }

/** These have room for thousands of simulated nodes. kind's have room for 256. */
export const largePodCidrs: PerFamily<string> = { IPv4: '10.128.0.0/9', IPv6: 'fd00:10:244::/48' }

/** The default Service CIDRs without a kind configuration. The IPv4 one is kubeadm's. */
export const defaultServiceCidrs: PerFamily<string> = { ...kindServiceCidrs, IPv4: '10.96.0.0/12' }

/** Returns the families of a cluster, with the default primary family first. */
export function ipFamiliesOf(choice: ClusterIpFamily = 'ipv4'): readonly IpFamily[] {
  if (choice === 'dual') return ['IPv4', 'IPv6']
  return [choice === 'ipv6' ? 'IPv6' : 'IPv4']
}

/** Returns the family of a valid IP address or CIDR. */
export function ipFamilyOf(text: string): IpFamily {
  return text.includes(':') ? 'IPv6' : 'IPv4'
}

/** Returns the CIDR that contains only this address. */
export function singleAddressCidr(address: string): string {
  return `${address}/${ipFamilyOf(address) === 'IPv6' ? 128 : 32}`
}
