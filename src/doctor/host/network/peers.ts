/** Compares the network interfaces of the hosts. A setting can be valid on each host and still break the traffic between them. */
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { networkSubject, type Subject } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import { isVisible, readEach, unlessPartial, type VisibleHost } from '../per-host.js'
import { hasIp, type Link, linksOf } from './interfaces.js'
import { addressOf, type NodeContext, nodeContextOf, podAddressOf, routerOf } from './node-context.js'

interface Peer extends NodeContext {
  readonly links: readonly Link[]
  /** The link that has the Node's InternalIP. */
  readonly uplink: Link
  /** The size of a pod's largest packet when it leaves the host, or 0 if the host has no pods. */
  readonly packetBytes: number
}

/** The overhead of VXLAN over IPv4. */
const tunnelBytes = 50

export const peers: Check<Hosts> = {
  id: 'host-peers',
  area: 'network',
  title: 'hosts whose MTU is too small for the pods of other nodes, or that share the address of a Node',
  explanation: {
    reads: 'The interfaces and routes of all hosts, and the addresses of the nodes.',
    manually: "Compare the MTU and the addresses of the hosts' interfaces with each other, and with the INTERNAL-IP of each node.",
    commands: ['ip address', 'kubectl get nodes -o wide'],
  },
  async run(hosts) {
    const { values, errors } = await readEach(hosts.hosts.filter(isVisible).map((host) => peerOf(host, hosts)))
    const all = values.filter((peer) => peer !== undefined).sort((a, b) => a.name.localeCompare(b.name))
    const findings = all.flatMap((peer) => [...sharedAddress(peer, all), ...smallMtu(peer, all)])
    return unlessPartial(findings, errors)
  },
}

const pathsOf = ({ name }: Peer): readonly Subject[] => [networkSubject('Traffic', name), networkSubject('KubeletPort', name)]

async function peerOf(host: VisibleHost, hosts: Hosts): Promise<Peer | undefined> {
  const context = await nodeContextOf(host, hosts)
  if (!context) return undefined
  const { node, peers: others } = context
  if (!node || !others[0]) return undefined
  const links = await linksOf(context)
  const uplink = links.find((link) => hasIp(link, addressOf(node)))
  if (!uplink) return undefined
  const podMtus = links
    .filter((link) => link !== uplink && link.link_netnsid !== undefined && !link.addr_info?.some(isIpv4))
    .map(({ mtu }) => mtu)
  const device = (await routerOf(context))(podAddressOf(others[0]))?.dev
  const overhead = links.some(({ ifname, linkinfo }) => ifname === device && linkinfo?.info_kind === 'vxlan') ? tunnelBytes : 0
  return { ...context, links, uplink, packetBytes: podMtus.length > 0 ? Math.min(Math.max(...podMtus) + overhead, uplink.mtu) : 0 }
}

const isIpv4 = ({ local = '' }: { readonly local?: string }): boolean => local.includes('.')

/** Finds an InternalIP that another host has too, such as that of the NAT interface in every VirtualBox VM. */
function sharedAddress(peer: Peer, all: readonly Peer[]): readonly Finding[] {
  const address = peer.node && addressOf(peer.node)
  const other = all.find((each) => each !== peer && each.links.some((link) => hasIp(link, address)))
  if (!other) return []
  return [
    {
      cause: `the InternalIP of Node ${peer.name} is ${address}, but ${other.name} has the same address`,
      about: [...pathsOf(peer), ...pathsOf(other)],
      evidence: [`traffic from ${other.name} to the kubelet and the pods of ${peer.name} never leaves ${other.name}`],
      remedy: `Set the kubelet's --node-ip on ${peer.name} to an address that only this host has, and restart the kubelet.`,
      commands: [peer.view.command('ip -brief address')],
      isClusterWide: true,
    },
  ]
}

function smallMtu(peer: Peer, all: readonly Peer[]): readonly Finding[] {
  const { ifname, mtu } = peer.uplink
  const sender = all.find(({ packetBytes }) => packetBytes > mtu)
  if (!sender) return []
  return [
    {
      cause: `${ifname} on ${peer.name} has the MTU ${mtu}, but the pods of ${sender.name} send it packets of up to ${sender.packetBytes} bytes`,
      about: [...pathsOf(peer), ...pathsOf(sender)],
      evidence: [
        `${sender.uplink.ifname} on ${sender.name} has the MTU ${sender.uplink.mtu}`,
        'small packets arrive, and full-size ones are dropped',
      ],
      remedy:
        'If the network allows it, give the hosts the same MTU, also in their network configuration. Otherwise, lower the MTU of the pod network.',
      commands: [peer.view.command(sh`ip link set ${ifname} mtu ${String(sender.uplink.mtu)}`)],
      confidence: 'likely',
      symptom: 'setting',
      isClusterWide: true,
    },
  ]
}
