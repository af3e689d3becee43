/** The cluster.json of a cluster whose nodes are local processes. */
import { QuorateError } from '../../../base/errors.js'
import type { KwokPower } from '../../../kubelet/fleet/fleet-node.js'
import type { EtcdVersion } from '../../../manifests/etcd.js'
import { onlyOnHosts } from '../../capabilities.js'
import type { NodeSettings, WithSettings } from '../../config/layout/settings.js'
import { damaged, type CommonState, type RuntimeKind, hasLabFormat, parseState } from '../../home/cluster-state.js'
import type { ClusterPaths } from '../../home/paths.js'
import type { ControlPlanePorts, EtcdMemberPorts } from '../../home/port-allotment.js'

export interface ClusterState extends CommonState {
  readonly version: 1
  /** The previous block, until every file of the cluster has the new ports; see port-move.ts. */
  readonly movedFrom?: number
  readonly controlPlanes: readonly ControlPlane[]
  readonly workers: readonly Worker[]
  /** The Nodes with kwok's annotation that are killed or paused. Only the API knows the others. */
  readonly kwokNodes?: readonly KwokNode[] | undefined
  /** The node that `--runtime cri` or `--runtime process` adds. */
  readonly realNode?: RealNode
  /** Members of an external etcd. */
  readonly etcdMembers: readonly EtcdMember[]
  /** The version of etcd with which the cluster was created. */
  readonly etcdVersion?: EtcdVersion
  /** The release of etcd, such as v3.7.0, that `up` downloaded for the cluster. The cluster never runs another one. */
  readonly etcdRelease?: string
  readonly fleetPort: number
  /** The ports of --allow-local-ports. They describe this machine, so they are not a setting, which a saved cluster would include. */
  readonly localPorts?: readonly number[]
  /** Set if the objects come from a file that the user has not trusted, whose caBundles must open no port of this machine. */
  readonly restoredWithoutTrust?: true
}

export interface ControlPlane extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  readonly ports: ControlPlanePorts
}

export interface Worker extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  /** Whether the simulated node was killed or stopped. */
  readonly stopped?: boolean
}

export interface KwokNode extends KwokPower {
  readonly address: string
  readonly zone?: string | undefined
}

export interface RealNode extends WithSettings<NodeSettings> {
  readonly name: string
  readonly address: string
  readonly runtime: Exclude<RuntimeKind, 'sim'>
  readonly kubeletPort: number
}

export interface EtcdMember extends EtcdMemberPorts {
  readonly name: string
}

const stateVersion = 1

/**
 * Returns undefined if the cluster does not exist. Throws QuorateError: StateDamaged, StateTooNew for a later format, or NotSupported for
 * a cluster of `--runtime hosts`.
 */
export function readState(paths: ClusterPaths): ClusterState | undefined {
  const state = parseState(paths) as ClusterState | null | undefined
  if (state === undefined) return undefined
  if (hasLabFormat(state)) throw onlyOnHosts(state?.name ?? '')
  const version: unknown = state?.version
  if (typeof version === 'number' && version > stateVersion)
    throw new QuorateError(
      'StateTooNew',
      `${paths.state} has format version ${version}, which this release cannot read: upgrade Quorate to use the cluster`,
      { remedy: 'A newer release of Quorate wrote the file. The cluster has not been changed.' },
    )
  if (!state || version !== stateVersion) throw damaged(paths, `its version is ${JSON.stringify(version)}, but must be ${stateVersion}`)
  if (![state.controlPlanes, state.workers, state.etcdMembers].every(Array.isArray)) throw damaged(paths, 'its node lists are missing')
  if (state.etcdRelease !== undefined && !/^v\d+\.\d+\.\d+$/.test(state.etcdRelease))
    throw damaged(paths, 'its etcdRelease is not a version')
  return state
}

/** Returns the names of all nodes. */
export function nodeNames({ controlPlanes, workers, realNode }: ClusterState): string[] {
  return [...controlPlanes, ...(realNode ? [realNode] : []), ...workers].map(({ name }) => name)
}
