/** `quorate down` stops every process of a cluster gracefully and keeps its data. */
import { quorumOf } from '../../../base/quorum.js'
import { scaled } from '../../../base/timeout-scale.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import { leaderAmong } from '../../status/probes.js'
import { clearBalancerMark } from './balancer-backends.js'
import { stopExceptEtcd } from './machine-access.js'
import { keepingVolumes } from './node-volumes.js'
import { resumeAll } from './pause.js'
import { processProbes } from './probes.js'
import { type ProcessCluster, openProcessCluster } from './process-cluster.js'
import { balancerProcess, fleetProcess, processNames } from './process-specs.js'

const graceMs = 10_000

/** Returns the names of the processes that were running. */
export async function down(context: LocalContext, name: string): Promise<string[]> {
  return withClusterLock(context, name, () => stopCluster(context, openProcessCluster(context, name)))
}

/** Like `down`, for a caller that holds the cluster's lock. */
export async function stopCluster(context: LocalContext, cluster: ProcessCluster): Promise<string[]> {
  // A graceful shutdown would wait for a paused store or load balancer.
  resumeAll(cluster)
  const stopped = cluster.state.store === 'embedded' ? [] : await stopUpToEtcd(context, cluster)
  stopped.push(...(await stopProcesses(cluster, () => true)))
  clearBalancerMark(cluster)
  return stopped
}

/**
 * Stops etcd after all API servers, which need its quorum for their last writes. The leader stops last, because it would otherwise wait
 * out a transfer of its leadership to a member that is stopping too.
 */
async function stopUpToEtcd(context: LocalContext, cluster: ProcessCluster): Promise<string[]> {
  const { state, processes } = cluster
  const { members, member } = processProbes(context, cluster)
  const running = members.filter((name) => processes.running(name))
  const reports = await Promise.all(running.map(member))
  const leader = leaderAmong(reports)
  // Without a quorum, no order saves a write, and each step would only add its timeout.
  if (leader === undefined || running.length < quorumOf(members.length)) return []
  const stopped = await stopProcesses(cluster, (name) => name === fleetProcess || (state.store === 'external' && !members.includes(name)))
  if (state.store === 'stacked') await Promise.all(running.map((node) => stopApiServer(context, cluster, node)))
  return [...stopped, ...(await stopProcesses(cluster, (name) => running.includes(name) && name !== leader))]
}

async function stopApiServer(context: LocalContext, cluster: ProcessCluster, node: string): Promise<void> {
  cluster.processes.markStopping(node)
  // A node that hangs, or that an earlier release started, stops its API server with the rest.
  await stopExceptEtcd(context, cluster, node, scaled(graceMs)).catch(() => undefined)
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
