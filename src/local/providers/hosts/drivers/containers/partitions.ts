/** An engine cannot split its bridge, so each isolated host drops the packets that would cross the partition. */
import { join } from 'node:path'
import { readIfPresent, writeFileAtomically } from '../../../../../base/node/files.js'
import { hostAddresses, virtualIpOf } from '../../addresses.js'
import type { StoredLab } from '../../driver.js'
import type { LabState } from '../../lab-state.js'

const table = 'inet quorate-partition'
const withoutTable = `table ${table}\ndelete table ${table}\n`

/** The number of each isolated host's partition, by the host's name. */
export type Partitions = Readonly<Record<string, number | undefined>>

const fileOf = ({ paths }: StoredLab): string => join(paths.dir, 'partitions.json')

export function readPartitions(lab: StoredLab): Partitions {
  return JSON.parse(readIfPresent(fileOf(lab)) ?? '{}') as Partitions
}

export function writePartitions(lab: StoredLab, partitions: Partitions): void {
  writeFileAtomically(fileOf(lab), JSON.stringify(partitions), { durable: true })
}

/**
 * Returns a host's nftables script. The rules match the neighbor and not the packet's addresses, so they also cover the pods' traffic.
 * `assigned` has the addresses that the engine has given the partition's hosts.
 */
export function partitionRules(state: LabState, partitions: Partitions, host: string, assigned: readonly string[]): string {
  if (partitions[host] === undefined) return withoutTable
  const members = state.hosts.filter(({ name }) => partitions[name] === partitions[host])
  const peers = members.map((member) => hostAddresses(state, member))
  const mayShareVirtualIp = members.length > 1 && members.some(({ role }) => role === 'control-plane')
  const nextHops = [...new Set([...peers.map(({ ip }) => ip), ...assigned]), ...(mayShareVirtualIp ? [virtualIpOf(state)] : [])]
  return `${withoutTable}table ${table} {
  chain incoming {
    type filter hook prerouting priority -450;
    iifname $interface ether saddr != { ${peers.map(({ mac }) => mac).join(', ')} } drop
  }
  chain outgoing {
    type filter hook postrouting priority 450;
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    oifname $interface rt ip nexthop != { ${nextHops.join(', ')} } drop
    oifname $interface rt ip6 nexthop != { ${peers.map(({ ipv6 }) => ipv6).join(', ')} } drop
  }
}
`
}

/** Returns the shell command that loads a file of these rules. It needs the name of the lab's network interface in $interface. */
export function loadRules(file: string): string {
  return `nft --define "interface=$interface" --file ${file}`
}
