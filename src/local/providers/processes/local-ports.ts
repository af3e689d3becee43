/** Applies --allow-local-ports to an existing cluster. */
import { isDeepStrictEqual } from 'node:util'
import type { Progress } from '../../config/options.js'
import { writeState } from '../../home/cluster-state.js'
import { stopProcesses } from './down.js'
import type { ProcessCluster } from './process-cluster.js'

/** Replaces the cluster's list, unless `ports` is undefined. The caller starts the nodes again. */
export async function withLocalPorts(
  cluster: ProcessCluster,
  ports: readonly number[] | undefined,
  progress: Progress,
): Promise<ProcessCluster> {
  const { state, paths } = cluster
  if (!ports || isDeepStrictEqual(ports, state.localPorts ?? [])) return cluster
  // A node reads the list when it starts. It stops first, so that an interruption leaves no node running with the former list.
  const stopped = await stopProcesses(cluster, (name) => state.controlPlanes.some((node) => node.name === name))
  const changed = { ...state, localPorts: ports }
  writeState(paths, changed)
  progress.done(`Allowed local ports: ${ports.join(', ') || 'none'}${stopped.length > 0 ? `; restarting ${stopped.join(', ')}` : ''}`)
  return { ...cluster, state: changed }
}
