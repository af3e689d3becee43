/** The options with which commands create a cluster and add nodes to it. */
import type { Runtime } from '../capabilities.js'
import type { StoreKind, CommonState } from '../home/cluster-state.js'
import type { Layout, NodeSettings } from './layout/settings.js'
import { checkControlPlanes } from './quorum.js'

export interface UpOptions {
  readonly name: string
  /** undefined: not given, so what the cluster has, or the default. */
  readonly controlPlanes: number | undefined
  readonly workers: number | undefined
  readonly store: StoreKind | undefined
  readonly runtime: Runtime | undefined
  readonly apiPort: number | undefined
  readonly kubeconfig: string | undefined
  readonly layout?: Layout | undefined
  /** Bounds the wait for the nodes to be Ready; 0: only the API is waited for. */
  readonly waitMs: number
  readonly progress: Progress
  /** Aborted: what this call has started is ended again. */
  readonly signal: AbortSignal
}

/** Told as things happen, for whoever watches. */
export interface Progress {
  /** What is being done or waited for now. */
  working(text: string): void
  /** What has been reached. */
  done(text: string): void
}

/** A file that lists the nodes may have an even number of control plane nodes, because kind accepts it. */
export function checkControlPlaneCount({ controlPlanes, layout }: Pick<UpOptions, 'controlPlanes' | 'layout'>): void {
  if (controlPlanes !== undefined && !layout?.controlPlanes) checkControlPlanes(controlPlanes)
}

/** The additional options have their defaults unless the runtime has the `kubeadm` capability. */
export interface ProviderOptions extends UpOptions {
  readonly offline: boolean
  readonly init: boolean
  readonly hostRoot: string | undefined
}

export interface NodeAddition {
  readonly role: 'control-plane' | 'worker'
  readonly count: number
  readonly settings?: NodeSettings
  /** Bounds the wait for Ready; 0: do not wait. */
  readonly waitMs: number
  /** Receives the steps of an addition that takes long. */
  readonly progress: Progress
}

/** Returns the options that start an existing cluster as it is. */
export function restartOptions({ name, mergedInto }: CommonState, waitMs: number, progress: Progress): ProviderOptions {
  return {
    name,
    controlPlanes: undefined,
    workers: undefined,
    store: undefined,
    runtime: undefined,
    apiPort: undefined,
    offline: false,
    init: true,
    hostRoot: undefined,
    kubeconfig: mergedInto[0],
    waitMs,
    progress,
    signal: new AbortController().signal,
  }
}
