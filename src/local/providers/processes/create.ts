/** Creates the files of a new cluster: its state, certificates, kubeconfigs and manifests. Nothing runs yet. */
import { join, resolve } from 'node:path'
import { timestamp } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { makeDirectory, remove, writeFileAtomically } from '../../../base/node/files.js'
import { type EtcdVersion, etcdPod } from '../../../manifests/etcd.js'
import { manifestText } from '../../../manifests/static-pod.js'
import { kubeconfigText } from '../../../pki/kubeconfig.js'
import { userKubeconfig } from '../../api/user-kubeconfig.js'
import { loadBalancerCidr } from '../../config/layout/components.js'
import { type ClusterSettings, type Layout, type NodeSettings, settingsField } from '../../config/layout/settings.js'
import { inZones } from '../../config/layout/zones.js'
import { controlPlaneAddress, maxWorkers, workerAddress } from '../../config/node-addresses.js'
import { type LocalContext, processesOf } from '../../context.js'
import { type RuntimeKind, type StoreKind, writeState } from '../../home/cluster-state.js'
import { clusterPaths } from '../../home/paths.js'
import { controlPlanePorts, etcdMemberPorts, fleetPort, loadBalancerPort } from '../../home/port-allotment.js'
import { markCopyIncomplete } from '../../incomplete-copy.js'
import {
  type AdminConfigs,
  createAdminConfigs,
  createCas,
  type Credentials,
  writeControlPlaneCredentials,
  writeEtcdMemberCredentials,
  writeFleetCredentials,
  writeRealNodeCredentials,
} from './certificates/credentials.js'
import { kubeletConfigText } from './kubelet-config.js'
import { controlPlaneManifests } from './manifests.js'
import type { ProcessCluster } from './process-cluster.js'
import { storeSocketOnNodes } from './process-specs.js'
import { plannedRealNode } from './real-node.js'
import type { ClusterState, ControlPlane, EtcdMember, Worker } from './state.js'
import { etcdToRun } from './store/cluster-etcd.js'
import { permitStoreCreation } from './store/store-access.js'
import type { UnknownObject } from '../../../api/object.js'
import { fillStore } from './copy.js'

/** The things that a new cluster gets from this machine. */
export interface ClusterPlace {
  /** The downloaded release of etcd, if the cluster runs one. */
  readonly etcdRelease?: string | undefined
  /** The port of the API, or 0 for any free port. */
  readonly apiPort: number
  /** The first port of a block that the caller has claimed. */
  readonly portBlock: number
}

export interface ClusterShape extends ClusterPlace {
  readonly name: string
  readonly controlPlanes: number
  readonly workers: number
  readonly store: StoreKind
  readonly runtime: RuntimeKind
  readonly kubeconfig: string | undefined
  readonly layout?: Layout | undefined
  readonly localPorts?: readonly number[] | undefined
  /** The first contents of the embedded store. */
  readonly objects?: readonly UnknownObject[] | undefined
}

export function checkWorkers(count: number): void {
  if (!Number.isInteger(count) || count < 0 || count > maxWorkers)
    throw new QuorateError('BadUsage', `--workers ${count} is out of range`, { remedy: `Specify a number from 0 to ${maxWorkers}.` })
}

export async function createCluster(context: LocalContext, shape: ClusterShape): Promise<ProcessCluster> {
  const { clock, home } = context
  const paths = clusterPaths(home, shape.name)
  const etcd = { etcdRelease: shape.etcdRelease, settings: shape.layout?.settings }
  const etcdVersion = shape.store === 'embedded' ? undefined : etcdToRun(context, etcd)
  if (shape.objects) markCopyIncomplete(context, shape.name)
  makeDirectory(paths.dir)
  const nowMs = clock.now()
  const state = planState(context, { ...shape, etcdVersion }, nowMs)
  const pki = await createCas(paths, nowMs)
  const cluster: ProcessCluster = { state, paths, processes: processesOf(context, paths) }
  const credentials: Credentials = { state, paths, pki, nowMs }
  const admins = await createAdminConfigs(credentials)
  writeFileAtomically(paths.kubeconfig, kubeconfigText(admins.user))
  await Promise.all([
    writeFleetCredentials(credentials),
    ...(state.realNode ? [writeRealNodeCredentials(credentials, state.realNode)] : []),
    ...state.controlPlanes.map((controlPlane) => writeControlPlane(credentials, controlPlane, admins)),
    ...state.etcdMembers.map((member) => writeEtcdMemberCredentials(credentials, member)),
  ])
  if (etcdVersion && shape.store === 'stacked') writeEtcdManifests(cluster, etcdVersion)
  if (shape.store === 'embedded') permitStoreCreation(paths)
  if (shape.objects) await fillStore(context, paths, shape.objects)
  // The state is written last. Without it the cluster does not exist, so an interrupted creation starts over.
  writeState(paths, state)
  return cluster
}

export type PlannedShape = ClusterShape & { readonly etcdVersion: EtcdVersion | undefined }

