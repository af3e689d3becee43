/**
 * The load balancer reads its backends from flags, so it restarts when the control plane nodes change. A file marks the restart as due, so
 * that the next command can tell an interrupted change from a load balancer that is current or that the user has stopped.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { remove, writeFileAtomically } from '../../../base/node/files.js'
import type { LocalContext } from '../../context.js'
import { startProcess } from './launch.js'
import type { ProcessCluster } from './process-cluster.js'
import { balancerProcess } from './process-specs.js'
import { untilListening } from './started.js'

const markOf = ({ paths }: ProcessCluster): string => join(paths.run, `${balancerProcess}.outdated`)

/** Call it before the control plane nodes change. */
export function markBalancerOutdated(cluster: ProcessCluster): void {
  if (cluster.processes.running(balancerProcess)) writeFileAtomically(markOf(cluster), '')
}

export function isBalancerStopped(cluster: ProcessCluster): boolean {
  return !cluster.processes.running(balancerProcess) && !existsSync(markOf(cluster))
}

export function clearBalancerMark(cluster: ProcessCluster): void {
  remove(markOf(cluster))
}

/** This closes the open connections through the load balancer. The mark stays, because cluster.json may not have these nodes yet. */
export async function restartOutdatedBalancer(context: LocalContext, cluster: ProcessCluster): Promise<void> {
  if (!existsSync(markOf(cluster))) return
  await cluster.processes.kill(balancerProcess)
  await untilListening(context, cluster, await startProcess(context, cluster, balancerProcess), Number.POSITIVE_INFINITY)
}

export async function killOutdatedBalancer(cluster: ProcessCluster): Promise<void> {
  if (!existsSync(markOf(cluster))) return
  await cluster.processes.kill(balancerProcess)
  clearBalancerMark(cluster)
}
