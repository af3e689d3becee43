/** Determines where a node process connects to for an address of the cluster. */
import type { HostedDeps, LocalPorts } from '../../../../client/hosted.js'
import { routeToLoopback } from '../../../../component-base/simulated-networks.js'
import { isInBlock } from '../../../home/port-allotment.js'
import { connectThrough, isOutsideTunnel } from '../../../linux/container-host/tunnel.js'

/** The tunnel to the node of `--runtime cri`. */
export interface TunnelConfig {
  readonly socket: string
  /** The networks in which the node and its pods have their addresses. */
  readonly networks: readonly string[]
}

/** The facts that decide which ports of this machine are open to the cluster. */
export interface LocalPortsConfig {
  readonly cluster: string
  readonly portBlock: number
  /** The ports of --allow-local-ports. */
  readonly listed: readonly number[]
  /** True for a copy, and for a cluster that was restored without --trust. */
  readonly isUntrusted?: boolean | undefined
  /** The address of the node of `--runtime process`. */
  readonly processNode?: string | undefined
}

export function localPortsOf({ cluster, portBlock, listed, isUntrusted, processNode }: LocalPortsConfig): LocalPorts {
  return {
    isOpen: (port) => isInBlock(port, portBlock) || listed.includes(port),
    howToOpen: (port) => `run "quorate up ${cluster} --allow-local-ports ${[...listed, port].join(',')}"`,
    trustsCaBundles: !isUntrusted,
    processNode,
  }
}

const loopback = '127.0.0.1'

/** Only the node knows which pod addresses are its own. Any other address belongs to a simulated pod, and leads to the loopback address. */
export function nodeNetwork(simulatedNetworks: readonly string[], tunnel: TunnelConfig | undefined): Pick<HostedDeps, 'route' | 'tunnel'> {
  const route = routeToLoopback(simulatedNetworks)
  if (!tunnel) return { route }
  const routeTunneled = routeToLoopback(tunnel.networks)
  const isTunneled = (host: string): boolean => routeTunneled(host) !== host
  return {
    route: (host) => (isTunneled(host) ? host : route(host)),
    async tunnel(host, port, direct) {
      if (!isTunneled(host)) return direct(host, port)
      return connectThrough(tunnel.socket, host, port, false).catch((error: unknown) => {
        if (isOutsideTunnel(error)) return direct(loopback, port)
        throw error
      })
    },
  }
}
