/** What happens in a cluster, as far as it can make an unschedulable pod schedulable (KEP-4247). Kinds are upstream's labels. */
import type { KubeObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import type { Node } from '../../api/types/core-v1.js'
import type { PodInfo } from '../cache/pod-info.js'

/** What changed of a node; each change is an event of its own. A cordon that is lifted counts as a taint that goes. */
export type NodeUpdate = `NodeUpdateNode${'Allocatable' | 'Label' | 'Taint' | 'DeclaredFeature'}`

/** Objects that plugins look up beside nodes and pods. */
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
  /** A pod on a node: new there, changed, gone. */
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

/** True when this event may let `pod` through the plugin that rejected it. */
export type Hint = (pod: PodInfo, event: ClusterEvent) => boolean

/** A pod got other labels; that its status changed concerns no plugin. */
export function isRelabelled(event: ClusterEvent): boolean {
  return (event.kind === 'AssignedPodUpdate' || event.kind === 'PodUpdate') && !sameJson(event.pod.labels, event.old.labels)
}

/** Tolerations can only be added: their number tells. */
export function isMoreTolerant(event: ClusterEvent): boolean {
  return event.kind === 'PodUpdate' && event.pod.pod.spec?.tolerations?.length !== event.old.pod.spec?.tolerations?.length
}

/** A hint about a node that is new (`old` is undefined) or changed. */
export function aboutNode(hint: (pod: PodInfo, node: Node, old: Node | undefined) => boolean): Hint {
  return (pod, event) => 'node' in event && hint(pod, event.node, 'old' in event ? event.old : undefined)
}

/** A hint about an object of the kind that its events are registered for. */
export function aboutObject<T extends KubeObject>(hint: (pod: PodInfo, object: T, before: T | undefined) => boolean): Hint {
  return (pod, event) => 'object' in event && hint(pod, event.object as T, event.before as T | undefined)
}