export function planState(context: LocalContext, { etcdVersion, portBlock: block, ...shape }: PlannedShape, nowMs: number): ClusterState {
  const { settings, ...nodes } = shape.layout ?? {}
  const controlPlanes = Array.from({ length: shape.controlPlanes }, (_, index) =>
    plannedControlPlane(block, index, nodes.controlPlanes?.[index], settings),
  )
  const workers = Array.from({ length: shape.workers }, (_, index) => plannedWorker(index, nodes.workers?.[index], settings))
  const [realNode] = inZones(
    shape.runtime === 'sim' ? [] : [plannedRealNode(block, shape.runtime, nodes.realNode, settings)],
    settings?.zones,
  )
  return {
    version: 1,
    name: shape.name,
    createdAt: timestamp(nowMs),
    store: shape.store,
    apiPort: shape.apiPort || loadBalancerPort(block),
    portBlock: block,
    controlPlanes: inZones(controlPlanes, settings?.zones),
    workers: inZones(workers, settings?.zones),
    ...(realNode ? { realNode } : {}),
    etcdMembers: shape.store === 'external' ? plannedEtcdMembers(block) : [],
    ...(etcdVersion ? { etcdVersion } : {}),
    ...(shape.etcdRelease ? { etcdRelease: shape.etcdRelease } : {}),
    fleetPort: fleetPort(block),
    ...(shape.localPorts ? { localPorts: shape.localPorts } : {}),
    mergedInto: [resolve(userKubeconfig(context, shape.kubeconfig))],
    ...settingsField(settings),
  }
}

/** Returns the part of a node's name before its number. A copy can bring nodes that have the usual names. */
export function namePrefix(role: 'cp' | 'worker', settings: ClusterSettings | undefined): string {
  return settings?.copy?.hasNodes ? `local-${role}-` : `${role}-`
}

export function plannedControlPlane(block: number, index: number, settings?: NodeSettings, cluster?: ClusterSettings): ControlPlane {
  return {
    name: `${namePrefix('cp', cluster)}${index + 1}`,
    address: controlPlaneAddress(index, cluster),
    ports: controlPlanePorts(block, index),
    ...settingsField(settings),
  }
}

export function plannedWorker(index: number, settings?: NodeSettings, cluster?: ClusterSettings): Worker {
  return { name: `${namePrefix('worker', cluster)}${index + 1}`, address: workerAddress(index, cluster), ...settingsField(settings) }
}

export async function writeControlPlane(credentials: Credentials, controlPlane: ControlPlane, admins: AdminConfigs): Promise<void> {
  const root = credentials.paths.node(controlPlane.name)
  // An interrupted creation with stacked etcd may have left this manifest.
  remove(join(root, etcdManifestPath))
  for (const [path, text] of Object.entries(nodeConfiguration(credentials.state, controlPlane))) writeFileAtomically(join(root, path), text)
  makeDirectory(join(root, 'var/log'))
  await writeControlPlaneCredentials(credentials, controlPlane, admins)
}

export const etcdManifestPath = 'etc/kubernetes/manifests/etcd.yaml'
export const kubeletConfigPath = 'var/lib/kubelet/config.yaml'

/** Returns the text of a node's kubelet configuration and manifests, except etcd's, by their paths in its root. */
export function nodeConfiguration(state: ClusterState, controlPlane: ControlPlane): Record<string, string> {
  const { settings, realNode, portBlock } = state
  const manifests = controlPlaneManifests({
    controlPlane,
    etcdServers: etcdServersOf(state, controlPlane),
    loadBalancerCidr: loadBalancerCidr(realNode?.runtime ?? 'sim', portBlock),
    settings,
  })
  return {
    ...Object.fromEntries(Object.entries(manifests).map(([file, text]) => [`etc/kubernetes/manifests/${file}`, text])),
    [kubeletConfigPath]: kubeletConfigText(settings, controlPlane.ports),
  }
}

/** The smallest number of members that tolerates one failure. */
const etcdMemberCount = 3

function plannedEtcdMembers(block: number): EtcdMember[] {
  return Array.from({ length: etcdMemberCount }, (_, index) => ({ name: `etcd-${index + 1}`, ...etcdMemberPorts(block, index) }))
}

function writeEtcdManifests({ state, paths }: ProcessCluster, version: EtcdVersion): void {
  for (const controlPlane of state.controlPlanes) {
    writeFileAtomically(join(paths.node(controlPlane.name), etcdManifestPath), etcdManifest(state, controlPlane, version))
    makeDirectory(join(paths.node(controlPlane.name), 'var/lib/etcd'))
  }
}

export function etcdManifest({ controlPlanes, settings }: ClusterState, { name, ports }: ControlPlane, version: EtcdVersion): string {
  return manifestText(
    etcdPod({
      name,
      clientUrl: loopbackUrl(ports.etcdClient),
      peerUrl: loopbackUrl(ports.etcdPeer),
      metricsPort: ports.etcdMetrics,
      initialCluster: controlPlanes.map((member) => ({ name: member.name, peerUrl: loopbackUrl(member.ports.etcdPeer) })),
      pki: '/etc/kubernetes/pki/etcd',
      dataDir: '/var/lib/etcd',
      version,
      storesJson: !settings?.upstream,
    }),
  )
}

function loopbackUrl(port: number): string {
  return `https://127.0.0.1:${port}`
}

/** Returns an API server's --etcd-servers. With stacked etcd, the local member comes first, and the others take over if it fails. */
function etcdServersOf({ store, controlPlanes, etcdMembers }: ClusterState, { name }: ControlPlane): string[] {
  if (store === 'embedded') return [`unix://${storeSocketOnNodes}`]
  if (store === 'external') return etcdMembers.map(({ clientPort }) => loopbackUrl(clientPort))
  return controlPlanes
    .toSorted((a, b) => Number(b.name === name) - Number(a.name === name))
    .map(({ ports }) => loopbackUrl(ports.etcdClient))
}
