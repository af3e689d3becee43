/** Generates the node's CNI configuration from its pod CIDRs, using the standard plugins. */
import type { PodCidr } from '../network-node.js'

export const conflistName = '10-quorate.conflist'
/** The file of `closedConflist`. It sorts before the files of all networks. */
export const closedConflistName = '0-quorate-handover.conflist'
export const cniNetworkName = 'quorate'
/** The version of the CNI specification that the configuration uses. */
export const cniVersion = '1.0.0'
/** Plugins that the configuration names, and the one that runtimes add themselves. */
export const pluginsNeeded: readonly string[] = ['bridge', 'host-local', 'portmap', 'loopback']

const portmap = { type: 'portmap', capabilities: { portMappings: true } } as const

export interface ConflistOptions {
  readonly bridge: string
  readonly podCidrs: readonly PodCidr[]
  readonly mtu: number
  /** The directory of assigned addresses. A reboot must empty it, because a reboot also removes all pods from the network. */
  readonly leases: string
  /** The loopback range of a local cluster's LoadBalancers. */
  readonly loadBalancerRange?: string | undefined
}

/** Returns the file's contents, which are deterministic. */
export function conflist({ bridge, podCidrs, mtu, leases, loadBalancerRange }: ConflistOptions): string {
  // Quorate's kubelet connects a pod to this range. Under upstream's, this route makes a call fail that would reach the pod itself.
  const hasRoute = loadBalancerRange !== undefined && podCidrs.some(({ family }) => family === 'IPv4')
  const list = {
    cniVersion,
    name: cniNetworkName,
    plugins: [
      {
        type: 'bridge',
        bridge,
        isGateway: true,
        isDefaultGateway: true,
        // The bridge may still have an address from the node's previous pod CIDR.
        forceAddress: true,
        // Traffic from a pod to itself through a Service returns on the same bridge port.
        hairpinMode: true,
        // The agent's nftables table masquerades traffic that leaves the cluster.
        ipMasq: false,
        mtu,
        ipam: {
          type: 'host-local',
          dataDir: leases,
          ranges: podCidrs.map(({ text }) => [{ subnet: text }]),
          ...(hasRoute ? { routes: [{ dst: loadBalancerRange }] } : {}),
        },
      },
      portmap,
    ],
  }
  return `${JSON.stringify(list, null, 2)}\n`
}

/**
 * Returns a configuration that can disconnect pods from the built-in network, but connects none. Its only address is the gateway's, which
 * the host-local plugin never assigns. The plugin releases addresses by sandbox, whatever the range is.
 */
export function closedConflist({ bridge, leases }: Pick<ConflistOptions, 'bridge' | 'leases'>): string {
  const address = '192.0.2.1'
  const ranges = [[{ subnet: '192.0.2.0/30', gateway: address, rangeStart: address, rangeEnd: address }]]
  const plugins = [{ type: 'bridge', bridge, ipam: { type: 'host-local', dataDir: leases, ranges } }, portmap]
  return `${JSON.stringify({ cniVersion, name: cniNetworkName, plugins }, null, 2)}\n`
}

/** Returns whether a runtime would load a file of this name, which the built-in network did not write. */
export function isOtherConfig(name: string): boolean {
  return /\.(conf|conflist|json)$/.test(name) && name !== conflistName && name !== closedConflistName
}
