/** Explains a control plane endpoint that does not respond although an API server does: the virtual IP or the load balancer is at fault. */
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { componentSubject, machineSubject, processSubject } from '../../objects/subject.js'
import { hasWorkingEndpoint, type Hosts } from '../host.js'
import { coversName, readPem } from '../pki/pem-files.js'
import { pkiDirectory } from '../pki/roles.js'
import { cannotReach } from '../sockets.js'
import { unitOn } from '../systemd.js'
import { serverIn } from '../worker/kubeconfig.js'
import { editScript, lineOf, replaceField, replaceText, setFlag } from './edits.js'
import { allInstances, type Instance, mostFrequent } from './instances.js'
import { type Manifest, manifestFiles, manifestPathOf } from './manifests.js'
import { movedManifest } from './moved-manifest.js'
import { type Address, addressOf } from './urls.js'
import { assignsVirtualIp, duplicateHolders, holdersOf, virtualIpPods } from './virtual-ip.js'

export const apiEndpoint: Check<Hosts> = {
  id: 'api-endpoint',
  area: 'control-plane',
  title: 'a virtual IP or load balancer that does not lead to the API servers, and a virtual IP on several hosts',
  explanation: {
    reads: "The cluster's endpoint, the hosts' addresses, and the manifests of the API servers and of the load balancer.",
    manually: 'Request the health of each API server directly, then through the endpoint.',
    commands: ['curl -k https://SERVER:PORT/livez'],
  },
  async run(hosts) {
    const servers = (await allInstances(hosts)).filter(({ component, view }) => component === 'kube-apiserver' && view.canRun)
    const kubeconfigs = await Promise.all(servers.map(({ view }) => view.file('/etc/kubernetes/admin.conf')))
    const endpoint = addressOf(mostFrequent(kubeconfigs.map(serverIn)) ?? '')
    if (!endpoint || servers.some(({ flags }) => flags.get('advertise-address') === endpoint.host)) return []
    const holders = await holdersOf(servers, endpoint.host)
    if (holders && holders.length > 1) return [duplicateHolders(holders, endpoint.host)]
    const lacksHolder = holders?.length === 0 && (hosts.cluster !== undefined || (await assignsVirtualIp(servers)))
    // The doctor can reach the API without the virtual IP, as through the gateway of a lab.
    return hasWorkingEndpoint(hosts) && !lacksHolder ? [] : deadEndpoint(hosts, servers, endpoint, lacksHolder)
  },
}

async function deadEndpoint(hosts: Hosts, servers: readonly Instance[], endpoint: Address, lacksHolder: boolean): Promise<Finding[]> {
  const ready = servers.filter(({ host }) => host.components.some(({ name, isServing }) => name === 'kube-apiserver' && isServing))
  const [first] = ready
  if (!first) return []
  // An address that the API server's certificate lacks is a mistake in the kubeconfig.
  const [certificate] = (await readPem(first.view, `${pkiDirectory}/apiserver.crt`)).certificates
  if (certificate && !coversName(certificate, endpoint.host)) return []
  const reachable = await Promise.all(ready.map(async ({ view }) => !(await cannotReach(view, endpoint.host, endpoint.port || '443'))))
  if (reachable.includes(true)) return []
  const reasons = (await Promise.all(ready.map((server) => reasonOn(server, endpoint)))).filter((reason) => reason !== undefined)
  const nodes = ready.map(({ host }) => host.node)
  // The doctor may see only some of the hosts, so it names those that it has read.
  const missing = lacksHolder ? [`no host holds the virtual IP among ${servers.map(({ host }) => host.node).join(', ')}`] : []
  const why = reasons.length > 0 ? reasons.map(({ cause }) => cause).join('; ') : missing[0]
  const suspects = [
    // kube-vip and earlier releases follow a Lease, which cannot be renewed while the store rejects writes.
    processSubject('store'),
    ...hosts.hosts.flatMap(({ node, role, isolation }) => (isolation && role === 'control-plane' ? machineSubject(node) : [])),
    ...nodes.flatMap((node) => [machineSubject(node), ...virtualIpPods.map((name) => componentSubject(name, node))]),
  ]
  const remedy = lacksHolder
    ? 'Read the log of the static pod that assigns the virtual IP, under /var/log/pods on a control plane node.'
    : 'Check the load balancer and its backends, or the program that assigns the virtual IP.'
  return [
    {
      cause: `the control plane endpoint ${endpoint.host}:${endpoint.port} does not respond${why ? `: ${why}` : ', although the API servers behind it do'}`,
      about: [processSubject('load balancer')],
      because: reasons.length > 0 ? [] : suspects,
      evidence: [`kube-apiserver responds on ${nodes.join(', ')}`, ...(reasons.length > 0 ? missing : [])],
      remedy: reasons[0]?.remedy ?? remedy,
      commands: reasons.flatMap(({ commands = [] }) => commands),
      isClusterWide: true,
    },
  ]
}

