/** The table of the network paths that a cluster needs. Addresses and ports come from the hosts' files and the cluster's objects. */
import type { Subject } from '../../../subject.js'
import type { Hosts } from '../../host.js'
import type { VisibleHost } from '../../per-host.js'
import { apiServerToEtcd, apiServerToKubelets, clientsToApiServer, etcdPeers, nodesToApi, staticPodProbes } from './host-paths.js'
import type { Objects } from './objects.js'
import { nodePorts, overlay, podForwarding, podProbes, podsToServices, upstreamDns, webhooks } from './pod-paths.js'
import type { Station } from './stations.js'

/** The client or the server of a connection. */
export interface End {
  /** The addresses that it may have. The list is empty if they are unknown. */
  readonly addresses: readonly string[]
  readonly node?: string | undefined
  readonly isPod?: boolean
}

export interface Path {
  /** Completes the sentence "the firewall drops ...". */
  readonly name: string
  readonly from: End
  readonly to: End
  /** Defaults to "tcp". */
  readonly protocol?: string
  /** Absent for traffic to any port. */
  readonly port?: number | undefined
  /** The address that the client connects to, and the node that translates it. */
  readonly service?: { readonly node: string | undefined; readonly address: string; readonly port: number } | undefined
  readonly isOneWay?: true
  /**
   * Defaults to "always". An "optional" path may be closed by default, so it counts if a rule singles it out or if it explains a symptom.
   * A "doubtful" path may not be in use, so it counts only if it explains a symptom.
   */
  readonly need?: 'always' | 'optional' | 'doubtful'
  /** The subjects whose failures a block explains. */
  readonly about: readonly Subject[]
}

/** A cluster from the point of view of one host. */
export interface Layout extends Objects {
  readonly here: Station & VisibleHost
  readonly stations: readonly Station[]
  readonly hosts: Hosts
}

export type PathSource = (layout: Layout) => readonly Path[] | Promise<readonly Path[]>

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
