/** Implements `ClusterProbes` for a lab. It queries each host directly, so that it also reports hosts that the API cannot reach. */
import { hasLeader } from '../../../adm/etcd/health/report.js'
import { joinHostPort } from '../../../base/host-port.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { CriClient } from '../../../kubelet/runtimes/cri/api/client.js'
import { type CriContainer, containerState } from '../../../kubelet/runtimes/cri/api/types.js'
import { zoneOf } from '../../config/layout/zones.js'
import type { RunResult } from '../../run-child.js'
import { reportIn, reportRequests } from '../../status/etcd-gateway.js'
import { hostedComponents } from '../../status/hosted-components.js'
import type { ClusterProbes, HostedComponent, MemberReport, NodeStatus } from '../../status/probes.js'
import { componentNames } from '../targets.js'
import { virtualIpOf } from './addresses.js'
import { staticPodReport } from './compact-node.js'
import { newestContainer, withRuntime } from './containers.js'
import { type ComponentState, serviceState } from './control-plane-services/state.js'
import type { Host } from './driver.js'
import { gatewayProcess } from './gateway/config.js'
import type { LabHost } from './lab-state.js'
import type { Lab } from './lab.js'
import { isGatewayOn } from './network.js'
import { runsAsService } from './targets.js'

const timeoutMs = 3_000

export async function labProbes(lab: Lab): Promise<ClusterProbes> {
  const { store } = lab.state
  const [nodes, hasGateway] = await Promise.all([Promise.all(lab.state.hosts.map((entry) => nodeStatus(lab, entry))), isGatewayOn(lab)])
  const gateway = hasGateway ? lab.processes.running(gatewayProcess) : undefined
  const member = onceForEachHost(lab, (host) => hostMemberHealth(lab, host))
  const serving = onceForEachHost(lab, (host) => isServing(lab, host))
  return {
    nodes,
    processes: [{ name: gatewayProcess, ...(gateway ? { pid: gateway.pid } : {}) }],
    storeKind: store,
    members: lab.hosts(store === 'external' ? 'etcd' : 'control-plane').map(({ name }) => name),
    member,
    isServing: serving,
    hasVirtualIp: (node) => hasVirtualIp(lab, lab.host(node)),
    async components(node) {
      const [apiServer, etcd] = await Promise.all([serving(node), store === 'stacked' ? member(node) : undefined])
      const status = nodes.find(({ name }) => name === node) as NodeStatus
      return componentsOf(lab, status, { 'kube-apiserver': apiServer, etcd: etcd?.healthy })
    },
  }
}

/** Each request starts a process on the host, so the probes that need the same result share it. */
function onceForEachHost<T>(lab: Lab, probe: (host: Host) => Promise<T>): (node: string) => Promise<T> {
  const results = new Map<string, Promise<T>>()
  return (node) => {
    const result = results.get(node) ?? probe(lab.host(node))
    results.set(node, result)
    return result
  }
}

async function nodeStatus(lab: Lab, planned: LabHost): Promise<NodeStatus> {
  const host = lab.host(planned.name)
  const [zone, partition, power] = [zoneOf(planned), host.partition, await host.power()]
  return {
    name: planned.name,
    role: planned.role,
    address: lab.addressOf(host),
    machine: power === 'off' ? 'off' : 'on',
    ...(zone === undefined ? {} : { zone }),
    ...(power === 'paused' ? { paused: true } : {}),
    ...(partition === undefined ? {} : { partition }),
  }
}

/** Sends the requests in turn from one process, until one fails. Returns undefined if the host cannot run curl. */
function request(host: Host, requests: readonly (readonly string[])[], limitMs = timeoutMs): Promise<RunResult | undefined> {
  const options = ['--fail', '--noproxy', '*', '--max-time', String(scaled(limitMs) / 1000)]
  const argv = ['curl', '--silent', '--fail-early', ...requests.flatMap((args) => ['--next', ...options, ...args]).slice(1)]
  return host.exec(argv, { timeoutMs: 2 * limitMs }).catch(() => undefined)
}

