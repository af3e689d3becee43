/** Applies watch events to the cache and the queue, and notifies the queue of changes that may make pods schedulable. */
import { sameJson } from '../api/same-json.js'
import type { GroupVersionResource, KubeObject } from '../api/object.js'
import { keyOf } from '../api/object.js'
import type { Namespace, Node, Pod } from '../api/types/core-v1.js'
import type { Informer, InformerHandler } from '../client/informer.js'
import type { InformerFactory } from '../client/informers/informers.js'
import { resources } from '../client/resources.js'
import type { Cache } from './cache/cache.js'
import { labelsChanged, taintsChanged } from './cache/node-table.js'
import { PodInfo } from './cache/pod-info.js'
import type { NodeUpdate, WatchedKind } from './framework/events.js'
import { awaitsResizeEvaluation } from './plugins/deferred-pod-scheduling/resize-state.js'
import type { Nominator } from './queue/nominator.js'
import type { SchedulingQueue } from './queue/queue.js'
import type { HeldUpdates } from './held-updates.js'

/** As upstream, finished pods are not watched, because they use no resources. */
export const livePods = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' } as const

export interface Sink {
  readonly cache: Cache
  readonly queue: SchedulingQueue
  readonly nominator: Nominator
  readonly updates: HeldUpdates
  /** Returns whether the pod's schedulerName matches one of this scheduler's profiles. */
  isOurs(pod: PodInfo): boolean
  /** Returns whether the pod's profile evaluates deferred resizes. */
  evaluatesResizes(pod: PodInfo): boolean
}

/** The resources whose changes matter to the volume and device plugins. */
const watched: Readonly<Record<WatchedKind, GroupVersionResource>> = {
  PersistentVolume: resources.persistentVolumes,
  PersistentVolumeClaim: resources.persistentVolumeClaims,
  StorageClass: resources.storageClasses,
  CSINode: resources.csiNodes,
  CSIDriver: resources.csiDrivers,
  CSIStorageCapacity: resources.csiStorageCapacities,
  VolumeAttachment: resources.volumeAttachments,
  ResourceClaim: resources.resourceClaims,
  ResourceSlice: resources.resourceSlices,
  DeviceClass: resources.deviceClasses,
  DeviceTaintRule: resources.deviceTaintRules,
}

export function addAllEventHandlers(informers: InformerFactory, sink: Sink): void {
  listenToPods(informers.informer<Pod>(resources.pods, livePods), sink)
  listenToNodes(informers.informer<Node>(resources.nodes), sink)
  listenToNamespaces(informers.informer<Namespace>(resources.namespaces), sink)
  for (const kind of Object.keys(watched) as WatchedKind[]) listenToObjects(kind, informers.informer<KubeObject>(watched[kind]), sink)
}

function listen<T extends KubeObject>(informer: Informer<T>, updates: HeldUpdates, handler: InformerHandler<T>): void {
  informer.addHandler({
    onAdd: (object, initial) => updates.apply(() => handler.onAdd?.(object, initial)),
    onUpdate: (object, old) => updates.apply(() => handler.onUpdate?.(object, old)),
    onDelete: (object) => updates.apply(() => handler.onDelete?.(object)),
  })
}

function listenToObjects(kind: WatchedKind, informer: Informer<KubeObject>, { queue, updates }: Sink): void {
  listen(informer, updates, {
    onAdd: (object) => queue.event({ kind: `${kind}Add`, object }),
    onUpdate: (object, before) => queue.event({ kind: `${kind}Update`, object, before }),
    onDelete: (object) => queue.event({ kind: `${kind}Delete`, object }),
  })
}

function listenToPods(informer: Informer<Pod>, sink: Sink): void {
  listen(informer, sink.updates, {
    onAdd: (pod) => (pod.spec?.nodeName ? onAssignedPod(pod, undefined, sink) : onPendingPod(pod, undefined, sink)),
    onUpdate: (pod, old) => {
      if (pod.spec?.nodeName) onAssignedPod(pod, old.spec?.nodeName ? old : undefined, sink)
      else onPendingPod(pod, old, sink)
    },
    onDelete: (pod) => onPodDeleted(pod, sink),
  })
}

function onPendingPod(pod: Pod, old: Pod | undefined, { cache, queue, nominator, isOurs }: Sink): void {
  const info = new PodInfo(pod)
  // An assumed pod still looks unscheduled until the watch catches up.
  if (!isOurs(info) || cache.isAssumed(info.key)) return
  if (info.isTerminating) {
    queue.delete(info.key)
    nominator.remove(info.key)
    return
  }
  // Apply only a changed nomination. An unrelated update must not restore one that the scheduler has since cleared.
  const isNew = info.nominatedNodeName !== (old?.status?.nominatedNodeName ?? '')
  if (isNew && info.nominatedNodeName && !nominator.nodeOf(info.key)) nominator.nominate(info, info.nominatedNodeName)
  queue.update(info)
  if (old?.status?.nominatedNodeName && info.nominatedNodeName !== old.status.nominatedNodeName)
    onNominationCleared(new PodInfo(old), queue)
}

