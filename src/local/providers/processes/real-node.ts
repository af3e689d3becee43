/** The configuration and the system pods of the real node, which is the one node of a local cluster that does not simulate its pods. */
import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { singleAddressCidr } from '../../../api/ip-families.js'
import type { KubeObject } from '../../../api/object.js'
import type { PodSpec } from '../../../api/types/core-v1.js'
import { kubernetesVersion } from '../../../api/version.js'
import { hostnameLabel } from '../../../api/well-known.js'
import { makeDirectory, writeFileAtomically } from '../../../base/node/files.js'
import { dnsManifests } from '../../../dns/manifests.js'
import { nativeImage } from '../../../manifests/images.js'
import { networkManifests } from '../../../network/manifests.js'
import { kubeProxyManifests } from '../../../proxy/manifests.js'
import { loadBalancerCidr } from '../../config/layout/components.js'
import { hostsFiles, registryRelays } from '../../config/layout/registries.js'
import { dnsDomainOf, type ClusterSettings, kubeletFlagsOf, type NodeSettings, settingsField } from '../../config/layout/settings.js'
import { controlPlaneAddress, nodeIps, realNodeAddress, simulatedNetworks, subnetsOf } from '../../config/node-addresses.js'
import { controlPlanesMax } from '../../config/quorum.js'
import type { LocalContext } from '../../context.js'
import { apiUrl } from '../../home/cluster-state.js'
import { servicesSocket, tunnelSocket } from '../../home/paths.js'
import { controlPlanePorts, realNodePort } from '../../home/port-allotment.js'
import { type ContainerHostConfig, socketDirectory, socketNames } from '../../linux/container-host/config.js'
import { cgroupRootOf, removeCgroups, removeNodeFiles } from '../../linux/container-host/cleanup.js'
import { delegatedCgroup } from '../../linux/container-host/delegation.js'
import { proxySettingsOf } from '../../linux/container-host/https-proxy.js'
import { cniDirectory } from '../../linux/container-needs.js'
import { mappingForwards } from '../../services/forwards.js'
import type { ServiceAccessConfig } from '../../services/service-access.js'
import { type RealNodeKubelet, realNodeConfigText } from './kubelet-config.js'
import type { MachineConfig } from './node-process/machine.js'
import type { TunnelConfig } from './node-process/network.js'
import type { ProcessCluster } from './process-cluster.js'
import type { ClusterState, RealNode } from './state.js'
import { kubeletVersionOf } from './upstream.js'

const name = 'node-1'
/** Ethernet's MTU. The node's uplink has no limit to derive one from. */
const podMtu = 1_500

export function plannedRealNode(block: number, runtime: RealNode['runtime'], settings?: NodeSettings, cluster?: ClusterSettings): RealNode {
  return { name, address: realNodeAddress(cluster), runtime, kubeletPort: realNodePort(block), ...settingsField(settings) }
}

/** Returns the tunnel through which API servers reach the node's pods, if they have a network of their own. */
export function tunnelOf({ platform }: LocalContext, { state, paths }: ProcessCluster): TunnelConfig | undefined {
  if (state.realNode?.runtime !== 'cri') return undefined
  const networks = [
    ...nodeIps(state.realNode.address, state.settings).map(singleAddressCidr),
    ...subnetsOf(state.settings).podSubnet.split(','),
  ]
  return { socket: platform.socketAddress(paths.socket(tunnelSocket)), networks }
}

/** The node's own credentials are enough to watch Services. */
function serviceAccess(context: LocalContext, cluster: ProcessCluster, node: RealNode): ServiceAccessConfig {
  const { paths } = cluster
  const tunnel = tunnelOf(context, cluster)?.socket
  return {
    kubeconfig: join(paths.node(node.name), 'etc/kubernetes/kubelet.conf'),
    controlSocket: context.platform.socketAddress(paths.socket(servicesSocket)),
    ...(tunnel ? { tunnel } : {}),
    node: node.name,
    mappings: mappingForwards(node.address, node.settings?.ports),
  }
}

interface RealNodeFiles {
  readonly node: RealNode
  /** The configuration file of the node's process. */
  readonly file: string
}

/** Writes the files that the node's process reads at startup. */
export function writeRealNode(context: LocalContext, cluster: ProcessCluster, { node, file }: RealNodeFiles): void {
  const config = node.runtime === 'cri' ? containerHost(context, cluster, node) : processMachine(context, cluster, node)
  makeDirectory(join(cluster.paths.node(node.name), 'var/log'))
  writeFileAtomically(file, `${JSON.stringify(config, null, 2)}\n`)
}

function kubeletFlags({ name: node, address, settings }: RealNode, cluster: ClusterSettings | undefined): string[] {
  return [
    '--config=/var/lib/kubelet/config.yaml',
    '--kubeconfig=/etc/kubernetes/kubelet.conf',
    `--hostname-override=${node}`,
    `--node-ip=${nodeIps(address, cluster).join(',')}`,
    ...kubeletFlagsOf(settings),
  ]
}

function writeKubeletConfig(
  { state, paths }: ProcessCluster,
  { name: node, kubeletPort: port }: RealNode,
  more: Omit<RealNodeKubelet, 'port'>,
): void {
  writeFileAtomically(join(paths.node(node), 'var/lib/kubelet/config.yaml'), realNodeConfigText(state.settings, { port, ...more }))
}

