/** cluster.json: what a cluster is made of. It changes only when nodes come or go; what runs is in run/. */
import { readdirSync } from 'node:fs'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import { readIfPresent, writeFileWhole } from '../../base/node/files.js'
import { type ClusterPaths, clusterPaths, clustersDirectory } from './paths.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import type { ClusterSettings, NodeSettings, WithSettings } from '../config/layout/settings.js'

export const storeKinds = ['embedded', 'stacked', 'external'] as const
export type StoreKind = (typeof storeKinds)[number]

/** What runs the containers of workers: nothing (they are simulated), containerd and runc, or this user as plain processes. */
export const runtimeKinds = ['sim', 'cri', 'process'] as const
export type RuntimeKind = (typeof runtimeKinds)[number]

/** The fields that the state of every runtime has. lab/lab-state.ts has the state of `--runtime hosts`. */
export interface CommonState extends WithSettings<ClusterSettings> {
  readonly name: string
  readonly createdAt: string
  /** The port of the API on 127.0.0.1. */
  readonly apiPort: number
  /** The first port of the cluster's block; see port-allotment.ts. */
  readonly portBlock: number
  /** The kubeconfigs that the cluster's context was merged into. */
  readonly mergedInto: readonly string[]
}

export interface ClusterState extends CommonState {
  readonly version: 1
  readonly store: StoreKind
  /** The previous block, until every file of the cluster has the new ports; see port-move.ts. */
  readonly movedFrom?: number
  readonly controlPlanes: readonly ControlPlane[]
  readonly workers: readonly Worker[]
  /** The one node whose containers are real, where one was asked for. */
  readonly realNode?: RealNode
  /** Members of an external etcd. */
  readonly etcdMembers: readonly EtcdMember[]
  /** Of the real etcd that the cluster was made with. */
  readonly etcdVersion?: EtcdVersion
  readonly fleetPort: number
}

export interface ControlPlane extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  readonly ports: ControlPlanePorts
}

export interface ControlPlanePorts {
  readonly apiServer: number
  readonly kubelet: number
  readonly kubeletHealthz: number
  readonly controllerManager: number
  readonly scheduler: number
  readonly etcdClient: number
  readonly etcdPeer: number
  readonly etcdMetrics: number
}

export interface Worker extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  /** Killed or stopped: its simulated machine is off. */
  readonly stopped?: boolean
}

export interface RealNode extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  readonly runtime: Exclude<RuntimeKind, 'sim'>
  readonly kubeletPort: number
}

export interface EtcdMember {
  readonly name: string
  readonly clientPort: number
  readonly peerPort: number
  readonly metricsPort: number
}

/** A DNS label, short enough that a node's name and a context's name with it stay legal. */
const nameRule = /^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$/

export function checkClusterName(name: string): void {
  if (!nameRule.test(name))
    throw new QuorateError('BadUsage', `invalid cluster name ${JSON.stringify(name)}`, {
      remedy: 'Use at most 40 lowercase letters, digits and hyphens. Start and end the name with a letter or digit.',
    })
}

const stateVersion = 1

/** Format 2 is used only by `--runtime hosts`, so that older releases can still open every other cluster. */
export function hasLabFormat(state: unknown): boolean {
  const { version, runtime } = (state ?? {}) as { version?: unknown; runtime?: unknown }
  return version === 2 && runtime === 'hosts'
}

/**
 * Returns undefined if the cluster does not exist. Throws QuorateError: StateDamaged, StateTooNew for a later format, or NotSupported for
 * a cluster of `--runtime hosts`.
 */
export function readState(paths: ClusterPaths): ClusterState | undefined {
  const state = parseState(paths)
  if (state === undefined) return undefined
  if (hasLabFormat(state))
    throw new QuorateError('NotSupported', `this command cannot act on cluster "${state?.name}", whose nodes are hosts`, {
      remedy: `Open a shell with \`quorate ssh cp-1 -c ${state?.name}\`, and run the command there without naming the cluster.`,
    })
  const version: unknown = state?.version
  if (typeof version === 'number' && version > stateVersion)
    throw new QuorateError(
      'StateTooNew',
      `${paths.state} has format version ${version}, which this release cannot read: upgrade Quorate to use the cluster`,
      { remedy: 'A newer release of Quorate wrote the file. The cluster has not been changed.' },
    )
  if (!state || version !== stateVersion) throw damaged(paths, `its version is ${JSON.stringify(version)}, but must be ${stateVersion}`)
  if (![state.controlPlanes, state.workers, state.etcdMembers].every(Array.isArray)) throw damaged(paths, 'its node lists are missing')
  return state
}

/** Returns the file's JSON without validating it. */
export function parseState(paths: ClusterPaths, remedy?: string): ClusterState | null | undefined {
  try {
    const text = readTextFileIfPresent(paths.state)
    return text === undefined ? undefined : (JSON.parse(text) as ClusterState | null)
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'FileUnreadable') throw error
    throw damaged(paths, messageOf(error), remedy)
  }
}

function damaged(paths: ClusterPaths, why: string, remedy?: string): QuorateError {
  return new QuorateError('StateDamaged', `the cluster state file ${paths.state} is damaged: ${why}`, {
    remedy: remedy ?? `Restore the file, or delete the cluster by removing ${paths.dir}. Its processes then exit automatically.`,
  })
}

export interface ReservedPorts {
  readonly cluster: string
  readonly portBlock: number | undefined
  readonly apiPort: number | undefined
}

/** Returns the ports of every cluster in a home, including clusters of a newer release. A damaged file does not hide the others. */
export function reservedPorts(home: string): ReservedPorts[] {
  return listClusterNames(home).flatMap((cluster) => {
    try {
      const state = parseState(clusterPaths(home, cluster))
      return [{ cluster, portBlock: state?.portBlock, apiPort: state?.apiPort }]
    } catch {
      return []
    }
  })
}

/** Returns the port blocks that belong to the clusters in a home. */
export function reservedBlocks(home: string): number[] {
  return reservedPorts(home).flatMap(({ portBlock }) => portBlock ?? [])
}

export function writeState<State extends CommonState>(paths: ClusterPaths, state: State): void {
  writeFileWhole(paths.state, `${JSON.stringify(state, null, 2)}\n`, { durable: true })
}

/** Every cluster below a home, by name. */
export function listClusterNames(home: string): string[] {
  try {
    return readdirSync(clustersDirectory(home), { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && readIfPresent(clusterPaths(home, entry.name).state) !== undefined)
      .map(({ name }) => name)
      .toSorted()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw new QuorateError('FileUnreadable', `cannot read ${clustersDirectory(home)}: ${(error as Error).message}`, { cause: error })
  }
}

/** Its control planes, its real node and its workers. */
export function nodeNames({ controlPlanes, workers, realNode }: ClusterState): string[] {
  return [...controlPlanes, ...(realNode ? [realNode] : []), ...workers].map(({ name }) => name)
}
