/** The base chains, which are attached to netfilter hooks, and the pod CIDR sets that they use. */
import type { IpFamily } from '../../api/ip.js'
import { holdChain, isolationMap, knownSet, selfSet } from '../policy/policies.js'
import type { Ruleset } from './ruleset.js'

export interface BaseOptions {
  readonly families: readonly IpFamily[]
  readonly bridge: string
  readonly masquerade: boolean
  readonly policies: boolean
}

const words = {
  IPv4: { field: 'ip', type: 'ipv4_addr', multicast: '224.0.0.0/4', suffix: '4' },
  IPv6: { field: 'ip6', type: 'ipv6_addr', multicast: 'ff00::/8', suffix: '6' },
} as const

/** Returns the name of the set of this node's pod CIDRs. */
export const localRanges = (family: IpFamily) => `local-ranges-${words[family].suffix}`
/** Returns the name of the set of all nodes' pod CIDRs. */
export const podRanges = (family: IpFamily) => `pod-ranges-${words[family].suffix}`

export function defineBaseSets(ruleset: Ruleset, families: readonly IpFamily[]): void {
  for (const family of families)
    for (const name of [localRanges(family), podRanges(family)]) ruleset.define({ name, type: words[family].type, interval: true })
}

export function baseChains(options: BaseOptions): string {
  const { families, masquerade, policies } = options
  const lines: string[] = []
  if (policies) lines.push('chain forward {', 'type filter hook forward priority filter; policy accept;', ...forward(options), '}')
  if (masquerade) {
    lines.push('chain postrouting {', 'type nat hook postrouting priority srcnat; policy accept;')
    for (const family of families) {
      const { field, multicast } = words[family]
      const leaves = `${field} daddr != @${podRanges(family)} ${field} daddr != ${multicast}`
      lines.push(`${field} saddr @${localRanges(family)} ${leaves} counter masquerade fully-random`)
    }
    lines.push('}')
  }
  return lines.join('\n')
}

/**
 * Filters forwarded packets, including bridged ones (bridge-nf-call-iptables). Traffic between a pod and its own node, such as probes, is
 * not forwarded and so is always allowed. Replies are allowed through conntrack. The original direction is checked for every packet, so
 * that a new policy also applies to existing connections.
 */
function forward({ families, bridge }: BaseOptions): string[] {
  const lines = [
    'ct state established ct direction reply accept',
    'ct state related accept',
    // Pods on one bridge need neighbor discovery (RFC 4861) for any IPv6 traffic.
    'icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } accept',
    // Policies match only pod IPs, so pods on one bridge could bypass them with link-local addresses.
    `iifname "${bridge}" ip6 saddr fe80::/10 counter drop`,
  ]
  for (const family of families) {
    const { field } = words[family]
    lines.push(`${field} saddr . ${field} daddr @${selfSet(family)} accept`)
  }
  for (const [direction, side] of [
    ['egress', 'saddr'],
    ['ingress', 'daddr'],
  ] as const)
    for (const family of families) {
      const address = `${words[family].field} ${side}`
      lines.push(`${address} vmap @${isolationMap(direction, family)}`)
      lines.push(`${address} @${localRanges(family)} ${address} != @${knownSet(family)} jump ${holdChain(direction)}`)
    }
  return lines
}
