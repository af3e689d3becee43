/**
 * Provisions PVs from node directories, like the local-path provisioner. Once the scheduler selects a node for a PVC, a helper pod creates
 * the directory, and the PV gets node affinity. The Delete reclaim policy removes the data. Capacity is not enforced.
 *
 * With Immediate binding, the provisioner chooses the node. Without helper pods, the kubelet creates the directory. A PV gets no
 * affinity under a path that the user has declared shared, or for a ReadWriteMany PVC among nodes that are all simulated.
 */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { isProvisionedDirectory } from '../../api/provisioned-volumes.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { ConfigMap, Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { hostnameLabel, provisionedByAnnotation, selectedNodeAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import type { Controller, View, Watch } from '../controller.js'
import { classOf } from '../persistent-volume-binder/binding.js'
import { chooseNode, preferredNodes } from './choose-node.js'
import { configuredParent, LocalPathConfigError, localPathConfigMap, type VolumeParent } from './local-path-config.js'
import { multiNodeReach } from './multi-node-reach.js'
import {
  validateClaim,
  creatorOf,
  directoryOf,
  helperLabel,
  helperName,
  helperPod,
  type HelperTask,
  hostnameOf,
  type HostPathOptions,
  isOurs,
  minikubeProvisioner,
  multiNodeMode,
  provisionerName,
  sharedAnnotation,
  volumeFor,
  volumeName,
} from './objects.js'
import { pinVolume, volumesOf } from './pin-volume.js'

/** How long a PVC waits before the provisioner looks for a node again. */
const noNodeRetryMs = 15_000

const configWatch: Watch = {
  resource: resources.configMaps,
  selection: { namespace: localPathConfigMap.namespace, fieldSelector: `metadata.name=${localPathConfigMap.name}` },
  toKeys(_object, view) {
    const claims = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).list()
    return claims.filter(({ spec }) => !spec?.volumeName).map((claim) => `claim/${keyOf(claim)}`)
  },
}

export function hostPathProvisioner(options: HostPathOptions): Controller {
  return {
    name: 'host-path-provisioner',
    eventSource: provisionerName,
    workers: 4,
    watches: [
      {
        resource: resources.persistentVolumeClaims,
        toKeys: (object, _view, change) => [
          change === 'delete' ? `volume/${volumeName(object as PersistentVolumeClaim)}` : `claim/${keyOf(object)}`,
        ],
      },
      { resource: resources.persistentVolumes, toKeys: (object) => [`volume/${keyOf(object)}`] },
      options.helper
        ? {
            resource: resources.pods,
            selection: { namespace: options.helper.namespace, labelSelector: helperLabel },
            toKeys: (object, view) => keysOfHelper(object as Pod, view),
          }
        : { resource: resources.pods, toKeys: (object, view) => volumesOf(object as Pod, view).map((name) => `volume/${name}`) },
      { resource: resources.storageClasses, toKeys: () => [] },
      { resource: resources.nodes, toKeys: () => [] },
      ...(options.readsLocalPathConfig ? [configWatch] : []),
    ],
    async reconcile(key, view) {
      const slash = key.indexOf('/')
      const name = key.slice(slash + 1)
      if (key.startsWith('claim/')) await provision(name, view, options)
      else await syncVolume(name, view, options)
    },
  }
}

function keysOfHelper({ metadata }: Pod, view: View): string[] {
  const volume = metadata.labels?.[helperLabel] ?? ''
  const claim = claimOf(volume, view)
  return [`volume/${volume}`, ...(claim ? [`claim/${keyOf(claim)}`] : [])]
}

/** Helper pods are rare, so a scan is cheap enough. */
function claimOf(volume: string, view: View): PersistentVolumeClaim | undefined {
  const claims = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).list()
  return claims.find((candidate) => volumeName(candidate) === volume)
}

