/** Reads and writes cluster.json, which describes a cluster's nodes and settings. The records of running processes are in run/. */
import { readdirSync } from 'node:fs'
import { isSubdomain } from '../../api/validation/names.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { readIfPresent, writeFileAtomically } from '../../base/node/files.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { withCurrentSettings } from '../config/layout/earlier-settings.js'
import type { ClusterSettings, NodeSettings, WithSettings } from '../config/layout/settings.js'
import { type ClusterPaths, clusterPaths, clustersDirectory } from './paths.js'

export const storeKinds = ['embedded', 'stacked', 'external'] as const
export type StoreKind = (typeof storeKinds)[number]

/** The ways to run containers: simulated (`sim`), with containerd and runc (`cri`), or as plain processes of this user (`process`). */
export const runtimeKinds = ['sim', 'cri', 'process'] as const
export type RuntimeKind = (typeof runtimeKinds)[number]

/** The fields that the state of every runtime has. Each provider adds its own. */
export interface CommonState extends WithSettings<ClusterSettings> {
  readonly name: string
  readonly createdAt: string
  readonly store: StoreKind
  /** The port of the API on 127.0.0.1. */
  readonly apiPort: number
  /** The first port of the cluster's block; see port-allotment.ts. */
  readonly portBlock: number
  /** The kubeconfigs that the cluster's context was merged into. */
  readonly mergedInto: readonly string[]
}

/** kind's limit, with which NAME-control-plane fits in a Linux host name. */
const nameLengthMax = 50

/** Accepts the names with which kind can start a cluster. The name begins a node's name, so it can end with a hyphen but not with a dot. */
export function checkClusterName(name: string): void {
  if (name.length > nameLengthMax || !isSubdomain(`${name}-control-plane`))
    throw new QuorateError('BadUsage', `invalid cluster name ${JSON.stringify(name)}`, {
      remedy: `Use at most ${nameLengthMax} lowercase letters, digits, hyphens and dots. Put a letter or digit first, and on both sides of each dot.`,
    })
}

/** Formats 2 to 5 are used only by labs, so that older releases can still open every other cluster. */
export function hasLabFormat(state: unknown): boolean {
  const { version, runtime } = (state ?? {}) as { version?: unknown; runtime?: unknown }
  return (version === 2 || version === 3 || version === 4 || version === 5) && runtime === 'hosts'
}

/** Returns the file's JSON with today's settings, without validating it. */
export function parseState(paths: ClusterPaths, remedy?: string): CommonState | null | undefined {
  try {
    const text = readTextFileIfPresent(paths.state)
    return text === undefined ? undefined : (withCurrentSettings(JSON.parse(text)) as CommonState | null)
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'FileUnreadable') throw error
    throw damaged(paths, messageOf(error), remedy)
  }
}

export function damaged(paths: ClusterPaths, why: string, remedy?: string): QuorateError {
  return new QuorateError('StateDamaged', `the cluster state file ${paths.state} is damaged: ${why}`, {
    remedy: remedy ?? `Restore the file, or delete the cluster by removing ${paths.dir}. Its processes then exit automatically.`,
  })
}

export interface ReservedPorts {
  readonly cluster: string
  readonly portBlock: number | undefined
  readonly apiPort: number | undefined
  /** The host ports of its port mappings. */
  readonly mappedPorts: readonly number[]
}

interface NodesWithPorts {
  readonly hosts?: readonly WithSettings<NodeSettings>[]
  readonly realNode?: WithSettings<NodeSettings>
}

/** Returns the ports of every cluster in a home, including clusters of a newer release. A damaged file does not hide the others. */
export function reservedPorts(home: string): ReservedPorts[] {
  return listClusterNames(home).flatMap((cluster) => {
    try {
      const state = parseState(clusterPaths(home, cluster)) as (CommonState & NodesWithPorts) | undefined
      const nodes = [...(state?.hosts ?? []), state?.realNode]
      const mappedPorts = nodes.flatMap((node) => node?.settings?.ports ?? []).map(({ hostPort }) => hostPort)
      return [{ cluster, portBlock: state?.portBlock, apiPort: state?.apiPort, mappedPorts }]
    } catch {
      return []
    }
  })
}

export function writeState<State extends CommonState>(paths: ClusterPaths, state: State): void {
  writeFileAtomically(paths.state, `${JSON.stringify(state, null, 2)}\n`, { durable: true })
}

/** Returns the names of all clusters in a home directory. */
export function listClusterNames(home: string): string[] {
  try {
    return readdirSync(clustersDirectory(home), { withFileTypes: true })
      .filter(
        (entry) => entry.isDirectory() && !entry.name.startsWith('.') && readIfPresent(clusterPaths(home, entry.name).state) !== undefined,
      )
      .map(({ name }) => name)
      .toSorted()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw new QuorateError('FileUnreadable', `cannot read ${clustersDirectory(home)}: ${(error as Error).message}`, { cause: error })
  }
}

/** Returns the URL of the API load balancer, which users and simulated workers connect to. */
export function apiUrl({ apiPort }: CommonState): string {
  return `https://127.0.0.1:${apiPort}`
}

export function contextName(cluster: string): string {
  return `quorate-${cluster}`
}
