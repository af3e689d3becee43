import type { HostsFile, RegistryRelay } from '../../config/layout/registries.js'
import type { Mount } from '../../config/layout/settings.js'
import type { ServiceAccessConfig } from '../../services/service-access.js'
import type { ProxySettings } from './https-proxy.js'

/** The configuration that `quorate machine --config FILE` reads for a container host, a node that runs containers in Linux namespaces. */
export interface ContainerHostConfig extends ProxySettings {
  readonly kind: 'containers'
  /** The name of the node. */
  readonly name: string
  /** The directory that serves as the node's disk. */
  readonly root: string
  /** The node's InternalIPs, on which the kubelet listens. This machine reaches it on the same port of the loopback address. */
  readonly addresses: readonly string[]
  readonly kubeletPort: number
  /** The API addresses inside the host. Each is relayed to the same port of this machine's loopback address. */
  readonly apiServers: readonly { readonly host: string; readonly port: number }[]
  /** The command that runs Quorate. */
  readonly command: readonly [node: string, entry: string]
  readonly kubeletFlags: readonly string[]
  /** The version that the node reports instead of Quorate's. */
  readonly kubeletVersion?: string | undefined
  /** The parent cgroup of all pods in each hierarchy, or undefined if this user cannot create cgroups. */
  readonly cgroupRoot: string | undefined
  /** Whether the host runs in a user namespace. `cgroupRoot` is then a scope that systemd creates and removes. */
  readonly rootless: boolean
  /** The directory of the CNI plugins. */
  readonly cniDir: string
  /** The range of the cluster's LoadBalancer addresses. Absent in a file of an earlier release. */
  readonly loadBalancerCidr?: string
  readonly services: ServiceAccessConfig
  readonly registries: readonly RegistryRelay[]
  readonly hostsFiles: readonly HostsFile[]
  readonly mounts: readonly Mount[]
}

/** The path inside the host of the node's `run` directory. It holds the sockets that connect the host with this machine. */
export const socketDirectory = '/run/machine'

/** The names of the sockets in that directory. */
export const socketNames = {
  control: 'control.sock',
  kubelet: 'kubelet.sock',
  containerd: 'containerd.sock',
  proxy: 'proxy.sock',
  tunnel: 'tunnel.sock',
  api: (port: number) => `api-${port}.sock`,
} as const