type Reason = Pick<Finding, 'cause' | 'remedy' | 'commands'>

async function reasonOn(server: Instance, endpoint: Address): Promise<Reason | undefined> {
  const { view, host } = server
  const pods = (await manifestFiles(view)).filter((file) => 'pod' in file)
  const virtualIp = pods.find(({ pod }) => virtualIpPods.includes(pod.metadata.name ?? ''))
  if (virtualIp) return wrongVirtualIp(server, virtualIp, endpoint)
  for (const name of [...virtualIpPods, 'keepalived', 'haproxy'].filter((each) => !pods.some(({ pod }) => pod.metadata.name === each))) {
    const moved = await movedManifest(view, name)
    if (moved)
      return {
        cause: `the manifest of ${name} on ${host.node} was moved to ${moved}`,
        remedy: 'Move the manifest back.',
        commands: [view.command(sh`mv ${moved} ${manifestPathOf(name)}`)],
      }
  }
  // These come second, because a host can have their packages without using them.
  for (const name of ['keepalived', 'haproxy']) {
    const unit = await unitOn(view, name)
    if (unit?.loadState === 'loaded' && !unit.isRunning)
      return {
        cause: `${name}.service on ${host.node} is not running`,
        remedy: 'Start the service.',
        commands: [view.command(sh`systemctl enable --now ${name}`)],
      }
  }
  return wrongBackend(server)
}

function wrongVirtualIp({ view, host }: Instance, { file, text, flags, container }: Manifest, endpoint: Address): Reason | undefined {
  const variable = container.env?.find(({ name }) => name === 'address' || name === 'vip_address')
  const address = (flags.get('address') ?? variable?.value)?.replace(/\/\d+$/, '')
  // A DNS name may resolve to the address.
  if (address === undefined || address === endpoint.host || /^[a-z].*\./i.test(endpoint.host)) return undefined
  const edit = variable
    ? replaceField(text, 'value', address, endpoint.host, lineOf(text, `name: ${variable.name}`))
    : setFlag(text, 'address', endpoint.host)
  const script = editScript(view, file, [edit])
  return {
    cause: `${file} on ${host.node} sets the virtual IP to ${address}`,
    remedy: `Set the address to ${endpoint.host}.`,
    commands: script ? [view.command(script)] : [],
  }
}

async function wrongBackend({ view, host, flags }: Instance): Promise<Reason | undefined> {
  const file = '/etc/haproxy/haproxy.cfg'
  const text = (await view.file(file)) ?? ''
  const address = flags.get('advertise-address')
  const port = flags.get('secure-port') ?? '6443'
  const backends = [...text.matchAll(/^\s*server\s+\S+\s+(\S+):(\d+)/gm)].filter(([, backend]) => backend === address)
  const used = backends[0]?.[2]
  if (used === undefined || backends.some((backend) => backend[2] === port)) return undefined
  const script = editScript(view, file, [replaceText(text, `${address}:${used}`, `${address}:${port}`)])
  return {
    cause: `${file} on ${host.node} forwards to port ${used}, but kube-apiserver listens on port ${port}`,
    remedy: `Change the port of the backends to ${port}, and restart HAProxy.`,
    commands: script ? [view.command(script)] : [],
  }
}
