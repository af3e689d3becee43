/** `quorate delete` kills every process of a cluster and removes its files and its kubeconfig context. */
import { isPipe } from '../../../base/local-socket.js'
import { remove } from '../../../base/node/files.js'
import { removeContexts } from '../../api/user-kubeconfig.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import { servicesSocket, tunnelSocket } from '../../home/paths.js'
import { findProcessCluster, type ProcessCluster } from './process-cluster.js'
import { processNames } from './process-specs.js'
import { removeRealNode } from './real-node.js'

/** Returns false if the cluster does not exist. That is not an error, because cleanup scripts delete unconditionally. */
export async function deleteCluster(context: LocalContext, name: string): Promise<boolean> {
  return withClusterLock(context, name, async () => {
    const cluster = findProcessCluster(context, name)
    if (!cluster) return false
    await Promise.all(processNames(cluster.state).map((process) => cluster.processes.kill(process)))
    await deleteFiles(context, cluster)
    return true
  })
}

/** Deletes the files and contexts of a stopped cluster. */
export async function deleteFiles(context: LocalContext, cluster: ProcessCluster): Promise<void> {
  const { platform } = context
  const { state, paths } = cluster
  await removeRealNode(context, cluster)
  // A socket whose path would be too long is outside the cluster's directory.
  for (const name of [...processNames(state), servicesSocket, tunnelSocket]) {
    const socket = platform.socketAddress(paths.socket(name))
    if (!isPipe(socket)) remove(socket)
  }
  await removeContexts(context, state.name, state.mergedInto)
  remove(paths.dir)
}
