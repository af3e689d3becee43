/**
 * Detects a host that has lost the address for which it was configured. An advertised address, a kubeconfig or a certificate can name a
 * virtual IP, a load balancer or a NAT gateway, so only the settings that need a local address start a finding.
 */
import { contains, parseCidr, parseIp } from '../../../api/ip.js'
import { joinHostPort } from '../../../base/host-port.js'
import { sh } from '../../../base/shell-word.js'
import type { Advice, Check, Finding } from '../../findings/check.js'
import { podOn } from '../../checks/network/addons/addons.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { componentSubject, machineSubject, networkSubject, type Subject, subjectOf } from '../../objects/subject.js'
import { grouped } from '../../objects/workloads.js'
import { type Instance, instancesOn, listFlag, pathOnHost } from '../control-plane/instances.js'
import { addressOf as parseUrl, isLoopback, isWildcard } from '../control-plane/urls.js'
import type { Hosts } from '../host.js'
import { ifReadable, isVisible, perHost, type VisibleHost } from '../per-host.js'
import { coversName, readPem } from '../pki/pem-files.js'
import { request } from '../sockets.js'
import { serverIn } from '../worker/kubeconfig.js'
import { change } from '../worker/kubelet.js'
import { hasIp, type Link, linksOf } from './interfaces.js'
import { addressOf, type NodeContext, nodeContextOf } from './node-context.js'

/** The addresses in a component's flags. */
export const addressesSubject = (component: string, node: string): Subject => ({ ...componentSubject(component, node), kind: 'Addresses' })

/** A setting that names an address of its own host. */
interface Use {
  readonly address: string
  readonly place: string
  readonly kind: 'listens' | 'advertises' | 'node' | 'overlay'
  readonly instance?: Instance
}

const flagKinds = {
  'advertise-address': 'advertises',
  'bind-address': 'listens',
  'listen-client-urls': 'listens',
  'listen-peer-urls': 'listens',
  'advertise-client-urls': 'advertises',
  'initial-advertise-peer-urls': 'advertises',
} as const

export const hostAddress: Check<Hosts> = {
  id: 'host-address',
  area: 'network',
  title: 'hosts that no longer have the IP address in their configuration, and lab nodes whose InternalIP is in another network',
  explanation: {
    reads: "The addresses of each host, its manifests, kubeconfigs and certificates, and the kubelet's flags.",
    manually: "Compare the host's addresses with --node-ip, --advertise-address and the URLs on which etcd listens.",
    commands: ['ip -brief address', 'grep -rE "node-ip|advertise|listen" /var/lib/kubelet/kubeadm-flags.env /etc/kubernetes/manifests'],
  },
  run: perHost(async (host, all) => {
    const { node: name, view } = host
    if (!view.canRun) return []
    const [links, instances, context] = await Promise.all([linksOf({ name, view }), instancesOn(host), nodeContextOf(host, all)])
    if (links.length === 0) return []
    const foreign = [...instances.flatMap(componentUses), ...(context ? nodeUses(context, links) : [])].filter(
      ({ address }) => parseIp(address) && !isLoopback(address) && !isWildcard(address) && !links.some((link) => hasIp(link, address)),
    )
    const findings = grouped(foreign, ({ address }) => address).map(async (uses) => {
      const [{ address }] = uses
      const loss = {
        host,
        context,
        links,
        address,
        uses,
        files: await filesWith(host, instances, address),
        owner: await ownerOf(address, all),
      }
      return (await isLost(loss)) ? findingOf(loss) : []
    })
    return [...(await Promise.all(findings)).flat(), ...(context ? otherNetwork(host, context, links) : [])]
  }),
}

/**
 * Without --node-ip, the kubelet follows the default route, which a second network can take over. Only a lab knows which of a host's
 * addresses is the right one.
 */
