import type { Check, Finding } from '../../check.js'
import { apiServerEndpoints } from '../../checks/network/addons/addon-kubeconfig.js'
import { usesPodCidr } from '../../checks/network/addons/addons.js'
import { clusterSettings } from '../../checks/network/addons/cluster-settings.js'
import { unlessForbidden } from '../../checks/workload/unless-forbidden.js'
import { networkSubject } from '../../subject.js'
import { clipped } from '../../text.js'
import { grouped } from '../../workloads.js'
import type { Hosts } from '../host.js'
import { unreadable } from '../view.js'
import { type Allowance, type Drop, dropOf, type Packet, type Table } from './firewall-rules.js'
import { parseIptables } from './iptables.js'
import { parseNftables } from './nftables.js'
import { addressOf, jsonOf, type NodeContext, perNode, podAddressOf, podCidrOf, routerOf } from './node-context.js'

/** Traffic that the cluster needs. */
interface Flow {
  readonly name: string
  readonly packet: Packet
  readonly allowances: readonly Allowance[]
  readonly isToKubelet?: true
}

interface VxlanLink {
  readonly ifname: string
  readonly linkinfo?: { readonly info_data?: { readonly port?: number } }
}

const peersMax = 5

export const firewall: Check<Hosts> = {
  id: 'host-firewall',
  area: 'network',
  title: "firewall rules that drop traffic to the kubelet, between pods or on the overlay's port",
  explanation: {
    reads: 'The firewall rules of each host.',
    manually: "On the host, look for rules that drop or reject forwarded packets, port 10250 or the overlay's port.",
    commands: ['iptables-save', 'nft list ruleset'],
  },
  run: perNode(async (context) => {
    if (!context.node) return []
    const [tables, flows] = await Promise.all([tablesOf(context), flowsOf(context)])
    const blocked = flows.flatMap((flow) => [dropOf(tables, flow.packet) ?? []].flat().map((drop) => ({ flow, drop })))
    return grouped(blocked, ({ drop }) => culpritOf(drop)).map((group) =>
      findingOf(
        context,
        group[0].drop,
        group.map(({ flow }) => flow),
      ),
    )
  }),
}

async function tablesOf({ name, view }: NodeContext): Promise<readonly Table[]> {
  const [iptables, nft] = await Promise.all([
    view.run(['iptables-save', '-t', 'filter']),
    view.run(['nft', '--json', '--terse', 'list', 'ruleset']),
  ])
  if (iptables.code !== 0 && nft.code !== 0)
    throw unreadable(
      `cannot list the firewall rules of ${name}: ${clipped(iptables.stderr || nft.stderr) || 'iptables and nft are not installed'}`,
    )
  // iptables comes first, because nft lists its rules too but cannot show their extensions.
  return [parseIptables(iptables.stdout), ...(nft.code === 0 ? parseNftables(nft.stdout) : [])]
}

async function flowsOf(context: NodeContext): Promise<readonly Flow[]> {
  const { node, api, peers, networks } = context
  const address = node && addressOf(node)
  if (!node || !address || !api) return []
  const [routeTo, links, slice, settings] = await Promise.all([
    routerOf(context),
    jsonOf<readonly VxlanLink[]>(context, ['ip', '-json', '-details', 'link', 'show', 'type', 'vxlan']),
    unlessForbidden(apiServerEndpoints(api)),
    unlessForbidden(clusterSettings(api)),
  ])
  const incoming = (source: string, protocol: Packet['protocol'], port: number): Packet => ({
    hook: 'input',
    protocol,
    port,
    source,
    destination: address,
    inDevice: source === address ? 'lo' : routeTo(source)?.dev,
  })
  const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 10250
  const toKubelet = (slice?.endpoints ?? [])
    .flatMap(({ addresses }) => addresses)
    .map(
      (source): Flow => ({
        name: `connections to the kubelet's port ${port}`,
        packet: incoming(source, 'tcp', port),
        allowances: [{ protocol: 'tcp', port }],
        isToKubelet: true,
      }),
    )
  // Rules often name the pods' bridge, which a node has only after its first pod.
  const hasBridge = routeTo(podAddressOf(node))?.dst === podCidrOf(node)
  const ownPod = hasBridge && networks.some(usesPodCidr) ? podAddressOf(node) : undefined
  const podNetwork = settings?.podSubnet?.split(',').find((cidr) => !cidr.includes(':')) ?? podCidrOf(node) ?? ''
  const forwarded = (name: string, source: string, destination: string, to: Pick<Packet, 'protocol' | 'port'>): Flow => ({
    name,
    packet: { ...to, hook: 'forward', source, destination, inDevice: routeTo(source)?.dev, outDevice: routeTo(destination)?.dev },
    allowances: [{ source: podNetwork }, { destination: podNetwork }],
  })
  const toPeers = peers.slice(0, peersMax).flatMap((peer): readonly Flow[] => {
    const [peerAddress, peerPod] = [addressOf(peer), podAddressOf(peer)]
    if (!peerAddress || !peerPod || !ownPod) return []
    const port = links.find(({ ifname }) => ifname === routeTo(peerPod)?.dev)?.linkinfo?.info_data?.port
    const overlay: readonly Packet[] = port
      ? [
          incoming(peerAddress, 'udp', port),
          { hook: 'output', protocol: 'udp', port, source: address, destination: peerAddress, outDevice: routeTo(peerAddress)?.dev },
        ]
      : []
    return [
      forwarded('forwarded traffic from its pods', ownPod, peerPod, { protocol: 'tcp' }),
      forwarded('forwarded traffic to its pods', peerPod, ownPod, { protocol: 'tcp' }),
      forwarded('the DNS queries of its pods', ownPod, peerPod, { protocol: 'udp', port: 53 }),
      ...overlay.map((packet) => ({
        name: `the pod network's VXLAN traffic on port ${port}/UDP`,
        packet,
        allowances: [{ protocol: 'udp', port: packet.port ?? 0 }],
      })),
    ]
  })
  return [...toPeers, ...toKubelet]
}

const culpritOf = ({ rule, chain }: Drop): string => rule?.text ?? chain.dropPolicy ?? ''

function findingOf({ name, view }: NodeContext, drop: Drop, flows: readonly Flow[]): Finding {
  const { table, chain, rule } = drop
  const distinct = grouped(flows, (flow) => flow.name).map(([flow]) => flow)
  // Deleting a rule that matches everything would open the host to all traffic.
  const isSpecific = rule !== undefined && rule.conditions.length > 0
  const allowing = distinct.flatMap(({ allowances }) => allowances.map((each) => table.allowScript(chain.name, each)))
  return {
    cause: `the firewall on ${name} drops ${distinct[0]?.name}: ${culpritOf(drop)}`,
    about: distinct.map(({ isToKubelet }) => networkSubject(isToKubelet ? 'KubeletPort' : 'Traffic', name)),
    evidence: distinct.map(
      ({ name, packet }) => `chain ${chain.name} does not accept ${name}, such as from ${packet.source} to ${packet.destination}`,
    ),
    remedy: `${isSpecific ? 'Delete the rule' : 'Accept that traffic'}. Make the same change in the firewall's saved configuration.`,
    commands: (isSpecific ? [rule.deleteScript] : [...new Set(allowing)]).map(view.command),
    // The API server can also reach kubelets through a tunnel, so only a failed request proves that fault.
    ...(flows.every(({ isToKubelet }) => isToKubelet) ? { isLatent: true } : {}),
  }
}
