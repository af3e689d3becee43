import { isIP } from 'node:net'
import type { Pod } from '../api/types/core-v1.js'
import type { ServerAccess } from '../apiserver/access.js'
import type { LocalPorts } from '../client/hosted.js'
import { resources } from '../client/resources.js'
import { routeToLoopback } from '../component-base/simulated-networks.js'
import { routeKwokAddress } from '../components/kube-apiserver/kwok-route.js'
import type { ClusterOptions } from './options.js'

export function localPortsOf({ allowLocalPorts = [], contents }: ClusterOptions & { readonly contents?: unknown }): LocalPorts {
  return {
    isOpen: (port) => allowLocalPorts.includes(port),
    howToOpen: (port) => `add ${port} to the option allowLocalPorts of startCluster`,
    trustsCaBundles: contents === undefined,
  }
}

/**
 * Returns a function that maps the address of a simulated pod to 127.0.0.1, because a real host on the user's network may have that
 * address. Pods on the host network, or on a node without a pod CIDR, have addresses outside `podCidrs`.
 */
export function routeSimulatedPods(podCidrs: readonly string[], access: ServerAccess): (host: string) => string {
  const routePodCidrs = routeToLoopback(podCidrs)
  const pods = access.lister<Pod>(resources.pods)
  return (host) => {
    const routed = routePodCidrs(host)
    if (!isIP(routed) || routed.startsWith('127.') || routed === '::1') return routed
    const isPod = pods.list().some(({ status }) => status?.podIP === host || status?.podIPs?.some(({ ip }) => ip === host))
    return isPod ? '127.0.0.1' : routeKwokAddress(host, access)
  }
}