/**
 * Returns the configuration for `--runtime process`. The kubelet and the pods share this machine's files, except for the node's own
 * directories.
 */
function processMachine(context: LocalContext, cluster: ProcessCluster, node: RealNode): MachineConfig {
  const { state, paths } = cluster
  writeKubeletConfig(cluster, node, { endpoint: 'process:', address: '127.0.0.1', cgroupRoot: undefined })
  return {
    name: node.name,
    root: paths.node(node.name),
    shared: {},
    simulatedNetworks: simulatedNetworks(state.settings),
    services: serviceAccess(context, cluster, node),
    kubeletVersion: kubeletVersionOf(state.settings),
    controlSocket: context.platform.socketAddress(paths.socket(node.name)),
    kubeletFlags: kubeletFlags(node, state.settings),
  }
}

function containerHost(context: LocalContext, cluster: ProcessCluster, node: RealNode): ContainerHostConfig {
  const { launcher } = context
  const { state, paths } = cluster
  const root = paths.node(node.name)
  const cgroupRoot = cgroupRootOf(state.name, state.portBlock) ?? delegatedCgroup(state.name)
  const controlPlanes = Array.from({ length: controlPlanesMax }, (_, index) => ({
    host: controlPlaneAddress(index, state.settings),
    port: controlPlanePorts(state.portBlock, index).apiServer,
  }))
  writeKubeletConfig(cluster, node, { endpoint: `unix://${socketDirectory}/${socketNames.containerd}`, address: '0.0.0.0', cgroupRoot })
  return {
    kind: 'containers',
    name: node.name,
    root,
    addresses: nodeIps(node.address, state.settings),
    kubeletPort: node.kubeletPort,
    cgroupRoot,
    rootless: process.getuid?.() !== 0,
    // Clients on the node use the load balancer, but the endpoints of the "kubernetes" Service are the API servers.
    apiServers: [{ host: '127.0.0.1', port: state.apiPort }, ...controlPlanes],
    command: [realpathSync(launcher.node), realpathSync(launcher.entry)],
    cniDir: cniDirectory() ?? '',
    ...proxySettingsOf(process.env),
    loadBalancerCidr: loadBalancerCidr(node.runtime, state.portBlock),
    services: serviceAccess(context, cluster, node),
    registries: registryRelays(state.settings),
    hostsFiles: hostsFiles(state.settings, '127.0.0.1'),
    mounts: node.settings?.mounts ?? [],
    kubeletVersion: kubeletVersionOf(state.settings),
    kubeletFlags: kubeletFlags(node, state.settings),
  }
}

/** Returns the objects of kube-proxy, cluster DNS and the pod network for `--runtime cri`. Their pods run only on the real node. */
export function realNodeObjects(state: ClusterState): KubeObject[] {
  if (state.realNode?.runtime !== 'cri') return []
  const server = apiUrl(state)
  const { podSubnet, serviceSubnet } = subnetsOf(state.settings)
  const config = state.settings?.kubeProxy ?? {}
  return [
    ...dnsManifests({ serviceSubnet, dnsDomain: dnsDomainOf(state.settings), tag: kubernetesVersion, replicas: 1 }),
    ...kubeProxyManifests({ image: nativeImage('kube-proxy'), server, clusterCidr: podSubnet, config }),
    ...networkManifests({ image: nativeImage('network'), server, backend: 'host-gw', mtu: podMtu }),
  ].map((object) => onNode(object as KubeObject, state.realNode?.name ?? ''))
}

/**
 * The node's programs already see the machine's /lib/modules, if it has one. If it has none, mounting the volume would create the
 * directory on the machine, which fails without root.
 */
function withoutKernelModules(pod: PodSpec): PodSpec {
  const modules = pod.volumes?.find(({ hostPath }) => hostPath?.path === '/lib/modules')
  if (!modules) return pod
  return {
    ...pod,
    volumes: pod.volumes?.filter((volume) => volume !== modules) ?? [],
    containers: pod.containers.map((container) => ({
      ...container,
      volumeMounts: container.volumeMounts?.filter((mount) => mount.name !== modules.name) ?? [],
    })),
  }
}

function onNode(object: KubeObject, node: string): KubeObject {
  const { spec } = object as KubeObject & { spec?: { template?: { spec?: PodSpec } } }
  if (!spec?.template?.spec) return object
  const { template } = spec
  const pod = withoutKernelModules(spec.template.spec)
  const nodeSelector = { ...pod.nodeSelector, [hostnameLabel]: node }
  // Frequent readiness probes make DNS available sooner in a new cluster.
  const containers = pod.containers.map((container) =>
    container.readinessProbe ? { ...container, readinessProbe: { ...container.readinessProbe, periodSeconds: 1 } } : container,
  )
  return { ...object, spec: { ...spec, template: { ...template, spec: { ...pod, nodeSelector, containers } } } } as KubeObject
}

/** Removes the leftovers of a stopped node that deleting the cluster's directory cannot remove. */
export async function removeRealNode({ clock }: LocalContext, { state, paths }: ProcessCluster): Promise<void> {
  if (state.realNode?.runtime !== 'cri') return
  const cgroupRoot = cgroupRootOf(state.name, state.portBlock)
  if (cgroupRoot !== undefined) await removeCgroups(cgroupRoot, clock)
  await removeNodeFiles(paths.node(state.realNode.name), clock)
}
