/**
 * Defines the processes of a local cluster: the embedded store or the external etcd members, one process for each control plane node, the
 * load balancer, the fleet and the optional real node. This file provides their command lines and configuration files. launch.ts starts them.
 */
import { join } from 'node:path'
import { permissiveSimulation } from '../../../api/simulation.js'
import { socketUrl } from '../../../base/local-socket.js'
import { makeDirectory, readIfPresent, writeFileAtomically } from '../../../base/node/files.js'
import { startLockVariable } from '../../../component-base/etcd-start-turn.js'
import { burstAllocator } from '../../../component-base/small-memory.js'
import { type ProfileName, v8Flags } from '../../../component-base/v8-tuning.js'
import { etcdFlags, type EtcdVersion, withCurrentProbes } from '../../../manifests/etcd.js'
import { loadBalancerCidr } from '../../config/layout/components.js'
import { controlPlaneTaint, kubeletFlagsOf } from '../../config/layout/settings.js'
import { fleetKubeletFlags } from '../../config/layout/simulated-kubelet.js'
import { familiesOf } from '../../config/layout/subnets.js'
import { nodeIps, simulatedNetworks, subnetsOf } from '../../config/node-addresses.js'
import type { LocalContext } from '../../context.js'
import { egressSocket } from '../../home/paths.js'
import type { ProcessSpec } from '../../home/process-table.js'
import { programPath } from '../../linux/container-needs.js'
import { fleetFiles, writeFleetNodes } from './fleet-nodes.js'
import type { MachineConfig } from './node-process/machine.js'
import { egressConfigFile, egressConfigText, type UpstreamNodeConfig } from './node-process/upstream/config.js'
import type { ProcessCluster } from './process-cluster.js'
import { tunnelOf, writeRealNode } from './real-node.js'
import type { ClusterState, ControlPlane, EtcdMember, RealNode } from './state.js'
import { ownEtcd } from './store/cluster-etcd.js'
import { maintenanceUrl } from './store/store-access.js'
import { binariesOf, kubeletVersionOf } from './upstream.js'

/** The name of the embedded store's process. */
export const storeProcess = 'store'
/** The name of the process that balances connections across the API servers. */
export const balancerProcess = 'lb'
/** On one machine, a server that has died refuses connections immediately, so the health checks matter only for one that hangs. */
export const balancerCheckInterval = '2s'
/** The name of the process that simulates all workers. */
export const fleetProcess = 'fleet'

/** The path of the store's socket as the nodes see it. node-process/node-root.ts maps it to the real socket. */
export const storeSocketOnNodes = '/run/quorate/store.sock'

/** Returns the names of all processes of a cluster, in the order in which they are started and listed. */
export function processNames({ store, controlPlanes, etcdMembers, realNode }: ClusterState): string[] {
  return [
    ...(store === 'embedded' ? [storeProcess] : []),
    ...etcdMembers.map(({ name }) => name),
    ...controlPlanes.map(({ name }) => name),
    balancerProcess,
    fleetProcess,
    ...(realNode ? [realNode.name] : []),
  ]
}

/** Returns the command, arguments and environment of a process. `name` must be one of `processNames`. */
export function processSpec(context: LocalContext, cluster: ProcessCluster, name: string): ProcessSpec {
  if (name === storeProcess) return withoutExtraCas(storeSpec(context, cluster))
  if (name === balancerProcess) return withoutExtraCas(balancerSpec(context, cluster))
  if (name === fleetProcess) return withoutExtraCas(fleetSpec(context, cluster))
  if (name === cluster.state.realNode?.name) return realNodeSpec(context, cluster, cluster.state.realNode)
  const member = cluster.state.etcdMembers.find((each) => each.name === name)
  const spec = member ? etcdMemberSpec(context, cluster, member) : machineSpec(context, cluster, name)
  const etcd = ownEtcd(context, cluster.state)
  const env = { ...spec.env, [startLockVariable]: join(cluster.paths.run, 'etcd-start.lock') }
  return { ...spec, env: etcd === undefined ? env : { ...env, QUORATE_ETCD: etcd } }
}

