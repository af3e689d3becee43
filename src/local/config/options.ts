/** The options with which commands create a cluster and add nodes to it. */
import type { Runtime } from '../capabilities.js'
import type { EngineInfo } from '../engine/info.js'
import type { StoreKind, CommonState } from '../home/cluster-state.js'
import type { Layout, NodeSettings } from './layout/settings.js'
import { checkControlPlanes } from './quorum.js'
import type { Seed } from '../../copy/seed/seed.js'
import type { SavedSource } from '../saved/reader.js'

/** The ways to provide the hosts of a lab. */
export const driverKinds = ['docker', 'podman', 'namespaces'] as const
export type DriverKind = (typeof driverKinds)[number]

export interface UpOptions {
  readonly name: string
  /** If an option is undefined, the existing cluster's value or the default applies. */
  readonly controlPlanes: number | undefined
  readonly workers: number | undefined
  readonly store: StoreKind | undefined
  readonly runtime: Runtime | undefined
  readonly apiPort: number | undefined
  readonly kubeconfig: string | undefined
  readonly layout?: Layout | undefined
  /** The ports of this machine on which a simulated cluster may reach any program. They replace those of an existing cluster. */
  readonly localPorts?: readonly number[] | undefined
  /** The first contents of a new cluster. */
  readonly seed?: Seed | undefined
  /** The file from which a new cluster is restored. */
  readonly saved?: SavedSource | undefined
  /** Lets that file do the things that saved/trust.ts lists, and name a node image. */
  readonly trust?: true | undefined
  /** Accepts the shortcomings that best-effort.ts would reject. */
  readonly bestEffort?: true | undefined
  /** Whether the request comes from kind's command or configuration file. */
  readonly hasKindFile?: boolean
  /** Fails instead of creating the cluster, which another command may have deleted. */
  readonly mustExist?: true
  /** The maximum time to wait for the nodes to be Ready. With 0, the call waits only for the API. */
  readonly waitMs: number
  readonly progress: Progress
  /** Aborting it stops the processes that this call started. */
  readonly signal: AbortSignal
}

/** The means to follow and to interrupt a long operation. */
export interface Work {
  readonly progress: Progress
  readonly signal: AbortSignal
}

/** Receives the progress of a long operation. */
export interface Progress {
  /** Reports the step in progress. */
  working(text: string): void
  /** Reports a completed step. */
  done(text: string): void
}

/** A file that lists the nodes may have an even number of control plane nodes, because kind accepts it. */
export function checkControlPlaneCount({ controlPlanes, layout }: Pick<UpOptions, 'controlPlanes' | 'layout'>, store: StoreKind): void {
  if (controlPlanes !== undefined && !layout?.controlPlanes) checkControlPlanes(controlPlanes, store)
}

/** The additional options have their defaults unless the runtime has the `kubeadm` capability. */
export interface ProviderOptions extends UpOptions {
  readonly offline: boolean
  readonly init: boolean
  readonly hostRoot: string | undefined
  /** Defaults to namespaces. The remaining options are for container engines. */
  readonly driver?: DriverKind | undefined
  /** The report of the driver's engine, if the caller has already queried it. */
  readonly engineInfo?: EngineInfo | undefined
  readonly nodeImage?: string | undefined
  readonly subnet?: string | undefined
  readonly kindNames?: true | undefined
}

export interface NodeAddition {
  readonly role: 'control-plane' | 'worker'
  readonly count: number
  readonly settings?: NodeSettings
  /** The maximum time to wait for the nodes to be Ready, or 0 to skip the wait. */
  readonly waitMs: number
  /** Receives the steps of an addition that takes long. */
  readonly progress: Progress
}

/** The fields with which a provider keeps the values of an existing cluster, and gives a new one the defaults. */
export const unsetFields = {
  controlPlanes: undefined,
  workers: undefined,
  store: undefined,
  runtime: undefined,
  apiPort: undefined,
  kubeconfig: undefined,
  offline: false,
  init: true,
  hostRoot: undefined,
} as const satisfies Partial<ProviderOptions>

/** Returns the options that start an existing cluster as it is. */
export function restartOptions({ name, mergedInto }: CommonState, waitMs: number, progress: Progress): ProviderOptions {
  return { ...unsetFields, name, mustExist: true, kubeconfig: mergedInto[0], waitMs, progress, signal: new AbortController().signal }
}
