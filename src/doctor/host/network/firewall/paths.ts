/** The table of the network paths that a cluster needs. Addresses and ports come from the hosts' files and the cluster's objects. */
import { apiServerToEtcd, apiServerToKubelets, clientsToApiServer, etcdPeers, nodesToApi, staticPodProbes } from './host-paths.js'
import { nodePorts, overlay, podForwarding, podProbes, podsToServices, upstreamDns, webhooks } from './pod-paths.js'
import type { Layout, PathSource } from './layout.js'
import type { Path } from './path.js'

/** A finding names the first path that a rule blocks, so a path comes before those that depend on it. */
const sources: readonly PathSource[] = [
  apiServerToEtcd,
  etcdPeers,
  nodesToApi,
  clientsToApiServer,
  staticPodProbes,
  overlay,
  podForwarding,
  apiServerToKubelets,
  webhooks,
  podsToServices,
  upstreamDns,
  podProbes,
  nodePorts,
]

/** Returns the paths that start on, end on or pass through the host. */
export async function pathsThrough(layout: Layout): Promise<readonly Path[]> {
  const paths = (await Promise.all(sources.map(async (source) => source(layout)))).flat()
  return paths.filter(({ from, to, service }) => [from, to, service].some((end) => end?.node === layout.here.node))
}