function nodeCommand({ launcher }: LocalContext, name: string, profiles: readonly ProfileName[], args: readonly string[]): ProcessSpec {
  return { name, command: launcher.node, args: [...v8Flags(...profiles), launcher.entry, ...args], env: burstAllocator }
}

/**
 * Clears NODE_EXTRA_CA_CERTS for a process that trusts only the cluster's CAs. Node.js reads that file at startup, which costs each process
 * about 0.1 seconds of CPU time.
 */
function withoutExtraCas(spec: ProcessSpec): ProcessSpec {
  return { ...spec, env: { ...spec.env, NODE_EXTRA_CA_CERTS: '' } }
}

function storeSpec(context: LocalContext, { paths }: ProcessCluster): ProcessSpec {
  const socket = context.platform.socketAddress(paths.socket(storeProcess))
  return nodeCommand(
    context,
    storeProcess,
    ['store'],
    [
      'etcd',
      '--name=store',
      `--data-dir=${paths.store}`,
      `--listen-client-urls=${socketUrl(socket)}`,
      `--listen-maintenance-url=${maintenanceUrl(context, paths)}`,
      '--initial-cluster-state=existing',
    ],
  )
}

function etcdMemberSpec(context: LocalContext, { state, paths }: ProcessCluster, { name, ...ports }: EtcdMember): ProcessSpec {
  const url = (port: number) => `https://127.0.0.1:${port}`
  const flags = etcdFlags({
    name,
    clientUrl: url(ports.clientPort),
    peerUrl: url(ports.peerPort),
    metricsPort: ports.metricsPort,
    initialCluster: state.etcdMembers.map((member) => ({ name: member.name, peerUrl: url(member.peerPort) })),
    pki: join(paths.node(name), 'etc/kubernetes/pki/etcd'),
    dataDir: join(paths.store, name),
    version: state.etcdVersion as EtcdVersion,
    storesJson: !state.settings?.upstream,
  })
  return nodeCommand(context, name, [], ['etcd-host', ...Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)])
}

function balancerSpec(context: LocalContext, { state, paths }: ProcessCluster): ProcessSpec {
  const backends = state.controlPlanes.map(({ name, ports }) => `${name}=127.0.0.1:${ports.apiServer}`)
  return nodeCommand(
    context,
    balancerProcess,
    ['small'],
    [
      'lb',
      `--listen=127.0.0.1:${state.apiPort}`,
      `--backends=${backends.join(',')}`,
      `--ca-file=${join(paths.pki, 'ca.crt')}`,
      `--check-interval=${balancerCheckInterval}`,
    ],
  )
}

function fleetSpec(context: LocalContext, { state, paths }: ProcessCluster): ProcessSpec {
  const files = fleetFiles(paths)
  const kubeletVersion = kubeletVersionOf(state.settings)
  return nodeCommand(
    context,
    fleetProcess,
    ['elastic'],
    [
      'fleet',
      `--kubeconfig=${files.kubeconfig}`,
      `--config=${files.nodes}`,
      '--address=127.0.0.1',
      `--port=${state.fleetPort}`,
      `--tls-cert-file=${files.cert}`,
      `--tls-private-key-file=${files.key}`,
      `--client-ca-file=${join(paths.pki, 'ca.crt')}`,
      `--ip-families=${familiesOf(state.settings).join(',')}`,
      ...(kubeletVersion ? [`--kubelet-version=${kubeletVersion}`] : []),
      ...fleetKubeletFlags(state.settings),
      ...(state.settings?.permissive ? [`--${permissiveSimulation}`] : []),
      ...(state.settings?.copy ? ['--copy'] : []),
    ],
  )
}

/** Returns the flags of the kubelet on a control plane node, which does not read a copy's record of its source. */
function simulationFlags({ settings }: ClusterState): string[] {
  return settings?.permissive || settings?.copy ? [`--${permissiveSimulation}`] : []
}

