/** Deletes a cluster over SSH. A hosts file can outlive its cluster, so the kubeconfig that the provider wrote says which one is meant. */
import { QuorateError } from '../../../base/errors.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { forAll, type Hosts, must } from './commands.js'
import { type HostState, otherCluster, statesOf } from './host-state.js'
import type { HostEntry, HostsFile } from './hosts-file.js'
import { type ClusterIdentity, isServerOf, sharesCa } from './identity.js'
import type { Remote } from './remote.js'

export interface KnownClusters {
  /** The kubeconfig file. */
  readonly path: string
  /** Its clusters whose API is on the hosts of the file. */
  readonly clusters: readonly ClusterIdentity[]
}

/** Returns the entries of `known` that it has deleted. Throws ClusterUnknown or ClusterDiffers before it resets any host. */
export async function removeCluster(file: HostsFile, known: KnownClusters, deps: Hosts): Promise<ClusterIdentity[]> {
  const { controlPlanes, workers } = file
  const members = (await statesOf([...controlPlanes, ...workers], deps)).filter(hasClusterData)
  const deleted = checkMembers(file, known, members)
  const reset = async ({ name }: HostEntry) => void (await must(deps.remotes.get(name) as Remote, ['quorate', 'reset', '--force'], deps))
  // The workers go first, because the API stops with the last control plane node.
  await forAll(workers, reset)
  for (const host of controlPlanes.toReversed()) await reset(host)
  return deleted
}

function hasClusterData({ cluster, isNode, hasEtcdData }: HostState): boolean {
  return cluster.caHashes.length > 0 || isNode || hasEtcdData
}

function checkMembers(file: HostsFile, { path, clusters }: KnownClusters, members: readonly HostState[]): ClusterIdentity[] {
  const [first] = members
  if (!first) return []
  // An `init` that failed has produced no kubeconfig, and no cluster that anyone uses.
  const candidates = first.hasUnfinishedInit ? [...clusters, first.cluster] : clusters
  if (candidates.length === 0)
    throw new QuorateError(
      'ClusterUnknown',
      `cannot tell which cluster to delete: ${path} has no cluster on these hosts. No host was changed`,
      {
        remedy: 'Pass the kubeconfig of the cluster with --kubeconfig, or run "quorate reset" on each host.',
      },
    )
  const meant = members.map(({ cluster }) => candidates.find((candidate) => sharesCa(candidate, cluster))).find(Boolean)
  const others = members.filter(({ cluster }) => !meant || !sharesCa(cluster, meant) || usesOtherApi(file, cluster))
  if (others.length > 0)
    throw otherCluster(
      others,
      `the one in ${path}`,
      'Correct the hosts file, or pass another file with --kubeconfig. To reset a host anyway, run "quorate reset" on it.',
    )
  return clusters.filter((cluster) => meant && sharesCa(cluster, meant))
}

/** Two clusters can have the same custom CA. A node's own load balancer does not show which of them it serves. */
function usesOtherApi(file: HostsFile, { server }: ClusterIdentity): boolean {
  return server !== undefined && server !== loadBalancerUrl && !isServerOf(file, server)
}