async function isServing(lab: Lab, host: Host): Promise<boolean> {
  const url = `https://${joinHostPort(lab.addressOf(host), 6443)}/readyz`
  return (await request(host, [['--cacert', '/etc/kubernetes/pki/ca.crt', url]]))?.code === 0
}

async function hasVirtualIp({ state }: Lab, host: Host): Promise<boolean> {
  const result = await host.exec(['ip', '-o', 'address', 'show', 'to', virtualIpOf(state)], { timeoutMs }).catch(() => undefined)
  return Boolean(result?.stdout.trim())
}

export async function hostMemberHealth(lab: Lab, host: Host, limitMs = timeoutMs): Promise<MemberReport> {
  const url = `https://${joinHostPort(lab.addressOf(host), 2379)}`
  const pki = '/etc/kubernetes/pki/etcd'
  const tls = ['--cacert', `${pki}/ca.crt`, '--cert', `${pki}/healthcheck-client.crt`, '--key', `${pki}/healthcheck-client.key`]
  const requests = reportRequests.map(([path, body]) => [...tls, '--write-out', '\\n', '--data', body, url + path])
  // The exit code does not count, because a learner rejects the second request.
  const facts = reportIn((await request(host, requests, limitMs))?.stdout ?? '')
  return { node: host.name, url, ...facts, healthy: hasLeader(facts) }
}

/** `health` has the results of the components that were probed. The others are ready if they run. */
async function componentsOf(lab: Lab, node: NodeStatus, health: Readonly<Record<string, boolean | undefined>>): Promise<HostedComponent[]> {
  const host = lab.host(node.name)
  const names = componentNames(lab.state)
  let containers: Promise<ReadonlyMap<string, ComponentState>> | undefined
  const stateOf = async (name: string): Promise<ComponentState> => {
    if (node.machine === 'off' || node.paused) return { state: node.paused ? 'Paused' : 'Off', restarts: 0 }
    if (runsAsService(lab.state, name)) return serviceState(host, name, 2 * timeoutMs)
    containers ??= lab.state.settings?.compact ? hostedStates(host, names) : containerStates(lab, host, names)
    return (await containers).get(name) as ComponentState
  }
  return Promise.all(
    names.map(async (name) => {
      const found = await stateOf(name).catch((): ComponentState => ({ state: 'Unknown', restarts: 0 }))
      // A component that passes its own probe runs, even if its kubelet or runtime is too slow to say so.
      const state = found.state === 'Unknown' && health[name] ? 'Running' : found.state
      return { name, node: host.name, ...found, state, ready: state === 'Running' && (health[name] ?? true) }
    }),
  )
}

/** While the kubelet of a compact node is down, its components have the state of its service. */
async function hostedStates(host: Host, names: readonly string[]): Promise<ReadonlyMap<string, ComponentState>> {
  const report = await staticPodReport(host, scaled(2 * timeoutMs)).catch(() => undefined)
  const kubelet = report ? undefined : await serviceState(host, 'kubelet', 2 * timeoutMs)
  if (kubelet && kubelet.state !== 'Running')
    return new Map(names.map((name) => [name, { ...kubelet, message: 'it runs in the kubelet service, which is down' }]))
  return new Map(hostedComponents(host.name, names, report).map((component) => [component.name, component]))
}

function containerStates(lab: Lab, host: Host, names: readonly string[]): Promise<ReadonlyMap<string, ComponentState>> {
  return withRuntime(host, lab.context.clock, scaled(timeoutMs), async (runtime) => {
    const containers = await runtime.listContainers()
    const states = names.map(async (name) => [name, await containerStatus(runtime, newestContainer(containers, name))] as const)
    return new Map(await Promise.all(states))
  })
}

async function containerStatus(runtime: CriClient, container: CriContainer | undefined): Promise<ComponentState> {
  if (!container) return { state: 'NoContainer', restarts: 0 }
  const restarts = container.metadata?.attempt ?? 0
  if (container.state === containerState.running) return { state: 'Running', restarts }
  if (container.state !== containerState.exited) return { state: 'Pending', restarts }
  const { reason, exitCode = 0, message } = await runtime.containerStatus(container.id)
  return { state: reason || 'Error', restarts, message: message || `exited with code ${exitCode}` }
}
