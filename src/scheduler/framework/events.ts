/** Defines the cluster events that can make an unschedulable pod schedulable (KEP-4247). The kinds match upstream's event labels. */
import type { KubeObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import type { Node } from '../../api/types/core-v1.js'
import type { PodInfo } from '../cache/pod-info.js'

/** Each changed aspect of a node is a separate event. Uncordoning counts as a taint change. */
export type NodeUpdate =
  `NodeUpdateNode${'Allocatable' | 'Label' | 'Taint' | 'Condition' | 'Annotation' | 'DeclaredFeature' | 'PreemptionPolicy'}`

/** The kinds that plugins read in addition to nodes and pods. */
export type WatchedKind =
  | 'PersistentVolume'
  | 'PersistentVolumeClaim'
  | 'StorageClass'
  | 'CSINode'
  | 'CSIDriver'
  | 'CSIStorageCapacity'
  | 'VolumeAttachment'
  | 'ResourceClaim'
  | 'ResourceSlice'
  | 'DeviceClass'
  | 'DeviceTaintRule'

export type ObjectEventKind = `${WatchedKind}${'Add' | 'Update' | 'Delete'}`

export type EventKind =
  | 'NodeAdd'
  | NodeUpdate
  | 'NodeDelete'
  /** Events for pods that are assigned to a node. */
  | 'AssignedPodAdd'
  | 'AssignedPodUpdate'
  | 'AssignedPodDelete'
  /** The waiting pod itself was changed. */
  | 'PodUpdate'
  | ObjectEventKind

export type ClusterEvent =
  | { readonly kind: 'NodeAdd' | 'NodeDelete'; readonly node: Node }
  | { readonly kind: NodeUpdate; readonly node: Node; readonly old: Node }
  | { readonly kind: 'AssignedPodAdd' | 'AssignedPodDelete'; readonly pod: PodInfo }
  | { readonly kind: 'AssignedPodUpdate' | 'PodUpdate'; readonly pod: PodInfo; readonly old: PodInfo }
  | { readonly kind: ObjectEventKind; readonly object: KubeObject; readonly before?: KubeObject }

/** A queueing hint. It returns true if the event may let `pod` pass the plugin that rejected it. */
export type Hint = (pod: PodInfo, event: ClusterEvent) => boolean

/** Returns whether the event changed a pod's labels. */
export function isRelabeled(event: ClusterEvent): boolean {
  return (event.kind === 'AssignedPodUpdate' || event.kind === 'PodUpdate') && !sameJson(event.pod.labels, event.old.labels)
}

/** Returns whether the pod gained tolerations. They can only be added, so comparing the count is enough. */
export function isMoreTolerant(event: ClusterEvent): boolean {
  return event.kind === 'PodUpdate' && event.pod.pod.spec?.tolerations?.length !== event.old.pod.spec?.tolerations?.length
}

/** Builds a queueing hint for node events. `old` is set only for an update. */
export function nodeHint(hint: (pod: PodInfo, node: Node, old: Node | undefined) => boolean): Hint {
  return (pod, event) => 'node' in event && hint(pod, event.node, 'old' in event ? event.old : undefined)
}

/** Builds a queueing hint for events of a WatchedKind. `T` must be the kind that the hint is registered for. */
export function objectHint<T extends KubeObject>(hint: (pod: PodInfo, object: T, before: T | undefined) => boolean): Hint {
  return (pod, event) => 'object' in event && hint(pod, event.object as T, event.before as T | undefined)
}
