import { BlockList, isIPv4 } from 'node:net'

/**
 * Maps a host to the one to dial. Addresses of these networks (IPv4, "10.128.0.0/9") exist in the cluster's objects alone: what listens
 * there listens on this machine's loopback address, on the same port. So nothing goes out to strangers who really have such an address,
 * and a webhook that its developer runs here is found behind the Service of its simulated pods.
 */
export function routeToLoopback(networks: readonly string[]): (host: string) => string {
  const simulated = new BlockList()
  for (const network of networks) {
    const [address = '', bits = '32'] = network.split('/')
    simulated.addSubnet(address, Number(bits))
  }
  return (host) => (isIPv4(host) && simulated.check(host) ? '127.0.0.1' : host)
}