async function provision(key: string, view: View, options: HostPathOptions): Promise<void> {
  const claim = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(key)
  if (!claim || claim.metadata.deletionTimestamp || claim.spec?.volumeName || !isOurs(claim, options)) return
  const storageClass = view.lister<StorageClass>(resources.storageClasses).get(classOf(claim))
  if (!storageClass || view.lister<PersistentVolume>(resources.persistentVolumes).get(volumeName(claim))) return
  const about = { ...claim, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }
  const recordFailure = (why: string) =>
    view.events.event(
      about,
      'Warning',
      'ProvisioningFailed',
      `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${why}`,
    )
  const problem = validateClaim(claim, storageClass)
  if (problem) return recordFailure(problem)
  const selected = claim.metadata.annotations?.[selectedNodeAnnotation]
  if (selected === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return
  const nodes = view.lister<Node>(resources.nodes)
  const node = selected === undefined ? chooseNode(claim, storageClass, nodes.list()) : nodes.get(selected)
  // Tests use clusters without nodes, and expect their PVCs to bind. The later pods of a multi-node PVC could each get their own data.
  const hasNodes = nodes.list().length > 0
  const bindsWithoutNode = selected === undefined && !options.helper && !hasNodes && !multiNodeMode(claim)
  if (!node && !bindsWithoutNode) {
    view.enqueue(`claim/${key}`, noNodeRetryMs)
    if (selected !== undefined) return recordFailure(`node "${selected}" not found`)
    return recordFailure(hasNodes ? 'no node matches the allowedTopologies of the class' : 'the cluster has no nodes')
  }
  const nodeName = node?.metadata.name
  const parent = parentOf(storageClass, nodeName ?? '', view, options)
  if (parent instanceof LocalPathConfigError) return recordFailure(parent.message)
  const mode = multiNodeMode(claim)
  if (mode && !parent.isShared && followsLocalPathConfig(storageClass, view, options))
    return recordFailure(`access mode ${mode} needs sharedFileSystemPath in ConfigMap ${keyOf({ metadata: localPathConfigMap })}`)
  const reach = mode && !parent.isShared ? multiNodeReach(storageClass, nodes.list()) : undefined
  if (reach === 'unsupported')
    return recordFailure(
      `access mode ${mode} is not supported, because each node has its own directory. Use ReadWriteOnce, or declare a shared file system`,
    )
  const path = directoryOf(claim, parent.path)
  const outcome = await runHelper({ task: 'create', volume: volumeName(claim), path, node, options }, view, () =>
    view.events.event(about, 'Normal', 'Provisioning', `External provisioner is provisioning volume for claim "${keyOf(claim)}"`),
  )
  if (outcome === 'failed') {
    recordFailure(`failed to create the directory ${path} on node ${nodeName}`)
    throw new Error(`failed to create the directory ${path} on node ${nodeName}`)
  }
  if (outcome !== 'done') return
  const volume = volumeFor(
    claim,
    { ...storageClass, provisioner: creatorOf(storageClass, options) },
    parent.isShared || reach === 'allNodes' ? undefined : node,
    path,
  )
  if (parent.isShared) volume.metadata.annotations = { ...volume.metadata.annotations, [sharedAnnotation]: 'true' }
  try {
    await view.client.resource<PersistentVolume>(resources.persistentVolumes).create(volume)
    view.events.event(about, 'Normal', 'ProvisioningSucceeded', `Successfully provisioned volume ${volumeName(claim)}`)
    if (reach === 'oneNode')
      view.events.event(about, 'Warning', 'VolumeOnOneNode', `Despite ${mode}, only pods on node ${nodeName} can use the volume`)
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
  }
  await dropHelper('create', volumeName(claim), view, options)
}

/** Returns whether the class stands in for the local-path provisioner, as in kind. minikube's provisioner accepts every access mode. */
function followsLocalPathConfig({ parameters, provisioner }: StorageClass, view: View, options: HostPathOptions): boolean {
  if (!options.readsLocalPathConfig || parameters?.path !== undefined || provisioner === minikubeProvisioner) return false
  return view.lister<ConfigMap>(resources.configMaps).get(keyOf({ metadata: localPathConfigMap })) !== undefined
}

/** Returns where a new volume is created: in the path of its class, of the ConfigMap or of the options. */
function parentOf(
  { metadata, parameters }: StorageClass,
  nodeName: string,
  view: View,
  options: HostPathOptions,
): VolumeParent | LocalPathConfigError {
  const fallback = { path: parameters?.path ?? options.path, isShared: false }
  if (parameters?.path !== undefined || !options.readsLocalPathConfig) return fallback
  const configMap = view.lister<ConfigMap>(resources.configMaps).get(keyOf({ metadata: localPathConfigMap }))
  try {
    return configuredParent(configMap, metadata.name ?? '', nodeName) ?? fallback
  } catch (error) {
    if (error instanceof LocalPathConfigError) return error
    throw error
  }
}

async function syncVolume(name: string, view: View, options: HostPathOptions): Promise<void> {
  const volume = view.lister<PersistentVolume>(resources.persistentVolumes).get(name)
  // The PVC may have been deleted while its directory was being created.
  if (!volume && options.helper && !claimOf(name, view)) return dropHelper('create', name, view, options)
  if (!volume || !options.provisioners.includes(volume.metadata.annotations?.[provisionedByAnnotation] ?? '')) return
  if (volume.status?.phase === 'Bound') return pinVolume(volume, view)
  if (volume.status?.phase !== 'Released' || volume.spec?.persistentVolumeReclaimPolicy !== 'Delete') return
  const node = nodeWith(volume, view.lister<Node>(resources.nodes).list())
  const path = volume.spec.hostPath?.path ?? ''
  if (path !== '') {
    const outcome = await runHelper({ task: 'delete', volume: name, path, node, options }, view)
    if (outcome === 'failed') {
      const about = { ...volume, apiVersion: 'v1', kind: 'PersistentVolume' }
      view.events.event(about, 'Warning', 'VolumeFailedDelete', `failed to remove the directory ${path} on node ${node?.metadata.name}`)
      throw new Error(`failed to remove the directory ${path} on node ${node?.metadata.name}`)
    }
    if (outcome !== 'done') return
  }
  await ignoreNotFound(view.client.resource(resources.persistentVolumes).delete('', name))
  await dropHelper('delete', name, view, options)
}

/** Returns a node that has the PV's directory. In a shared file system, only a directory that this provisioner created may be removed. */
function nodeWith(volume: PersistentVolume, nodes: readonly Node[]): Node | undefined {
  if (volume.metadata.annotations?.[sharedAnnotation] === 'true' && isProvisionedDirectory(volume))
    return preferredNodes(nodes.filter(isReady))[0] ?? nodes[0]
  return nodes.find((node) => hostnameLabelOf(node) === hostnameOf(volume))
}

function hostnameLabelOf({ metadata }: Node): string | undefined {
  return metadata.labels?.[hostnameLabel] ?? metadata.name
}

interface Task {
  readonly task: HelperTask
  readonly volume: string
  readonly path: string
  /** Undefined if no node was selected or the node was deleted. No helper pod runs in that case. */
  readonly node: Node | undefined
  readonly options: HostPathOptions
}

/**
 * Creates the helper pod for a task if necessary, and returns its state. A failed pod is deleted, so that the next attempt creates a new
 * one.
 */
async function runHelper(
  { task, volume, path, node, options }: Task,
  view: View,
  onStart?: () => void,
): Promise<'started' | 'working' | 'done' | 'failed'> {
  const { helper: place } = options
  if (!place || !node) return 'done'
  const pods = view.client.resource<Pod>(resources.pods)
  // Read live, because a pod that was just created may not be in the cache.
  const pod = await ignoreNotFound(pods.get(place.namespace, helperName(task, volume)))
  const wanted = helperPod({ task, volume, path, nodeName: node.metadata.name ?? '', place })
  if (!pod) {
    onStart?.()
    await pods.create(wanted)
    return 'started'
  }
  if (pod.spec?.nodeName !== node.metadata.name || mountedPath(pod) !== mountedPath(wanted)) {
    // The choice of node or path has changed. The pod's deletion triggers the next attempt.
    await dropHelper(task, volume, view, options)
    return 'working'
  }
  if (pod.status?.phase === 'Succeeded') return 'done'
  if (pod.status?.phase !== 'Failed') return 'working'
  await dropHelper(task, volume, view, options)
  return 'failed'
}

const mountedPath = ({ spec }: Pod): string | undefined => spec?.volumes?.[0]?.hostPath?.path

async function dropHelper(task: HelperTask, volume: string, view: View, { helper }: HostPathOptions): Promise<void> {
  if (!helper) return
  await ignoreNotFound(
    view.client.resource<Pod>(resources.pods).delete(helper.namespace, helperName(task, volume), { gracePeriodSeconds: 0 }),
  )
}
