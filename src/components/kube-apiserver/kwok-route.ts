/** Keeps the API server of a local cluster away from the addresses of kwok nodes and their pods, which can lie in any network. */
import { isKwokAddress } from '../../api/simulation.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { ServerAccess } from '../../apiserver/access.js'
import { resources } from '../../client/resources.js'

const loopback = '127.0.0.1'

/** Returns the loopback address in place of such an address, and any other host unchanged. */
export function routeKwokAddress(host: string, access: Pick<ServerAccess, 'lister'>): string {
  if (host === loopback) return host
  return isKwokAddress(host, access.lister<Node>(resources.nodes).list(), () => access.lister<Pod>(resources.pods).list()) ? loopback : host
}
