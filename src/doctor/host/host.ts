/** The hosts of a cluster, whose files and services show what the API cannot. */
import type { ImageFallbacks } from '../../local/engine/node-image/fallbacks.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import type { FileSystem } from './file-systems.js'
import type { EtcdAnswer } from './control-plane/etcd/answer.js'
import type { FatalError } from './fatal-error.js'
import type { HostView } from './view.js'

export interface Host {
  /** The name of its Node. */
  readonly node: string
  /** Absent if the host is off or paused, or has no files, like a simulated worker. */
  readonly view?: HostView
  readonly role?: 'control-plane' | 'worker' | 'etcd'
  /** The address that a lab has assigned to the host. */
  readonly address?: string
  readonly isOn: boolean
  /** The reason why a host that the user asked for cannot be inspected, or only in part. */
  readonly accessError?: string
  readonly isolation?: { readonly how: 'paused' | 'partitioned'; readonly undoCommand: string }
  /** The file system that holds the files of a node that is only a directory. */
  readonly fileSystem?: FileSystem
  /** The static pods that the host should run. */
  readonly components: readonly HostComponent[]
  /** The components that are left out of `components`, because their kubelet or runtime did not report their state. */
  readonly unknownComponents?: readonly string[]
  /** The command that starts the host again, if there is one. */
  readonly startCommand?: string
}

export interface HostComponent {
  readonly name: string
  readonly isServing: boolean
  /** True if the component is known to be running although it does not serve. */
  readonly isRunning?: boolean
  /** Set if its probe timed out, which does not show whether it runs. */
  readonly isSilent?: true
  /** The reason why the component does not serve. It may be empty. */
  readonly message: string
}

/** A process that all nodes of `quorate up` share: the store or the load balancer. */
export interface SharedPart extends HostComponent {
  readonly name: 'store' | 'load balancer'
  readonly startCommand: string
  /** The error that ends the log of its process, if it is a single process. */
  readonly fatalError?: FatalError
  /** Its data directory, if the disk of that directory is full. */
  readonly fullDirectory?: string
}

export interface Hosts {
  readonly nowMs: number
  /** The cluster's objects. Absent if the API is unavailable or there is no kubeconfig. */
  readonly api?: Snapshot
  /** Set if there is no kubeconfig, so that only host checks can report an API server that is down. */
  readonly lacksKubeconfig?: true
  readonly hosts: readonly Host[]
  readonly shared: readonly SharedPart[]
  /** The name of the `quorate up` cluster; absent on a real control plane node. */
  readonly cluster?: string
  /** Set if that cluster's node image lacks pinned programs. */
  readonly imageFallbacks?: ImageFallbacks
  /** Queries each member of the store. Present only if the hosts cannot run programs to do that. */
  readonly storeAnswers?: () => Promise<readonly EtcdAnswer[]>
  /** Connects to an HTTPS server on this machine. Present only if the API servers are its processes. */
  readonly testLoopback?: (origin: string) => Promise<ConnectionFailure | undefined>
  /** Set if `api` comes from one API server, because the endpoint does not respond. */
  readonly fallback?: Fallback
}

export type ConnectionFailure = 'fails' | 'times out'

export interface Fallback {
  readonly node: string
  /** The URL of the API server on that node. */
  readonly server: string
}

/** Returns whether the API responds at the endpoint in the kubeconfig. */
export const hasWorkingEndpoint = ({ api, fallback }: Hosts): boolean => api !== undefined && fallback === undefined

/** Returns whether a local cluster's entry process is stopped or paused, so that a request to it can only fail or hang. */
export const isBalancerDown = ({ shared }: Pick<Hosts, 'shared'>): boolean =>
  shared.some(({ name, isServing }) => name === 'load balancer' && !isServing)
