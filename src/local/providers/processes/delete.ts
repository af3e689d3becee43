/** `quorate delete` kills every process of a cluster and removes its files and its kubeconfig context. */
import { existsSync } from 'node:fs'
import { isPipe } from '../../../base/local-socket.js'
import { remove } from '../../../base/node/files.js'
import { removeContexts } from '../../api/user-kubeconfig.js'
import { type LocalContext, processesOf } from '../../context.js'
import { discardDirectory } from '../../home/discard.js'
import { checkNoMounts } from '../../home/foreign-files.js'
import { clusterPaths, egressSocket, servicesSocket, tunnelSocket } from '../../home/paths.js'
import { findProcessCluster, type ProcessCluster } from './process-cluster.js'
import { processNames } from './process-specs.js'
import { removeRealNode } from './real-node.js'

/** Returns false if the cluster does not exist. That is not an error, because cleanup scripts delete unconditionally. */
export async function deleteCluster(context: LocalContext, name: string): Promise<boolean> {
  const paths = clusterPaths(context.home, name)
  const existed = existsSync(paths.dir)
  const cluster = findProcessCluster(context, name)
  await processesOf(context, paths).killAll()
  if (cluster) await deleteFiles(context, cluster)
  // An interrupted creation leaves keys in a directory that has no cluster.json.
  else discardDirectory(paths)
  return existed
}

/** Deletes the files and contexts of a stopped cluster. */
export async function deleteFiles(context: LocalContext, cluster: ProcessCluster): Promise<void> {
  const { platform } = context
  const { state, paths } = cluster
  checkNoMounts(paths.dir)
  await removeRealNode(context, cluster)
  // A socket whose path would be too long is outside the cluster's directory.
  const egressSockets = state.controlPlanes.map(({ name }) => egressSocket(name))
  for (const name of [...processNames(state), ...egressSockets, servicesSocket, tunnelSocket]) {
    const socket = platform.socketAddress(paths.socket(name))
    if (!isPipe(socket)) remove(socket)
  }
  await removeContexts(context, state.name, state.mergedInto)
  discardDirectory(paths)
}
