/** The model of a cluster that `quorate up` created. Each folder in providers/ implements it, and clusters.ts opens one by name. */
import type { ImageFallbacks } from './engine/node-image/fallbacks.js'
import type { SavedSnapshot } from '../adm/etcd/save.js'
import type { RecoverOptions, Recovery } from '../adm/etcd/recover.js'
import type { RestoreOptions } from '../adm/etcd/restore.js'
import type { SurveyOptions } from '../adm/etcd/survey.js'
import type { Client } from '../client/client.js'
import type { ClusterFiles } from './api/user-kubeconfig.js'
import type { Capabilities, Runtime } from './capabilities.js'
import type { NodeSettings } from './config/layout/settings.js'
import type { DriverKind, NodeAddition, Progress, Work } from './config/options.js'
import type { StoreKind } from './home/cluster-state.js'
import type { ImageNode } from './images/image-node.js'
import type { LogFile } from './logs/log-files.js'
import type { LogsOptions } from './logs/logs.js'
import type { RunOptions, RunResult } from './run-child.js'
import type { ClusterProbes } from './status/probes.js'
import type { ClusterStatus } from './status/status.js'
import type { ObtainOptions, ReleaseRequest } from './upstream/obtain.js'
import type { SavePlan } from './saved/plan.js'

export type PowerVerb = 'kill' | 'stop' | 'start' | 'pause' | 'resume'

/** Each operation takes a node, a process or COMPONENT/NODE, and returns a sentence that reports its outcome. */
type PowerControls = Readonly<Record<PowerVerb, (target: string) => Promise<string>>>

/**
 * The properties describe the cluster at the time when it was opened. A method that needs a missing capability throws QuorateError,
 * which names a runtime that has it.
 */
export interface LocalCluster extends ClusterFiles, PowerControls {
  readonly name: string
  readonly runtime: Runtime
  /** It is set with the `hosts` capability. */
  readonly driver?: DriverKind
  /** The URL at which other containers in the nodes' network reach the API. It is set if the driver is a container engine. */
  readonly internalApiUrl?: string | undefined
  readonly capabilities: Capabilities
  /** Whether the user runs `init` and `join`, so that the nodes may not form a cluster yet. */
  readonly isNoInit: boolean
  /** Whether this is a lab from a file, whose hosts brought their own binaries. */
  readonly isRestoredLab?: boolean
  /** The upstream versions that `loadRelease` has added, if any. */
  readonly loadedVersions?: readonly string[] | undefined
  readonly nodes: readonly LocalNode[]
  readonly controlPlanes: readonly string[]
  /** The workers of `--workers` and `node add`. The node that `--runtime cri` or `process` adds is only in `nodes`. */
  readonly workers: readonly string[]
  /** The processes other than control plane nodes, such as "store" and "lb". */
  readonly processes: readonly string[]
  /** The process through which this machine reaches the API, unless `isApiDirect` is true. */
  readonly apiProcess: string
  /** Whether the engine publishes the API server of the only control plane node on this machine. */
  readonly isApiDirect?: boolean
  /** Set if the node image lacks pinned programs. */
  readonly imageFallbacks?: ImageFallbacks | undefined
  /** The process through which this machine reaches Services, with the `realPods` capability. */
  readonly serviceProcess: string | undefined
  readonly store: LocalStore
  /** Throws QuorateError if the cluster has no such node. */
  node(name: string): LocalNode
  /**
   * Applies a verb to the targets that are Nodes with kwok's annotation, and returns their names. It finds them through the API, so call
   * it before you stop a control plane node. A lab does not have it.
   */
  powerKwokNodes?(verb: PowerVerb, targets: readonly string[]): Promise<string[]>
  /** Returns whether a node or process is running and not paused. */
  isOn(target: string): Promise<boolean>
  status(): Promise<ClusterStatus>
  monitor(): ClusterMonitor
  logs(options: LogsOptions): Promise<void>
  /** Brings the administrator's kubeconfig up to date. Throws QuorateError KubeconfigMissing if there is none yet. */
  files(): Promise<ClusterFiles>
  /** Connects as an administrator. The caller closes the client. */
  connect(): AdminConnection
  /** Returns the named nodes, or all that run containers, for `quorate load`. It needs the `containers` capability. */
  imageNodes(names?: readonly string[]): Promise<ImageNode[]>
  /** Puts the binaries and images of an upstream release on the nodes. Only a lab of the upstream distribution has it. */
  loadRelease?(request: ReleaseRequest, options: ObtainOptions): Promise<LoadedRelease>
  /** Returns the names of the new nodes. */
  addNodes(addition: NodeAddition): Promise<string[]>
  removeNode(node: string): Promise<void>
  /** Isolates the nodes from all others. It needs the `partitions` capability, as `heal` does. */
  partition(nodes: readonly string[]): Promise<void>
  /** Returns the names of the nodes that were isolated. */
  heal(): Promise<string[]>
  /** Describes the cluster for `quorate save`. The caller holds its lock. Throws QuorateError NotSupported if it cannot be saved. */
  planSave(work: Work): Promise<SavePlan>
  /** Stops the cluster, and returns the names of the processes and hosts that were running. */
  down(): Promise<string[]>
}

