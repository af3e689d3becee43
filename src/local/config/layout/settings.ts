/** The optional settings of a local cluster and of its nodes. They are stored in cluster.json, for every runtime. */
import type { ClusterIpFamily } from '../../../api/ip-families.js'
import type { Taint } from '../../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../../api/well-known.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import type { ComponentExtras } from '../../../manifests/static-pod.js'
import type { UpstreamRelease } from '../../upstream/release.js'

export interface ClusterSettings {
  /** The release whose components the cluster runs instead of Quorate's. In a lab, it is the release with which the lab was created. */
  readonly upstream?: UpstreamRelease
  /** Whether a lab runs its control plane components and kube-proxy as systemd services instead of pods. */
  readonly controlPlaneServices?: true
  /** Whether the components of each node of a lab share the kubelet's process. */
  readonly compact?: true
  /** Absent for IPv4. */
  readonly ipFamily?: Exclude<ClusterIpFamily, 'ipv4'>
  /** A dual-stack cluster has two CIDRs in each subnet, separated by a comma. The first one has the primary family. */
  readonly podSubnet?: string
  readonly serviceSubnet?: string
  /** The domain of Services and pods. Absent for cluster.local. */
  readonly dnsDomain?: string
  /** The search domains of hosts that are containers. If absent, they have the engine's. An empty list means none. */
  readonly dnsSearch?: readonly string[]
  /** Whether the user installs the pod network, which only a lab allows. */
  readonly noPodNetwork?: true
  /** Whether a lab has no kube-proxy, because the user installs a replacement. */
  readonly noKubeProxy?: true
  /** The address of its machine on which a container engine publishes the API, in addition to 127.0.0.1. */
  readonly apiAddress?: string
  /** Whether hosts that are containers have the SYS_MODULE capability. */
  readonly kernelModules?: true
  /** The zones over which new nodes are spread. */
  readonly zones?: readonly string[]
  /** Set by `up --from`. If the copy has nodes, the control plane registers none, because they would attract the copy's pods. */
  readonly copy?: { readonly hasNodes: boolean }
  /** Whether simulated pods never block the installation of a chart. */
  readonly permissive?: true
  /** Whether the API servers serve the FaultRule resource. */
  readonly faults?: true
  /** HOST:PORT of a registry that this machine reaches over plain HTTP. */
  readonly registry?: string
  readonly mirrors?: readonly RegistryMirror[]
  /** The mirrors that the nodes reach without a relay to this machine, such as other containers in their network. */
  readonly directMirrors?: readonly RegistryMirror[]
  /** The TLS settings of registries and direct mirrors by HOST or HOST:PORT, as lines of containerd's hosts.toml. */
  readonly registryTls?: Readonly<Record<string, string>>
  /** TOML that is merged into containerd's configuration on the hosts of a lab. It can contain the passwords of registries. */
  readonly containerdPatch?: string
  readonly components?: Partial<Record<ControlPlaneComponentName, ComponentExtras>>
  /** Additional names and addresses in the API servers' certificates. */
  readonly certSans?: readonly string[]
  /** Additional fields of every kubelet's KubeletConfiguration. */
  readonly kubelet?: Readonly<Record<string, unknown>>
  /** Additional fields of the KubeProxyConfiguration. */
  readonly kubeProxy?: Readonly<Record<string, unknown>>
  /** Additional flags of a lab's stacked etcd. */
  readonly etcdArgs?: readonly Arg[]
  /** The fields of a lab's ClusterConfiguration that no other setting has. */
  readonly kubeadm?: Readonly<Record<string, unknown>>
}

export interface RegistryMirror {
  /** The registry that images name, such as docker.io. */
  readonly registry: string
  readonly url: string
}

export interface NodeSettings {
  readonly labels?: Readonly<Record<string, string>>
  /** All taints of the node. If absent, a control plane node has `controlPlaneTaint`. */
  readonly taints?: readonly Taint[]
  /** The node's capacity, which can be set only for a simulated worker. */
  readonly capacity?: Readonly<Record<string, string>>
  readonly kubeletArgs?: readonly Arg[]
  /** In a lab, the fields of the node's InitConfiguration or JoinConfiguration that no other setting has. */
  readonly kubeadm?: Readonly<Record<string, unknown>>
  readonly mounts?: readonly Mount[]
  readonly ports?: readonly PortMapping[]
}

/** A flag without its dashes, as in kubeadm's configuration. */
export interface Arg {
  readonly name: string
  readonly value: string
}

export interface Mount {
  /** An absolute path on this machine, without symbolic links. A container engine resolves the path itself, possibly in its VM. */
  readonly source: string
  readonly target: string
  readonly readOnly: boolean
  /** Additional options of a container engine's --volume, such as rslave. */
  readonly options?: readonly string[]
}

/** Forwards a port of this machine to a port of a node. Only a container engine supports `protocol`, and 0 for any free host port. */
export interface PortMapping {
  readonly address: string
  readonly hostPort: number
  readonly nodePort: number
  /** Absent for TCP. */
  readonly protocol?: 'udp' | 'sctp'
}

/** The settings that `up` is given. A list of nodes may be shorter than the number of nodes. */
export interface Layout {
  readonly settings?: ClusterSettings | undefined
  readonly controlPlanes?: readonly NodeSettings[]
  readonly workers?: readonly NodeSettings[]
  /** The node of `--runtime cri` or `--runtime process`. */
  readonly realNode?: NodeSettings
}

export interface WithSettings<Settings> {
  readonly settings?: Settings
}

export const controlPlaneTaint: Taint = { key: controlPlaneLabel, effect: 'NoSchedule' }

export function dnsDomainOf(settings?: ClusterSettings): string {
  return settings?.dnsDomain ?? 'cluster.local'
}

/** Returns the field to spread into a node or a state. It leaves out empty settings, so that a plain cluster.json has none. */
export function settingsField<Settings extends object>(settings: Settings | undefined): WithSettings<Settings> {
  const entries = Object.entries(settings ?? {}).filter(([, value]) => value !== undefined)
  return entries.length > 0 ? { settings: Object.fromEntries(entries) as Settings } : {}
}

/** Returns the kubelet flags that give a node its labels and additional flags. */
export function kubeletArgsOf({ labels = {}, kubeletArgs = [] }: NodeSettings = {}): Arg[] {
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`)
  return [...(pairs.length > 0 ? [{ name: 'node-labels', value: pairs.join(',') }] : []), ...kubeletArgs]
}

/** Like `kubeletArgsOf`, but returns a command line that also registers the taints. */
export function kubeletFlagsOf(settings: NodeSettings | undefined, defaultTaints: readonly Taint[] = []): string[] {
  const taints = (settings?.taints ?? defaultTaints).map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`)
  return [
    ...(taints.length > 0 ? [`--register-with-taints=${taints.join(',')}`] : []),
    ...kubeletArgsOf(settings).map(({ name, value }) => `--${name}=${value}`),
  ]
}
