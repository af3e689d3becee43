/** `quorate status` for a cluster of local processes. */
import type { LocalContext } from '../../context.js'
import { apiUrl, contextName } from '../../home/cluster-state.js'
import { survey, type ClusterStatus, queryApi } from '../../status/status.js'
import { processProbes } from './probes.js'
import { connectAsSuperAdmin, openProcessCluster } from './process-cluster.js'
import { balancerProcess, storeProcess } from './process-specs.js'

export async function clusterStatus(context: LocalContext, name: string): Promise<ClusterStatus> {
  const cluster = openProcessCluster(context, name)
  const probes = processProbes(context, cluster)
  const { processes } = probes
  const isPaused = (process: string): boolean => processes.some((each) => each.name === process && each.paused)
  const seen = isPaused(balancerProcess) ? undefined : queryApi(connectAsSuperAdmin(context, cluster))
  const surveyed = await survey(probes, seen, 'lb')
  const isWhole = surveyed.apiAnswers && processes.every(({ pid, paused }) => pid !== undefined && !paused)
  return {
    name,
    state: processes.every(({ pid }) => pid === undefined) ? 'Down' : isWhole ? 'Running' : 'Degraded',
    server: apiUrl(cluster.state),
    context: contextName(name),
    ...surveyed,
    ...(isPaused(storeProcess) ? { problem: 'the embedded store is paused' } : {}),
  }
}
