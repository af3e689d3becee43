/** Implements `ClusterProbes` for a cluster whose nodes are processes of this machine. */
import { readFileSync } from 'node:fs'
import { Agent } from 'node:https'
import { join } from 'node:path'
import { hasLeader } from '../../../adm/etcd/health/report.js'
import { socketUrl } from '../../../base/local-socket.js'
import { scaled } from '../../../base/timeout-scale.js'
import { type ReadyzCheck, readyzCheck } from '../../../lb/readyz.js'
import type { NodeSettings, WithSettings } from '../../config/layout/settings.js'
import { zoneOf } from '../../config/layout/zones.js'
import type { LocalContext } from '../../context.js'
import { queryLocalMember } from '../../status/etcd-gateway.js'
import { hostedComponents } from '../../status/hosted-components.js'
import type { ClusterProbes, HostedComponent, MemberReport, NodeStatus, ProcessStatus } from '../../status/probes.js'
import { componentNames } from '../targets.js'
import { pausedWorkers } from './fleet-nodes.js'
import { kwokNodesOf } from './kwok-nodes.js'
import { machinePods, manifestErrors } from './machine-access.js'
import type { ProcessCluster } from './process-cluster.js'
import { fleetProcess, processNames, storeProcess } from './process-specs.js'
import type { ControlPlane, KwokNode } from './state.js'

const timeoutMs = 2_000

/** Connections for a caller that probes several times a second, which would otherwise spend most of its CPU time on TLS handshakes. */
export class KeptConnections {
  readonly etcd = new Agent({ keepAlive: true })
  readonly #closing = new AbortController()
  #readyz: { readonly ca: string; readonly check: ReadyzCheck } | undefined

  readyz(ca: string): ReadyzCheck {
    if (this.#readyz?.ca !== ca) this.#readyz = { ca, check: readyzCheck(ca, { keepUntil: this.#closing.signal }) }
    return this.#readyz.check
  }

  close(): void {
    this.#closing.abort()
    this.etcd.destroy()
  }
}

export function processProbes(context: LocalContext, cluster: ProcessCluster, kept?: KeptConnections): ClusterProbes {
  const { state } = cluster
  const processes = processNames(state).map((name): ProcessStatus => {
    const record = cluster.processes.running(name)
    return { name, ...(record ? { pid: record.pid } : {}), ...(cluster.processes.isPaused(name) ? { paused: true } : {}) }
  })
  const processNamed = (name: string): ProcessStatus => processes.find((each) => each.name === name) ?? { name }
  const stores = { embedded: [{ name: storeProcess }], stacked: state.controlPlanes, external: state.etcdMembers }
  return {
    nodes: nodeStatuses(cluster, processNamed),
    kwokNodes: (objects) => kwokNodesOf(cluster, objects).map((node) => kwokStatus(node, processNamed(fleetProcess))),
    processes,
    storeKind: state.store,
    members: stores[state.store].map(({ name }) => name),
    member: (name) => storeMember(context, cluster, processNamed(name), kept),
    async isServing(node) {
      const controlPlane = state.controlPlanes.find(({ name }) => name === node)
      return controlPlane !== undefined && isActive(processNamed(node)) && serves(cluster, controlPlane, kept)
    },
    components: (node) => componentsOf(context, cluster, processNamed(node)),
  }
}

function isActive({ pid, paused }: ProcessStatus): boolean {
  return pid !== undefined && !paused
}

/** Returns whether an API server is ready, as it reports on its own port. */
export async function serves({ paths }: ProcessCluster, { name, ports }: ControlPlane, kept?: KeptConnections): Promise<boolean> {
  try {
    const ca = readFileSync(join(paths.pki, 'ca.crt'), 'utf8')
    const check = kept?.readyz(ca) ?? readyzCheck(ca)
    return (await check({ name, host: '127.0.0.1', port: ports.apiServer }, AbortSignal.timeout(scaled(timeoutMs)))) === 'ready'
  } catch {
    return false
  }
}

async function storeMember(
  { platform }: LocalContext,
  { state, paths }: ProcessCluster,
  process: ProcessStatus,
  kept: KeptConnections | undefined,
): Promise<MemberReport> {
  const { name } = process
  if (state.store === 'embedded') {
    const url = socketUrl(platform.socketAddress(paths.socket(storeProcess)))
    return { node: name, url, healthy: isActive(process) }
  }
  const clientPort =
    state.etcdMembers.find((member) => member.name === name)?.clientPort ??
    state.controlPlanes.find((node) => node.name === name)?.ports.etcdClient ??
    0
  const pki = join(paths.node(state.controlPlanes[0]?.name ?? ''), 'etc/kubernetes/pki')
  // A request to a paused member would only wait for its timeout.
  const facts = process.paused ? {} : await queryLocalMember({ clientPort, pki, agent: kept?.etcd }, scaled(timeoutMs))
  return { node: name, url: `https://127.0.0.1:${clientPort}`, ...facts, healthy: hasLeader(facts) }
}

type PlannedNode = WithSettings<NodeSettings> & Pick<NodeStatus, 'name' | 'address'>

function nodeStatuses({ state, paths }: ProcessCluster, processNamed: (name: string) => ProcessStatus): NodeStatus[] {
  const statusOf = (node: PlannedNode, role: NodeStatus['role'], isOn: boolean, isPaused: boolean | undefined): NodeStatus => {
    const zone = zoneOf(node)
    return {
      name: node.name,
      role,
      address: node.address,
      machine: isOn ? 'on' : 'off',
      ...(zone === undefined ? {} : { zone }),
      ...(isOn && isPaused ? { paused: true } : {}),
    }
  }
  const ofProcess = (node: PlannedNode, role: NodeStatus['role']): NodeStatus => {
    const { pid, paused } = processNamed(node.name)
    return statusOf(node, role, pid !== undefined, paused)
  }
  const fleet = processNamed(fleetProcess)
  const paused = new Set(pausedWorkers(paths))
  return [
    ...state.controlPlanes.map((node) => ({
      ...ofProcess(node, 'control-plane'),
      ...(state.settings?.copy?.hasNodes ? { unregistered: true } : {}),
    })),
    ...(state.realNode ? [ofProcess(state.realNode, 'worker')] : []),
    ...state.workers.map((node) =>
      statusOf(node, 'worker', fleet.pid !== undefined && !node.stopped, fleet.paused || paused.has(node.name)),
    ),
  ]
}

function kwokStatus({ name, address, zone, state }: KwokNode, fleet: ProcessStatus): NodeStatus {
  const isOn = fleet.pid !== undefined && state !== 'killed'
  const isPaused = isOn && (fleet.paused || state === 'paused')
  return { name, role: 'worker', address, zone, machine: isOn ? 'on' : 'off', ...(isPaused ? { paused: true } : {}) }
}

/** Asks the node's kubelet about its static pods, which works while no API server does. */
async function componentsOf(
  context: LocalContext,
  cluster: ProcessCluster,
  { name: node, pid, paused }: ProcessStatus,
): Promise<HostedComponent[]> {
  const names = componentNames(cluster.state)
  if (paused || pid === undefined) return names.map((name) => ({ name, node, state: paused ? 'Paused' : 'Off', ready: false, restarts: 0 }))
  const asked = await Promise.all([
    machinePods(context, cluster, node, scaled(timeoutMs)),
    manifestErrors(context, cluster, node, scaled(timeoutMs)),
  ]).catch(() => undefined)
  return hostedComponents(node, names, asked)
}
