/** Opens, creates and deletes local clusters through their providers. */
import type { LocalCluster } from './cluster.js'
import type { ProviderOptions } from './config/options.js'
import { type LocalContext, clusterUnknown, saveTimeoutScale, withClusterLock } from './context.js'
import { checkClusterName } from './home/cluster-state.js'
import { removeDiscarded } from './home/discard.js'
import { checkOwnDirectory } from './home/foreign-files.js'
import { clusterPaths } from './home/paths.js'
import { recordSubject } from './implied-cluster.js'
import { isAbandonedCopy, rejectIncompleteCopy } from './incomplete-copy.js'
import { hostsProvider } from './providers/hosts/provider.js'
import { processesProvider } from './providers/processes/provider.js'
import type { UpOutcome, Provider } from './providers/provider.js'

/** The provider of processes is last, because it claims every state file in order to report a damaged or newer one. */
const providers: readonly Provider[] = [hostsProvider, processesProvider]

/** Returns the provider that owns the cluster, or undefined if the cluster does not exist. */
export function providerOf({ home }: LocalContext, name: string): Provider | undefined {
  return providers.find((provider) => provider.owns(clusterPaths(home, name)))
}

/** Throws QuorateError if the cluster is an incomplete copy. */
export function findCluster(context: LocalContext, name: string): LocalCluster | undefined {
  checkClusterName(name)
  rejectIncompleteCopy(context, name)
  return providerOf(context, name)?.open(context, name)
}

/** Throws QuorateError if the cluster does not exist. */
export function openCluster(context: LocalContext, name: string): LocalCluster {
  const cluster = findCluster(context, name)
  if (!cluster) throw clusterUnknown(context, name)
  return cluster
}

/** Works as `openCluster` does, but also opens an incomplete copy, so that the user can stop it and read its logs. */
export function openEvenIfIncomplete(context: LocalContext, name: string): LocalCluster {
  checkClusterName(name)
  return providerOf(context, name)?.open(context, name) ?? openCluster(context, name)
}

/** The provider of an existing cluster rejects options that do not match it, including another runtime. */
export function upCluster(context: LocalContext, options: ProviderOptions): Promise<UpOutcome> {
  recordSubject(context, options.name)
  checkClusterName(options.name)
  checkOwnDirectory(clusterPaths(context.home, options.name))
  const requested = providers.find((provider) => options.runtime && provider.runtimes.includes(options.runtime))
  return (providerOf(context, options.name) ?? requested ?? processesProvider)
    .up({ ...context, waitMs: options.waitMs }, options)
    .finally(() => saveTimeoutScale(context, options.name))
}

/** Returns false if the cluster does not exist. The provider is chosen under the lock, because `up` may be creating the cluster. */
export function removeCluster(context: LocalContext, name: string): Promise<boolean> {
  return withClusterLock(context, name, () => {
    checkOwnDirectory(clusterPaths(context.home, name))
    recordSubject(context, name)
    removeDiscarded(context.home)
    return (providerOf(context, name) ?? processesProvider).delete(context, name)
  })
}

/** Deletes the cluster only if it is a copy that no command will finish, and returns whether it was one. */
export function removeAbandonedCopy(context: LocalContext, name: string): Promise<boolean> {
  return withClusterLock(
    context,
    name,
    async () => isAbandonedCopy(context, name) && (providerOf(context, name) ?? processesProvider).delete(context, name),
  )
}
