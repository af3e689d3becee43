/** Handles clusters whose nodes and data another program has removed. For scripts written for kind, they no longer exist. */
import { providerOf } from './clusters.js'
import { type LocalContext, withClusterLock } from './context.js'
import { listClusterNames } from './home/cluster-state.js'
import { checkOwnDirectory } from './home/foreign-files.js'
import { clusterPaths } from './home/paths.js'

export async function isVanished(context: LocalContext, name: string): Promise<boolean> {
  return (await providerOf(context, name)?.hasVanished?.(context, name)) === true
}

/** Returns the names of the clusters that have not vanished. */
export async function existingClusterNames(context: LocalContext): Promise<string[]> {
  const names = listClusterNames(context.home)
  const vanished = await Promise.all(names.map((name) => isVanished(context, name)))
  return names.filter((_, at) => !vanished[at])
}

/** Deletes the cluster only if it has vanished, and returns whether it had. */
export async function removeIfVanished(context: LocalContext, name: string): Promise<boolean> {
  // The first check avoids waiting for the lock of a cluster that is in use.
  if (!(await isVanished(context, name))) return false
  return withClusterLock(context, name, async () => {
    if (!(await isVanished(context, name))) return false
    checkOwnDirectory(clusterPaths(context.home, name))
    await providerOf(context, name)?.delete(context, name)
    return true
  })
}
