/** Starts the processes of a cluster after checking that their ports are free. */
import type { LocalContext } from '../../context.js'
import { reservedPorts } from '../../home/cluster-state.js'
import { type ControlPlanePorts, isPortFree, loadBalancerPort, becomesFree, portInUse } from '../../home/port-allotment.js'
import type { StartedProcess } from '../../home/process-table.js'
import type { ProcessCluster } from './process-cluster.js'
import { balancerProcess, fleetProcess, prepareProcess, processNames, processSpec } from './process-specs.js'
import type { ClusterState } from './state.js'
import { checkEtcd } from './store/etcd-check.js'
import { checkBinaries } from './upstream.js'

/** Starts all stopped processes concurrently. Each process waits for its own dependencies. */
export async function startMissing(
  context: LocalContext,
  cluster: ProcessCluster,
  onStarted: (process: StartedProcess) => void,
  isChosen: (name: string) => boolean = () => true,
): Promise<void> {
  const missing = processNames(cluster.state).filter((name) => isChosen(name) && !cluster.processes.running(name))
  if (missing.length > 0) checkBinaries(context, cluster.state.settings)
  checkEtcd(context, cluster, missing)
  await Promise.all(missing.map((name) => checkPorts(context, cluster, name)))
  for (const name of missing) {
    prepareProcess(context, cluster, name)
    onStarted(cluster.processes.start(processSpec(context, cluster, name)))
  }
}

export async function startProcess(context: LocalContext, cluster: ProcessCluster, name: string): Promise<StartedProcess> {
  checkBinaries(context, cluster.state.settings)
  checkEtcd(context, cluster, [name])
  await checkPorts(context, cluster, name)
  prepareProcess(context, cluster, name)
  return cluster.processes.start(processSpec(context, cluster, name))
}

const controlPlanePortUses: Readonly<Record<string, string>> = {
  apiServer: 'the API server',
  kubelet: 'the kubelet',
  kubeletHealthz: "the kubelet's health endpoint",
  controllerManager: 'the controller manager',
  scheduler: 'the scheduler',
  etcdClient: 'etcd client traffic',
  etcdPeer: 'etcd peer traffic',
  etcdMetrics: 'etcd metrics',
} satisfies Record<keyof ControlPlanePorts, string>

export interface UsedPort {
  readonly port: number
  /** The port's purpose, for error messages. */
  readonly use: string
}

/** Returns the ports that a process listens on. */
export function portsOf(state: ClusterState, name: string): UsedPort[] {
  const ports = state.controlPlanes.find((controlPlane) => controlPlane.name === name)?.ports
  const used: UsedPort[] = ports
    ? Object.entries(ports).map(([use, port]) => ({ port, use: `${controlPlanePortUses[use]} on ${name}` }))
    : []
  if (name === balancerProcess) used.push({ port: state.apiPort, use: 'the API' })
  if (name === fleetProcess) used.push({ port: state.fleetPort, use: 'the simulated workers' })
  if (name === state.realNode?.name) used.push({ port: state.realNode.kubeletPort, use: `the kubelet on ${name}` })
  const member = state.etcdMembers.find((each) => each.name === name)
  if (member)
    used.push(
      { port: member.clientPort, use: `client traffic on ${name}` },
      { port: member.peerPort, use: `peer traffic on ${name}` },
      { port: member.metricsPort, use: `metrics on ${name}` },
    )
  return used
}

async function checkPorts(context: LocalContext, { state, processes }: ProcessCluster, name: string): Promise<void> {
  // If the process died while it was paused, its suspended children still hold ports. They exit as soon as they continue.
  processes.resume(name)
  await Promise.all(
    portsOf(state, name).map(async ({ port, use }) => {
      if (!(await becomesFree(() => isPortFree(port), context.clock))) throw portInUse(port, use, busyRemedy(context, state, port))
    }),
  )
}

function busyRemedy({ home }: LocalContext, state: ClusterState, port: number): string {
  const other = reservedPorts(home).find(({ cluster, apiPort }) => cluster !== state.name && apiPort === port)?.cluster
  if (other) return `Cluster "${other}" uses the same --api-port. Run \`quorate down ${other}\` first.`
  const stop =
    "Stop the process that listens on the port. It may belong to a cluster of another user or in another QUORATE_HOME. The cluster's data is intact."
  const isChosen = port === state.apiPort && port !== loadBalancerPort(state.portBlock)
  if (isChosen || !canMovePorts(state)) return stop
  return `${stop} To move the cluster to free ports instead, run \`quorate down ${state.name}\` and \`quorate up ${state.name}\`.`
}

/** Real etcd stores its members' ports in its data, and a node with containers has the API's port in objects of the cluster. */
export function canMovePorts({ store, realNode }: ClusterState): boolean {
  return store === 'embedded' && realNode?.runtime !== 'cri'
}
