/** Turns a path into the packets that the firewall of one host sees. */
import { ipFamilyOf } from '../../../../api/ip-families.js'
import { hasIp } from '../interfaces.js'
import type { End, Path } from './path.js'
import type { Packet, Ports, Socket } from './rules.js'
import type { Station } from './stations.js'

const anyPort: Ports = [1, 65_535]
/** The default of net.ipv4.ip_local_port_range. */
const ephemeralPorts: Ports = [32_768, 60_999]

/** Returns the first packet of a connection at each hook that it passes, followed by the reply. */
export function packetsOf({ from, to, protocol = 'tcp', port, service, isOneWay }: Path, here: Station): readonly Packet[] {
  const client = { ...from, ports: ephemeralPorts }
  const server = { ...to, ports: port === undefined ? anyPort : ([port, port] as const) }
  const isHost = ({ node, isPod }: End) => node === here.node && !isPod

  function devicesToward(far: End, near: End): readonly string[] {
    if (isHost(far)) return isHost(near) ? ['lo'] : []
    const routed = far.addresses.flatMap((address) => here.routeTo(address)?.dev ?? [])
    if (!isHost(near) || far.isPod || routed.length === 0) return routed
    // A VPN can route with a table of its own, so the interface that has the host's address is another candidate.
    const holders = here.links.filter((link) => link.ifname !== 'lo' && near.addresses.some((address) => hasIp(link, address)))
    return [...routed, ...holders.map(({ ifname }) => ifname)]
  }

  function travel(source: End & Socket, destination: End & Socket, state: Packet['state']): readonly Packet[] {
    const leaving = isHost(source) ? (['output', 'postrouting'] as const) : []
    const arriving = isHost(destination) ? (['prerouting', 'input'] as const) : []
    const hooks = isHost(source) || isHost(destination) ? [...leaving, ...arriving] : (['prerouting', 'forward', 'postrouting'] as const)
    // In prerouting, a reply to a pod can still have its masqueraded address.
    return hooks
      .filter((hook) => hook !== 'prerouting' || state === 'new' || !destination.isPod)
      .map((hook) => ({
        family: ipFamilyOf(to.addresses[0] ?? ''),
        hook,
        protocol,
        state,
        source,
        destination,
        service: service && service.node === here.node ? { addresses: [service.address], ports: [service.port, service.port] } : undefined,
        isFromPod: source.isPod === true,
        inDevices: devicesToward(source, destination),
        outDevices: hook === 'prerouting' ? [] : devicesToward(destination, source),
      }))
  }

  return [...travel(client, server, 'new'), ...(isOneWay ? [] : travel(server, client, 'established'))]
}
