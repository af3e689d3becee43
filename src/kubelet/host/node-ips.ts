/** Determines a node's addresses from --node-ip and the host's default routes. */
import { networkInterfaces } from 'node:os'
import { type IpFamily, parseIp } from '../../api/ip.js'
import { QuorateError } from '../../base/errors.js'
import { readIfPresent } from '../../base/node/files.js'

/** Returns the address of each family on the interface of that family's default route. */
export type DefaultAddress = (family: IpFamily) => string | undefined

/** As upstream, 0.0.0.0 and :: select the default address and name the preferred family. Throws QuorateError for an invalid list. */
export function nodeIpsOf(given: readonly string[], defaultOf: DefaultAddress = defaultAddress): readonly string[] {
  const [first, second] = given.map(parseIp)
  if (given.length <= 1) return first?.value === 0n ? defaultNodeIps(first.family, defaultOf) : given
  if (given.length === 2 && first?.value && second?.value && first.family !== second.family) return given
  throw new QuorateError('BadUsage', `--node-ip ${JSON.stringify(given.join(','))} is neither one address nor a dual-stack pair`, {
    remedy: 'Specify one address, or one IPv4 address and one IPv6 address. A pair cannot contain 0.0.0.0 or ::.',
  })
}

/** Returns at most one address, because a node is dual-stack only if --node-ip makes it so. */
export function defaultNodeIps(preferred: IpFamily = 'IPv4', defaultOf: DefaultAddress = defaultAddress): readonly string[] {
  const address = defaultOf(preferred) ?? defaultOf(preferred === 'IPv4' ? 'IPv6' : 'IPv4')
  return address === undefined ? [] : [address]
}

function defaultAddress(family: IpFamily): string | undefined {
  const device = defaultDevice(family, readIfPresent(`/proc/net/${family === 'IPv4' ? 'route' : 'ipv6_route'}`) ?? '')
  // An address with a scope is link-local.
  return networkInterfaces()[device ?? '']?.find((each) => each.family === family && !each.internal && !each.scopeid)?.address
}

/** The columns of the two routing tables in /proc/net. */
const columns = { IPv4: { device: 0, destination: 1, mask: 7, flags: 3 }, IPv6: { device: 9, destination: 0, mask: 1, flags: 8 } }
const routeUp = 1

/** Returns the interface of the first usable default route in a table. */
export function defaultDevice(family: IpFamily, table: string): string | undefined {
  const { device, destination, mask, flags } = columns[family]
  const routes = table.split('\n').map((line) => line.trim().split(/\s+/))
  const isDefault = (route: readonly string[]): boolean =>
    /^0+$/.test(`${route[destination]}${route[mask]}`) && (Number.parseInt(route[flags] ?? '0', 16) & routeUp) !== 0
  return routes.find(isDefault)?.[device]
}
