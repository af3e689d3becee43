import type { HostsFile, RegistryRelay } from '../../config/layout/registries.js'
import type { Mount } from '../../config/layout/settings.js'
import type { ServiceAccessConfig } from '../../services/service-access.js'

/** What `quorate machine --config FILE` reads for a machine whose containers are real: one that is made of namespaces of this one. */
export interface ContainerHostConfig {
  readonly kind: 'containers'
  /** Of the node. */
  readonly name: string
  /** The node's own directory: its disk. */
  readonly root: string
  /** Its InternalIP, and where the kubelet listens: the machine reaches it on the loopback address, on the same port. */
  readonly address: string
  readonly kubeletPort: number
  /** Where the cluster's API is from inside: what listens on the machine's loopback address, on the same port. */
  readonly apiServers: readonly { readonly host: string; readonly port: number }[]
  /** How this package is run. */
  readonly command: readonly [node: string, entry: string]
  readonly kubeletFlags: readonly string[]
  /** The group that holds those of all its pods, below each hierarchy; undefined: the machine gives this user none. */
  readonly cgroupRoot: string | undefined
  /** Where the CNI plugins are. */
  readonly cniDir: string
  /** The machine's way out for HTTPS, when it has to go through a proxy (HTTPS_PROXY). */
  readonly httpsProxy: string | undefined
  readonly services: ServiceAccessConfig
  readonly registries: readonly RegistryRelay[]
  readonly hostsFiles: readonly HostsFile[]
  readonly mounts: readonly Mount[]
}

/** The node's own directory `run` as the host sees it: sockets by which it and the machine reach each other. */
export const meetingPlace = '/run/machine'

/** Names of files in there. */
export const socketNames = {
  control: 'control.sock',
  kubelet: 'kubelet.sock',
  containerd: 'containerd.sock',
  proxy: 'proxy.sock',
  tunnel: 'tunnel.sock',
  api: (port: number) => `api-${port}.sock`,
} as const
