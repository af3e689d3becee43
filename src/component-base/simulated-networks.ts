import { BlockList, isIPv4 } from 'node:net'

/**
 * Returns a function that maps addresses in the simulated IPv4 CIDRs to loopback. These addresses exist only in API objects, so no traffic
 * may reach real hosts that have them. The mapping also makes a locally running webhook reachable through the Service of its simulated
 * pods.
 */
export function routeToLoopback(networks: readonly string[]): (host: string) => string {
  const simulated = new BlockList()
  for (const network of networks) {
    const [address = '', bits = '32'] = network.split('/')
    simulated.addSubnet(address, Number(bits))
  }
  return (host) => (isIPv4(host) && simulated.check(host) ? '127.0.0.1' : host)
}
