/** `quorate down` stops every process of a cluster gracefully and keeps its data. */
import { type LocalContext, withClusterLock } from '../../context.js'
import { clearBalancerMark } from './balancer-backends.js'
import { keepingVolumes } from './node-volumes.js'
import { resumeAll } from './pause.js'
import { type ProcessCluster, openProcessCluster } from './process-cluster.js'
import { balancerProcess, fleetProcess, processNames } from './process-specs.js'

const graceMs = 10_000

/** Returns the names of the processes that were running. */
export async function down(context: LocalContext, name: string): Promise<string[]> {
  return withClusterLock(context, name, () => stopCluster(openProcessCluster(context, name)))
}

/** Like `down`, for a caller that holds the cluster's lock. */
export async function stopCluster(cluster: ProcessCluster): Promise<string[]> {
  // A graceful shutdown would wait for a paused store or load balancer.
  resumeAll(cluster)
  const stopped = await stopProcesses(cluster, () => true)
  clearBalancerMark(cluster)
  return stopped
}

/** Gracefully stops the chosen processes and returns the names of those that were running. */
export async function stopProcesses(cluster: ProcessCluster, isChosen: (name: string) => boolean): Promise<string[]> {
  const { state, processes } = cluster
  const stopped: string[] = []
  const stop = async (process: string): Promise<void> => {
    if (isChosen(process) && (await keepingVolumes(cluster, process, () => processes.stop(process, graceMs)))) stopped.push(process)
  }
  // The order matters. Each process sends its final writes, such as a Lease release, through the processes that stop after it.
  await stop(fleetProcess)
  await Promise.all(state.controlPlanes.map((controlPlane) => stop(controlPlane.name)))
  await stop(balancerProcess)
  await Promise.all(processNames(state).map(stop))
  return stopped
}