/** Treats a cleared nomination as a pod deletion, because it frees resources for pods of equal or lower priority. */
function onNominationCleared(info: PodInfo, queue: SchedulingQueue): void {
  queue.event({ kind: 'AssignedPodDelete', pod: info }, ({ priority }) => priority <= info.priority)
}

function onAssignedPod(pod: Pod, old: Pod | undefined, { cache, queue, nominator, evaluatesResizes }: Sink): void {
  const info = new PodInfo(pod)
  const known = cache.has(info.key)
  cache.setPod(pod)
  if (!old) {
    queue.delete(info.key)
    nominator.remove(info.key)
    queue.assignedPodAdded(info)
  } else if (known && queue.count('unschedulable') > 0) onAssignedPodUpdate(info, new PodInfo(old), queue)
  if (awaitsResizeEvaluation(pod) && evaluatesResizes(info)) queue.update(info)
  else if (old && awaitsResizeEvaluation(old)) queue.delete(info.key)
}

/** An event is checked against every waiting pod. Most updates change only a status, which can help none of them. */
function onAssignedPodUpdate(pod: PodInfo, old: PodInfo, queue: Sink['queue']): void {
  const relevant = ({ labels, requests }: PodInfo): unknown => [labels, { ...requests, scalars: [...(requests.scalars ?? [])] }]
  if (!sameJson(relevant(pod), relevant(old))) queue.event({ kind: 'AssignedPodUpdate', pod, old })
}

function onPodDeleted(pod: Pod, { cache, queue, nominator }: Sink): void {
  const info = new PodInfo(pod)
  queue.delete(info.key)
  nominator.remove(info.key)
  const held = cache.has(info.key)
  cache.removePod(info.key)
  if (held || info.nodeName) queue.event({ kind: 'AssignedPodDelete', pod: info })
  else if (info.nominatedNodeName) onNominationCleared(info, queue)
}

function listenToNodes(informer: Informer<Node>, { cache, queue, updates }: Sink): void {
  listen(informer, updates, {
    onAdd: (node) => {
      cache.setNode(node)
      queue.event({ kind: 'NodeAdd', node })
    },
    onUpdate: (node, old) => {
      cache.setNode(node)
      for (const kind of changesOf(node, old)) queue.event({ kind, node, old })
    },
    onDelete: (node) => {
      cache.removeNode(keyOf(node))
      queue.event({ kind: 'NodeDelete', node })
    },
  })
}

/** Heartbeats are no change. Conditions and annotations matter only to extenders. */
function changesOf(node: Node, old: Node): NodeUpdate[] {
  const changes: NodeUpdate[] = []
  if (!sameJson(node.status?.allocatable, old.status?.allocatable)) changes.push('NodeUpdateNodeAllocatable')
  if (labelsChanged(node, old)) changes.push('NodeUpdateNodeLabel')
  if (taintsChanged(node, old) || (old.spec?.unschedulable && !node.spec?.unschedulable)) changes.push('NodeUpdateNodeTaint')
  if (!sameJson(conditionStatuses(node), conditionStatuses(old))) changes.push('NodeUpdateNodeCondition')
  if (!sameJson(node.metadata.annotations, old.metadata.annotations)) changes.push('NodeUpdateNodeAnnotation')
  if (!sameJson(node.status?.declaredFeatures, old.status?.declaredFeatures)) changes.push('NodeUpdateNodeDeclaredFeature')
  if (!sameJson(node.spec?.podPreemptionPolicy, old.spec?.podPreemptionPolicy)) changes.push('NodeUpdateNodePreemptionPolicy')
  return changes
}

function conditionStatuses({ status }: Node): Record<string, string> {
  return Object.fromEntries((status?.conditions ?? []).map((condition) => [condition.type, condition.status]))
}

/** As upstream, a change of namespace labels requeues no pods. It takes effect at their next attempt. */
function listenToNamespaces(informer: Informer<Namespace>, { cache, updates }: Sink): void {
  const changed = () => cache.index.namespaceChanged()
  listen(informer, updates, {
    onAdd: changed,
    onUpdate: (namespace, old) => {
      if (JSON.stringify(namespace.metadata.labels) !== JSON.stringify(old.metadata.labels)) changed()
    },
    onDelete: changed,
  })
}