function machineSpec(context: LocalContext, { paths }: ProcessCluster, name: string): ProcessSpec {
  return nodeCommand(context, name, ['elastic'], ['machine', '--config', machineConfigFile(paths.node(name))])
}

function realNodeSpec(context: LocalContext, { paths }: ProcessCluster, { name }: RealNode): ProcessSpec {
  const spec = nodeCommand(context, name, ['small'], ['machine', '--config', machineConfigFile(paths.node(name))])
  return { ...spec, env: { ...spec.env, PATH: programPath(process.env.PATH) } }
}

function machineConfigFile(nodeDirectory: string): string {
  return join(nodeDirectory, 'machine.json')
}

/** Writes the files that a process reads at startup. Call it before every start, because QUORATE_HOME may have moved. */
export function prepareProcess(context: LocalContext, cluster: ProcessCluster, name: string): void {
  const controlPlane = cluster.state.controlPlanes.find((each) => each.name === name)
  if (name === fleetProcess) writeFleetNodes(cluster)
  if (name === cluster.state.realNode?.name)
    writeRealNode(context, cluster, { node: cluster.state.realNode, file: machineConfigFile(cluster.paths.node(name)) })
  if (controlPlane) writeMachineConfig(context, cluster, controlPlane)
  if (controlPlane) updateEtcdProbes(join(cluster.paths.node(name), 'etc/kubernetes/manifests/etcd.yaml'))
  if (cluster.state.etcdMembers.some((member) => member.name === name)) makeDirectory(join(cluster.paths.store, name))
}

function updateEtcdProbes(path: string): void {
  const manifest = readIfPresent(path) ?? ''
  const current = withCurrentProbes(manifest)
  if (current !== manifest) writeFileAtomically(path, current)
}

function upstreamNodeConfig(context: LocalContext, { state, paths }: ProcessCluster, node: string): UpstreamNodeConfig | undefined {
  const directory = binariesOf(context, state.settings)
  if (directory === undefined) return undefined
  return {
    directory,
    egressSocket: context.platform.socketAddress(paths.socket(egressSocket(node))),
    serviceSubnet: subnetsOf(state.settings).serviceSubnet,
    loadBalancerCidr: loadBalancerCidr(state.realNode?.runtime ?? 'sim', state.portBlock),
  }
}

function writeMachineConfig(context: LocalContext, cluster: ProcessCluster, { name, address, settings }: ControlPlane): void {
  const { platform } = context
  const { state, paths } = cluster
  const upstream = upstreamNodeConfig(context, cluster, name)
  if (upstream) writeFileAtomically(join(paths.node(name), egressConfigFile), egressConfigText(upstream.egressSocket))
  const config: MachineConfig = {
    name,
    root: paths.node(name),
    shared: { 'store.sock': platform.socketAddress(paths.socket(storeProcess)) },
    mounts: settings?.mounts,
    simulatedNetworks: simulatedNetworks(state.settings),
    loopbackOnly: state.settings?.copy !== undefined,
    localPorts: {
      cluster: state.name,
      portBlock: state.portBlock,
      listed: state.localPorts ?? [],
      isUntrusted: state.restoredWithoutTrust ?? state.settings?.copy !== undefined,
      processNode: state.realNode?.runtime === 'process' ? state.realNode.address : undefined,
    },
    tunnel: tunnelOf(context, cluster),
    upstream,
    kubeletVersion: kubeletVersionOf(state.settings),
    controlSocket: platform.socketAddress(paths.socket(name)),
    kubeletFlags: [
      '--config=/var/lib/kubelet/config.yaml',
      '--kubeconfig=/etc/kubernetes/kubelet.conf',
      `--hostname-override=${name}`,
      `--node-ip=${nodeIps(address, state.settings).join(',')}`,
      ...kubeletFlagsOf(settings, [controlPlaneTaint]),
      ...simulationFlags(state),
    ],
  }
  writeFileAtomically(machineConfigFile(paths.node(name)), `${JSON.stringify(config, null, 2)}\n`)
}
