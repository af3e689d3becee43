/** The contract of a provider, which creates and runs the local clusters of some runtimes. Providers do not import each other. */
import { QuorateError } from '../../base/errors.js'
import type { ClusterFiles } from '../api/user-kubeconfig.js'
import type { Runtime } from '../capabilities.js'
import type { LocalCluster } from '../cluster.js'
import type { ProviderOptions } from '../config/options.js'
import type { LocalContext } from '../context.js'
import type { CommonState } from '../home/cluster-state.js'
import type { ClusterPaths } from '../home/paths.js'

export interface Provider {
  readonly runtimes: readonly Runtime[]
  /** Returns whether the directory has a cluster of this provider, even a damaged one. */
  owns(paths: ClusterPaths): boolean
  /** Throws QuorateError if the cluster's state cannot be read. */
  open(context: LocalContext, name: string): LocalCluster
  /** Describes a cluster without calling its API and without root. */
  summarize(context: LocalContext, name: string): Promise<ClusterSummary>
  /** Returns whether another program has removed all nodes and their data, so that the cluster can only be deleted. */
  hasVanished?(context: LocalContext, name: string): Promise<boolean>
  /** Creates a cluster or starts its stopped parts, and waits until it is usable. */
  up(context: LocalContext, options: ProviderOptions): Promise<UpOutcome>
  /** Returns false if the cluster does not exist. The caller holds the cluster's lock. */
  delete(context: LocalContext, name: string): Promise<boolean>
}

export interface ClusterSummary {
  readonly state: CommonState
  readonly controlPlanes: number
  readonly workers: number
  /** The power states of its processes and hosts. */
  readonly parts: readonly { readonly running: boolean; readonly paused: boolean }[]
}

export interface UpOutcome {
  readonly cluster: ClusterFiles
  readonly created: boolean
  readonly started: readonly string[]
  /** The files whose certificates were renewed. */
  readonly renewed: readonly string[]
  readonly nodes: readonly { readonly name: string }[]
  /** False until the user has run `init` in a cluster that was created with `--no-init`. */
  readonly hasKubeconfig: boolean
  /** The cluster's limits or the user's next steps. */
  readonly note: string
}

/** Returns the error for a restore without --force while the store is serving. */
export function clusterAlive(name: string, revision: number): QuorateError {
  return new QuorateError('ClusterAlive', `the cluster ${name} is running, and its writes after revision ${revision} would be undone`, {
    remedy: `Pass --force, or run \`quorate down ${name}\` first.`,
  })
}

/** Returns the next step after `etcd recover` has found a quorum. */
export function nothingToRecover(name: string): string {
  return `Nothing was changed. Run \`quorate status ${name}\` to check the members, or \`quorate up ${name}\` to bring back the missing ones.`
}
