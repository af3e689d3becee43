import { BlockList, isIPv6 } from 'node:net'
import { networkInterfaces } from 'node:os'

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv6(address) ? 'ipv6' : 'ipv4')

/** Returns whether a connection to an IP address ends on this machine. A BlockList also matches the IPv4-mapped form of an address. */
export function isThisMachine(address: string): boolean {
  const own = new BlockList()
  own.addSubnet('127.0.0.0', 8)
  own.addAddress('::1', 'ipv6')
  // A connection to an unspecified address goes to the loopback address.
  own.addAddress('0.0.0.0')
  own.addAddress('::', 'ipv6')
  for (const each of Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []))
    own.addAddress(each.address, familyOf(each.address))
  return own.check(address, familyOf(address))
}