/** The methods that run a program need the `hosts` capability and a node that is on. They run it as root. */
export interface LocalNode {
  readonly name: string
  /** The name of its container, if that is kind's. It differs from `name` in a cluster that was restored under another name. */
  readonly kindName?: string | undefined
  readonly settings: NodeSettings | undefined
  /** Returns the directory of this machine that is "/" on the node. A simulated worker has no files there. Throws for a container. */
  root(): string
  /** Yields the node's files for `export logs`, with the paths that kind gives them. It also works while the node is off. */
  logFiles(): AsyncIterable<LogFile>
  exec(argv: readonly string[], options?: RunOptions): Promise<RunResult>
  /** Runs a script with `sh -e` and returns its output. Throws if the script fails. */
  shell(script: string, stdin?: string, timeoutMs?: number): Promise<string>
  /** Returns the command with which this machine runs a program on the node. Set `terminal` if you attach one to it. */
  command(argv: readonly string[], options?: { readonly terminal?: boolean }): Promise<string[]>
}

export interface LoadedRelease {
  readonly version: string
  /** The directory of the binaries on each node. */
  readonly directory: string
  readonly images: readonly string[]
  /** The version of the Debian packages, such as 1.34.3-1.1. It is set only if every node has the lab's apt repository. */
  readonly packageVersion?: string
}

export interface AdminConnection {
  readonly client: Client
  /** Reads the credentials from the nodes again. It is set if a user can replace the cluster's CA by running `init`. */
  reloadCredentials?(): Promise<void>
}

/** Probes a cluster repeatedly, and keeps connections and files open between the rounds. */
export interface ClusterMonitor {
  /** The shortest time between two rounds of requests that keeps their cost low. */
  readonly intervalMs: number
  /** It is set if a load balancer is in front of the API servers. `dropped` returns the nodes that get no new connections. */
  readonly balancer?: { readonly checkInterval: string; dropped(): readonly string[] }
  /** Throws QuorateError if the cluster's state cannot be read, as after `quorate delete`. */
  probes(): Promise<ClusterProbes>
  close(): void
}

export interface LocalStore {
  readonly kind: StoreKind
  /** The members' addresses. It is absent if only the nodes can reach them. */
  readonly endpoints?: readonly StoreEndpoint[]
  /** Returns the access for maintenance from this machine. Throws QuorateError if there is none. */
  access(): SurveyOptions
  /** Returns the path of the cluster's own etcd on this machine, if it has one. */
  ownEtcd?(): string | undefined
  save(file: string): Promise<SavedSnapshot>
  /** Verifies a snapshot, replaces the cluster's data with it, and starts the cluster again. */
  restore(options: RestoreOptions, progress: Progress): Promise<void>
  /** Makes etcd serve again from the data of its most recent survivor. Throws QuorateError ClusterAlive if it has quorum. */
  recover(options: RecoverOptions, progress: Progress): Promise<Recovery>
}

export interface StoreEndpoint {
  /** The node or process that runs the member. */
  readonly node: string
  /** The member's URL in the API servers' flags. */
  readonly url: string
  /** The URL at which this machine reaches the member. */
  readonly localUrl: string
  /** The directory with ca.crt and the healthcheck-client key pair. The embedded store needs none. */
  readonly pki?: string
  isPaused(): boolean
}
