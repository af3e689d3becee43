/** The cluster.json of a lab, which is a cluster of `quorate up --runtime hosts`. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isLabelValue } from '../../../api/validation/names.js'
import { assert, QuorateError } from '../../../base/errors.js'
import type { DriverKind } from '../../config/options.js'
import type { EngineKind } from '../../engine/engine.js'
import { type CommonState, hasLabFormat, parseState } from '../../home/cluster-state.js'
import type { ClusterPaths } from '../../home/paths.js'
import type { NodeSettings, WithSettings } from '../../config/layout/settings.js'
import type { UpstreamRelease } from '../../upstream/release.js'
import type { Architecture } from '../../upstream/target.js'

export interface LabState extends CommonState {
  /**
   * Format 3 is format 2 with `containers`. A release that ignored the field would start empty hosts in namespaces. Format 4 is either of
   * them with `settings.compact`, whose nodes an earlier release cannot run. Format 5 has `containers` whose subnet may be outside the
   * engine's network, and whose API may have no gateway.
   */
  readonly version: 2 | 3 | 4 | 5
  readonly runtime: 'hosts'
  readonly store: 'stacked' | 'external'
  /** Whether the hosts have no outbound network access. */
  readonly offline: boolean
  /** Whether Quorate runs `init` and `join`. With `--no-init`, the user does. */
  readonly init: boolean
  /** Set if the lab comes from kind's command or configuration file. Its nodes get no timers. */
  readonly replacesKind?: true
  /** The root of every host, if it is not just this machine's. */
  readonly root?: { readonly stock: string } | { readonly layer: string }
  /** Set if the hosts are containers. */
  readonly containers?: ContainerSettings
  readonly hosts: readonly LabHost[]
  /** The upstream releases that `quorate load` has added since the lab was created. */
  readonly loadedReleases?: readonly UpstreamRelease[]
  /** Set from before `init` until the default StorageClass and the other add-ons exist. */
  readonly needsAddOns?: true | undefined
}

/** Identifies the containers, volumes and network of a lab. */
export interface EngineOwner {
  readonly engine: EngineKind
  readonly engineId: string
  /** A random value, which is in their labels. */
  readonly id: string
}

export interface ContainerSettings extends EngineOwner {
  readonly network: string
  /** kind's network, if the lab has it in addition to its own. See network-plan.ts. */
  readonly secondNetwork?: string | undefined
  readonly architecture: Architecture
  /** The ID of the node image. Hosts that are added later use it too. */
  readonly image: string
  /** The value of --node-image. */
  readonly prebuiltImage?: string | undefined
  /** The programs of that image that are not the pinned ones. It is absent until a host has been read. */
  readonly imageFallbacks?: readonly string[] | undefined
  /** The lab's /24, in which its containers' addresses never change. */
  readonly subnet: string
  /** Whether the containers and new nodes have the names that kind gives them, and are in kind's network. */
  readonly kindNames?: true | undefined
  /** The port on 127.0.0.1 that leads straight to the first control plane node. It is `apiPort` until the lab gets a second one. */
  readonly nodeApiPort?: number
  /** Set if that port is on another machine's loopback, so that the gateway serves it on this one. */
  readonly isApiRelayed?: true | undefined
  /** Set if the lab comes from a file. It has the addresses that the saved lab's engine had assigned, by host. */
  readonly restored?: { readonly formerAddresses: Readonly<Record<string, string>> }
  /** The Linux capabilities that the engine cannot grant. */
  readonly missingCapabilities: readonly string[]
  /** Set once the lab has started on a machine that has an HTTPS proxy. */
  readonly isProxied?: true
  /** The registries that the hosts of such a lab reach without the proxy, in the format of NO_PROXY. */
  readonly noProxy?: string
}

export function containerSettings({ containers }: LabState): ContainerSettings {
  assert(containers, 'the hosts are containers')
  return containers
}

export function driverOf({ containers }: LabState): DriverKind {
  return containers?.engine ?? 'namespaces'
}

export function isStock({ root }: LabState): boolean {
  return root !== undefined && 'stock' in root
}

export type HostRole = 'control-plane' | 'worker' | 'etcd'

