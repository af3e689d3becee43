/**
 * Does a kubelet's part in attaching the volumes of a copied CSIDriver: it reports status.volumesInUse, and holds a pod back until its
 * volumes are in status.volumesAttached. Volumes of other drivers are ignored, because nothing may ever attach them.
 */
import { driverOfVolumeName, managedAttachAnnotation, uniqueVolumeName } from '../../api/attached-volumes.js'
import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { isPodStopped } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import { hasStandIn } from '../../api/stand-ins.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import type { CSIDriver } from '../../api/types/storage-v1.js'
import type { Client } from '../../client/client.js'
import type { Informer } from '../../client/informer.js'
import type { InformerFactory } from '../../client/informers/informers.js'
import { resources } from '../../client/resources.js'
import { claimOf } from '../volumes/pod-volumes.js'
import type { WriteQueue } from '../write-queue.js'

export interface AttachedVolumesOptions {
  readonly client: Client
  readonly informers: InformerFactory
  readonly writes: WriteQueue
  readonly nodes: Informer<Node>
  /** Must have the index "node". */
  readonly pods: Informer<Pod>
  /** Returns whether the fleet runs the node's kubelet at the moment. */
  isRunning(nodeName: string): boolean
  wake(uid: string): void
}

export class AttachedVolumes {
  readonly #options: AttachedVolumesOptions
  readonly #informers = new Map<GroupVersionResource, Informer<KubeObject>>()
  readonly #dirtyNodes = new Set<string>()
  /** The nodes with a pod whose volumes are not in the caches yet. */
  readonly #unresolvedNodes = new Set<string>()
  readonly #waitingPods = new Set<string>()

  constructor(options: AttachedVolumesOptions) {
    this.#options = options
    const podSeen = (pod: Pod): void => {
      if (claimKeysOf(pod).length > 0) this.#queue(pod.spec?.nodeName ?? '')
    }
    const nodeSeen = (node: Node, old?: Node): void => {
      if (node.status?.volumesInUse?.length || old?.status?.volumesInUse?.length) this.#queue(node.metadata.name ?? '')
    }
    const podDeleted = (pod: Pod): void => {
      this.#waitingPods.delete(pod.metadata.uid ?? '')
      podSeen(pod)
    }
    options.pods.addHandler({ onAdd: podSeen, onUpdate: podSeen, onDelete: podDeleted })
    options.nodes.addHandler({ onAdd: (node) => nodeSeen(node), onUpdate: nodeSeen })
  }

  /** Returns whether the pod's volumes let it start. If they do not, the pod is woken when they do. */
  areReady(pod: Pod): boolean {
    if (this.#areAttached(pod)) return true
    this.#waitingPods.add(pod.metadata.uid ?? '')
    this.#queue(pod.spec?.nodeName ?? '')
    return false
  }

  #areAttached(pod: Pod): boolean {
    const { volumesAttached = [], volumesInUse = [] } = this.#options.nodes.lister.get(pod.spec?.nodeName ?? '')?.status ?? {}
    return this.#volumesOf(pod)?.every((name) => volumesInUse.includes(name) && volumesAttached.some((each) => each.name === name)) ?? false
  }

  /** Returns the unique names of the volumes that the pod needs attached, or undefined if they are not known yet. */
  #volumesOf(pod: Pod): string[] | undefined {
    const keys = claimKeysOf(pod)
    if (keys.length === 0) return []
    const drivers = this.#informer<CSIDriver>(resources.csiDrivers)
    if (!drivers.synced) return undefined
    if (!drivers.lister.list().some(attaches)) return []
    const claims = this.#informer<PersistentVolumeClaim>(resources.persistentVolumeClaims)
    const volumes = this.#informer<PersistentVolume>(resources.persistentVolumes)
    if (!claims.synced || !volumes.synced) return undefined
    const names: string[] = []
    for (const key of keys) {
      const claim = claims.lister.get(key)
      // A partial copy can lack the PVC or its PV.
      if (!claim || claim.status?.phase === 'Lost') continue
      const volume = volumes.lister.get(claim.spec?.volumeName ?? '')
      if (!volume) return undefined
      const csi = volume.spec?.csi
      if (csi && attaches(drivers.lister.get(csi.driver))) names.push(uniqueVolumeName(csi.driver, csi.volumeHandle))
    }
    return names
  }

  /** Returns an informer that starts on first use, because most fleets need none. */
  #informer<T extends KubeObject>(resource: GroupVersionResource): Informer<T> {
    let informer = this.#informers.get(resource)
    if (!informer) {
      informer = this.#options.informers.informer(resource)
      this.#informers.set(resource, informer)
      const retry = (): void => {
        for (const name of this.#unresolvedNodes) this.#queue(name)
        this.#unresolvedNodes.clear()
      }
      informer.addHandler({ onAdd: retry, onUpdate: retry, onDelete: retry })
      informer.whenSynced(retry)
    }
    return informer as unknown as Informer<T>
  }

  #queue(nodeName: string): void {
    if (this.#dirtyNodes.has(nodeName)) return
    this.#dirtyNodes.add(nodeName)
    this.#options.pods.whenSynced(() =>
      queueMicrotask(() => {
        this.#dirtyNodes.delete(nodeName)
        this.#options.writes.put(`volumes/${nodeName}`, 'Failed to report the volumes in use', () => this.#sync(nodeName))
      }),
    )
  }

  async #sync(nodeName: string): Promise<void> {
    const { client, nodes, pods, isRunning, wake } = this.#options
    const node = nodes.lister.get(nodeName)
    if (!node || !isRunning(nodeName)) return
    const active = pods.lister.by('node', nodeName).filter((pod) => !isPodStopped(pod))
    for (const pod of active) {
      const { uid = '' } = pod.metadata
      if (!this.#waitingPods.has(uid) || !this.#areAttached(pod)) continue
      this.#waitingPods.delete(uid)
      wake(uid)
    }
    const drivers = this.#informer<CSIDriver>(resources.csiDrivers)
    const needed = active.map((pod) => this.#volumesOf(pod))
    const isSynced = [...this.#informers.values()].every(({ synced }) => synced)
    if (!isSynced || needed.includes(undefined)) this.#unresolvedNodes.add(nodeName)
    if (!isSynced) return
    const reported = node.status?.volumesInUse ?? []
    const ofOtherDrivers = reported.filter((name) => !attaches(drivers.lister.get(driverOfVolumeName(name) ?? '')))
    const volumesInUse = [...new Set([...ofOtherDrivers, ...needed.flatMap((names) => names ?? [])])].sort()
    if (sameJson(volumesInUse, [...reported].sort())) return
    const body = { metadata: { annotations: { [managedAttachAnnotation]: 'true' } }, status: { volumesInUse } }
    await ignoreNotFound(client.resource(resources.nodes).patch('', nodeName, { type: 'merge', body }, { subresource: 'status' }))
  }
}

function attaches(driver: CSIDriver | undefined): boolean {
  return hasStandIn(driver) && driver?.spec?.attachRequired !== false
}

function claimKeysOf(pod: Pod): string[] {
  return (pod.spec?.volumes ?? []).flatMap((volume) => claimOf(pod, volume) ?? []).map(({ name }) => `${pod.metadata.namespace}/${name}`)
}
