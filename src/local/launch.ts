/** Starts processes of a cluster, once it is sure that their ports are free. */
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { listClusterNames, soundState } from './cluster-state.js'
import type { LocalCluster, LocalContext } from './context.js'
import { isPortFree } from './port-allotment.js'
import { balancerProcess, fleetProcess, prepareProcess, processNames, processSpec } from './process-specs.js'
import type { StartedProcess } from './process-table.js'

/** Starts every process that does not run, all at once: each waits by itself for the others. */
export async function startMissing(
  context: LocalContext,
  cluster: LocalCluster,
  onStarted: (process: StartedProcess) => void,
  { except = new Set() }: { except?: ReadonlySet<string> } = {},
): Promise<void> {
  const missing = processNames(cluster.state).filter((name) => !except.has(name) && !cluster.processes.running(name))
  await Promise.all(missing.map((name) => checkPorts(context, cluster, name)))
  for (const name of missing) {
    prepareProcess(context, cluster, name)
    onStarted(cluster.processes.start(processSpec(context, cluster, name)))
  }
}

export async function startProcess(context: LocalContext, cluster: LocalCluster, name: string): Promise<StartedProcess> {
  await checkPorts(context, cluster, name)
  prepareProcess(context, cluster, name)
  return cluster.processes.start(processSpec(context, cluster, name))
}

async function checkPorts(context: LocalContext, { state }: LocalCluster, name: string): Promise<void> {
  const ports = state.controlPlanes.find((controlPlane) => controlPlane.name === name)?.ports
  const wanted: [number, string][] = ports ? Object.entries(ports).map(([use, port]) => [port, `${use} of ${name}`]) : []
  if (name === balancerProcess) wanted.push([state.apiPort, 'the API'])
  if (name === fleetProcess) wanted.push([state.fleetPort, 'the fleet'])
  if (name === state.realNode?.name) wanted.push([state.realNode.kubeletPort, `the kubelet of ${name}`])
  const member = state.etcdMembers.find((each) => each.name === name)
  if (member)
    wanted.push(
      [member.clientPort, `clients of ${name}`],
      [member.peerPort, `peers of ${name}`],
      [member.metricsPort, `metrics of ${name}`],
    )
  await Promise.all(
    wanted.map(async ([port, use]) => {
      if (await becomesFree(port, context.clock)) return
      const other = clusterWithPort(context, port, state.name)
      throw busy(
        port,
        use,
        other
          ? `The cluster ${other} was given the same --api-port: \`quorate down ${other}\` first.`
          : 'End the program that listens there, or delete the cluster and make it anew: it will take other ports.',
      )
    }),
  )
}

/** Ports of blocks are one cluster's own; that of the API may have been asked for. */
function clusterWithPort({ home }: LocalContext, port: number, except: string): string | undefined {
  return listClusterNames(home).find((name) => name !== except && soundState(home, name)?.apiPort === port)
}

const freeWithinMs = 1_500
const freePollMs = 25

/** The ports of a process that was killed are given back a moment after it is gone: its threads do not end all at once. */
async function becomesFree(port: number, clock: Clock): Promise<boolean> {
  const deadline = clock.monotonic() + freeWithinMs
  while (!(await isPortFree(port))) {
    if (clock.monotonic() > deadline) return false
    await clock.sleep(freePollMs)
  }
  return true
}

export function busy(port: number, use: string, remedy: string): QuorateError {
  return new QuorateError('PortBusy', `port ${port}, for ${use}, is in use by another program`, { remedy })
}