export interface LabHost extends WithSettings<NodeSettings> {
  readonly name: string
  readonly role: HostRole
  /** The number in the host's name, which also determines its address. */
  readonly index: number
  /** Undefined until Quorate starts to make the host a node or an etcd member. An interrupted command leaves `started`. */
  readonly setup?: 'started' | 'done'
}

/** The address of the host with index N ends in addressBase + N. */
export const roles = {
  'control-plane': { prefix: 'cp', addressBase: 10, max: 9 },
  worker: { prefix: 'worker', addressBase: 20, max: 20 },
  etcd: { prefix: 'etcd', addressBase: 50, max: 3 },
} as const satisfies Record<HostRole, unknown>

/**
 * Returns `count` new hosts with the lowest free indexes. With `kindCluster`, they are named like the nodes of that cluster in kind.
 * Throws QuorateError if the lab has no room for them.
 */
export function planHosts(existing: readonly LabHost[], role: HostRole, count: number, kindCluster?: string): LabHost[] {
  const { prefix, max } = roles[role]
  const used = new Set(withRole(existing, role).map(({ index }) => index))
  if (used.size + count > max) {
    const noun = role === 'worker' ? 'workers' : 'control plane nodes'
    throw new QuorateError('BadUsage', `a lab can have at most ${max} ${noun}`, {
      remedy: 'Specify fewer nodes. For many workers, create a simulated cluster.',
    })
  }
  const hosts = Array.from({ length: max }, (_, at) => at + 1)
    .filter((index) => !used.has(index))
    .slice(0, count)
    .map((index) => ({ name: kindCluster ? kindNodeName(kindCluster, { role, index }) : `${prefix}-${index}`, role, index }))
  // A node's name is also the value of its label kubernetes.io/hostname.
  const tooLong = hosts.find(({ name }) => !isLabelValue(name))
  if (tooLong)
    throw new QuorateError('BadUsage', `the node name ${tooLong.name} is longer than 63 characters`, {
      remedy: 'Use a shorter cluster name.',
    })
  return hosts
}

export function kindNodeName(cluster: string, { role, index }: Pick<LabHost, 'role' | 'index'>): string {
  return `${cluster}-${role}${index > 1 ? index : ''}`
}

export function withRole(hosts: readonly LabHost[], ...wanted: readonly HostRole[]): LabHost[] {
  return hosts.filter(({ role }) => wanted.includes(role))
}

export function fabricDirectory(paths: ClusterPaths): string {
  return join(paths.dir, 'fabric')
}

/** Returns the file that has a copy of the lab's `EngineOwner`. */
export function ownerFile(paths: ClusterPaths): string {
  return join(paths.dir, 'engine.json')
}

/** Also recognizes a lab whose cluster.json is damaged, so that `quorate delete` can stop its hosts. */
export function isLab(paths: ClusterPaths): boolean {
  if (existsSync(fabricDirectory(paths)) || existsSync(ownerFile(paths))) return true
  try {
    return hasLabFormat(parseState(paths))
  } catch {
    return false
  }
}

/** A lab that has lost its `containers` must not pass for one in namespaces. */
function hasDriver({ version, containers }: Partial<LabState>, paths: ClusterPaths): boolean {
  const hasEngine = version === 3 || version === 5 || containers !== undefined || existsSync(ownerFile(paths))
  return !hasEngine || Boolean(containers?.id)
}

/** Throws QuorateError: StateDamaged, or StateTooNew for a later format. */
export function readLabState(paths: ClusterPaths, name: string): LabState {
  const remedy = `Restore the file, or run \`quorate delete ${name}\`.`
  const state = parseState(paths, remedy) as Partial<LabState> | null | undefined
  if (hasLabFormat(state) && Array.isArray(state?.hosts) && hasDriver(state, paths)) return state as LabState
  const version: unknown = state?.version
  if (typeof version === 'number' && version > 5)
    throw new QuorateError('StateTooNew', `${paths.state} has format version ${version}: upgrade Quorate to use the cluster`, {
      remedy: 'A newer release of Quorate wrote the file. The cluster has not been changed.',
    })
  throw new QuorateError('StateDamaged', `the cluster state file ${paths.state} is damaged: it does not list the hosts`, { remedy })
}
