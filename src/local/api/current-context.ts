/** Compares a local cluster with the cluster that kubectl uses. It contacts no server and runs no credential plugin. */
import { statSync } from 'node:fs'
import { type Cluster, currentCluster, entryNamed } from '../../client/kubeconfig/config.js'
import { loadKubeconfig, loadKubeconfigs } from '../../client/kubeconfig/files.js'
import type { LocalContext } from '../context.js'
import { checkClusterName } from '../home/cluster-state.js'
import { clusterPaths } from '../home/paths.js'
import { userKubeconfigs } from './user-kubeconfig.js'

/** Returns the name of kubectl's current context, unless it leads to this cluster or there is nothing to compare. */
export function otherCurrentContext(context: LocalContext, cluster: string): string | undefined {
  try {
    checkClusterName(cluster)
    const own = currentCluster(loadKubeconfig(clusterPaths(context.home, cluster).kubeconfig))
    // Reading a pipe could block the command, or consume its input.
    const files = userKubeconfigs(context, undefined).filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile())
    const config = loadKubeconfigs(files)
    if (!own || !config?.currentContext) return undefined
    const current = entryNamed(config.clusters, entryNamed(config.contexts, config.currentContext)?.value.cluster)
    return current && isSameCluster(own.value, current.value) ? undefined : config.currentContext
  } catch {
    // The command does not need these files, and must also work if one is missing or invalid.
    return undefined
  }
}

/** Prefers the CA, because a cluster can have several addresses, and clusters that run at different times can share a port. */
function isSameCluster(own: Cluster, other: Cluster): boolean {
  const ownCa = own['certificate-authority-data']
  const otherCa = other['certificate-authority-data']
  return ownCa && otherCa ? otherCa.includes(ownCa.trim()) : own.server === other.server
}
