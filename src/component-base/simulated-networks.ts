import { contains, parseCidr, parseIp } from '../api/ip.js'

/**
 * Returns a function that maps addresses in the simulated CIDRs to loopback. These addresses exist only in API objects, so no traffic
 * may reach real hosts that have them. The mapping grants no access: local-ports/ decides whether a connection may be made.
 */
export function routeToLoopback(networks: readonly string[]): (host: string) => string {
  const simulated = networks.flatMap((network) => parseCidr(network) ?? [])
  return (host) => {
    const ip = parseIp(host)
    return ip && simulated.some((cidr) => contains(cidr, ip)) ? '127.0.0.1' : host
  }
}