function otherNetwork({ address }: VisibleHost, { name, node, kubelet, view }: NodeContext, links: readonly Link[]): readonly Finding[] {
  const internal = node && addressOf(node)
  if (!address || address.includes(':') || !internal || kubelet.flags.get('node-ip')?.value) return []
  const [assigned, used] = [address, internal].map((ip) => links.find((link) => hasIp(link, ip)))
  if (!assigned || !used || assigned === used) return []
  return [
    {
      cause: `the InternalIP of Node ${name} is ${internal} on ${used.ifname}, but the lab reaches that host at ${address} on ${assigned.ifname}`,
      about: [networkSubject('Traffic', name), networkSubject('KubeletPort', name)],
      evidence: ['the kubelet has no --node-ip, so it chose the address itself'],
      remedy: `Set the kubelet's --node-ip on ${name} to ${address}, and restart the kubelet, kube-proxy and the pod network's agent on that node.`,
      commands: [view.command('ip -brief address')],
      isClusterWide: true,
    },
  ]
}

function componentUses(instance: Instance): readonly Use[] {
  return Object.entries(flagKinds).flatMap(([flag, kind]) =>
    listFlag(instance, flag).map((value) => ({
      address: parseUrl(value)?.host ?? value,
      place: `--${flag} in ${instance.file}`,
      kind,
      instance,
    })),
  )
}

function nodeUses({ name, node, kubelet }: NodeContext, links: readonly Link[]): readonly Use[] {
  const overlays = links
    .filter(({ ifname }) => /^(quorate\.|flannel\.|vxlan\.calico)/.test(ifname))
    .map(
      ({ ifname, linkinfo }): Use => ({
        address: linkinfo?.info_data?.local ?? '',
        place: `the VXLAN interface ${ifname}`,
        kind: 'overlay',
      }),
    )
  // A cloud provider can assign addresses that are not on an interface.
  if (kubelet.flags.get('cloud-provider')?.value) return overlays
  const flag = kubelet.flags.get('node-ip')
  return [
    ...(flag?.value.split(',') ?? []).map((address): Use => ({ address, place: `the kubelet's --node-ip in ${flag?.file}`, kind: 'node' })),
    { address: (node && addressOf(node)) ?? '', place: `the InternalIP of Node ${name}`, kind: 'node' },
    ...overlays,
  ]
}

/** Returns the kubeconfigs and serving certificates that name the address. */
async function filesWith({ view }: VisibleHost, instances: readonly Instance[], address: string): Promise<readonly string[]> {
  const kubeconfigs = ['admin', 'kubelet', 'controller-manager', 'scheduler'].map(async (name) => {
    const path = `/etc/kubernetes/${name}.conf`
    return parseUrl(serverIn(await ifReadable(view.file(path))) ?? '')?.host === address ? `the kubeconfig ${path}` : []
  })
  const certificates = instances
    .flatMap((each) =>
      ['tls-cert-file', 'cert-file', 'peer-cert-file'].flatMap((flag) => pathOnHost(each, each.flags.get(flag) ?? '') || []),
    )
    .map(async (path) => {
      const certificate = (await ifReadable(readPem(view, path)))?.certificates[0]
      return certificate && coversName(certificate, address) ? `the certificate ${path}` : []
    })
  return (await Promise.all([...kubeconfigs, ...certificates])).flat()
}

async function ownerOf(address: string, { hosts }: Hosts): Promise<string | undefined> {
  for (const { node: name, view } of hosts.filter(isVisible))
    if ((await ifReadable(linksOf({ name, view })))?.some((link) => hasIp(link, address))) return name
  return undefined
}

/** An address that a host's settings name, and that its interfaces lack. */
interface Loss {
  readonly host: VisibleHost
  readonly context: NodeContext | undefined
  readonly links: readonly Link[]
  readonly address: string
  readonly uses: readonly [Use, ...Use[]]
  readonly files: readonly string[]
  /** The other host that has the address. */
  readonly owner: string | undefined
}

