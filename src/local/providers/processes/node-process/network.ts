/** Determines where a node process connects to for an address of the cluster. */
import type { HostedDeps } from '../../../../client/hosted.js'
import { routeToLoopback } from '../../../../component-base/simulated-networks.js'
import { connectThrough, connectTo, isOutsideTunnel } from '../../../linux/container-host/tunnel.js'

/** The tunnel to the node of `--runtime cri`. */
export interface TunnelConfig {
  readonly socket: string
  /** The networks in which the node and its pods have their addresses. */
  readonly networks: readonly string[]
}

const loopback = '127.0.0.1'

/** Only the node knows which pod addresses are its own. Any other address belongs to a simulated pod, and leads to the loopback address. */
export function nodeNetwork(simulatedNetworks: readonly string[], tunnel: TunnelConfig | undefined): Pick<HostedDeps, 'route' | 'dial'> {
  const route = routeToLoopback(simulatedNetworks)
  if (!tunnel) return { route }
  const routeTunneled = routeToLoopback(tunnel.networks)
  const isTunneled = (host: string): boolean => routeTunneled(host) !== host
  return {
    route: (host) => (isTunneled(host) ? host : route(host)),
    async dial(host, port) {
      if (!isTunneled(host)) return connectTo(host, port, false)
      return connectThrough(tunnel.socket, host, port, false).catch((error: unknown) => {
        if (isOutsideTunnel(error)) return connectTo(loopback, port, false)
        throw error
      })
    },
  }
}