async function isLost({ host: { view }, context, address, uses, files, owner }: Loss): Promise<boolean> {
  const has = (kind: Use['kind']) => uses.some((use) => use.kind === kind)
  if (has('overlay')) return true
  // An address in a single file is a mistake in that file, which component-configuration reports.
  const isRepeated = new Set(uses.map(({ instance }) => instance)).size + files.length > 1
  if (has('listens') && has('advertises') && isRepeated && (await view.file('/proc/sys/net/ipv4/ip_nonlocal_bind'))?.trim() !== '1')
    return true
  if (!has('node')) return false
  // NAT can forward the address to this kubelet.
  const kubeletUrl = `https://${joinHostPort(address, context?.kubelet.setting('port')?.value ?? 10_250)}/healthz`
  return owner !== undefined || (await request(view, kubeletUrl)).failure !== undefined
}

/** Returns the host's addresses in the subnet of the lost one, or else all that are not those of the pod network. */
function successorsOf({ links, address }: Loss): NonNullable<Link['addr_info']> {
  const ip = parseIp(address)
  const all = links
    .filter(({ ifname }) => !/^(lo$|cni|docker|kube-|quorate|flannel|vxlan|tunl|cilium)/.test(ifname))
    .flatMap(({ addr_info = [] }) => addr_info)
    .filter(({ local = '', scope }) => scope === 'global' && parseIp(local)?.family === ip?.family)
  const near = all.filter(({ local, prefixlen }) => {
    const subnet = parseCidr(`${local}/${prefixlen}`)
    return ip && subnet && contains(subnet, ip)
  })
  return near.length > 0 ? near : all
}

function findingOf(loss: Loss): Finding {
  const {
    host: { node },
    address,
    uses,
    files,
    owner,
  } = loss
  const successors = successorsOf(loss)
  const current = successors.flatMap(({ local }) => local ?? [])
  const components = new Set(uses.flatMap(({ instance }) => instance?.component ?? []))
  // A lone flag may have been wrong from the start.
  const lacks = uses.length + files.length > 1 ? 'no longer has' : 'does not have'
  return {
    cause: `${node} ${lacks} the IP address ${address}, which ${uses[0].place} names: its address is now ${current.join(', ') || 'unset'}`,
    about: [
      machineSubject(node),
      ...(['ApiPath', 'Traffic', 'KubeletPort', 'NetworkAgent'] as const).map((kind) => networkSubject(kind, node)),
      ...[...components].flatMap((component) => [componentSubject(component, node), addressesSubject(component, node)]),
    ],
    evidence: [
      successors.some(({ dynamic }) => dynamic)
        ? 'the current address is a lease, so DHCP has probably changed it'
        : "the host's address has changed, or its configuration is wrong",
      ...(owner ? [`${owner} has ${address} now`] : []),
      ...[...uses.slice(1).map(({ place }) => place), ...files].map((place) => `${place} also names ${address}`),
    ],
    ...adviceOf(loss, current),
    isClusterWide: true,
  }
}

/** No command assigns the old address, because another machine may have it by now. */
function adviceOf({ host: { node, view }, context, address, uses }: Loss, [successor, ...others]: readonly string[]): Advice {
  const restore = `If ${address} is free, give it back to ${node} as a static address or a DHCP reservation.`
  const show = view.command('ip -brief address')
  if (!context || uses.some(({ instance }) => instance))
    return {
      remedy: `${restore} Otherwise, replace it in the manifests and in the kubeconfigs of all nodes, reissue the certificates, and update the peer URL of the etcd member.`,
      commands: [show, view.command(sh`grep -rlwF ${address} /etc/kubernetes`)],
    }
  const flag = context.kubelet.flags.get('node-ip')
  const edits =
    flag?.value === address && successor && others.length === 0 ? change({ view, setup: context.kubelet }, flag, successor) : [show]
  const agents = context.networks.flatMap((addon) => podOn(addon, node) ?? []).map((pod) => kubectlOn('delete', subjectOf('Pod', pod)))
  return {
    remedy: `${restore} Otherwise, ${flag ? 'set --node-ip to the new address, and ' : ''}restart the kubelet and the pod network's agent on that node.`,
    commands: [...edits, ...agents],
  }
}
