/**
 * Restricts a pod to nodes that can access its bound PVs, and that have or can provision PVs for its WaitForFirstConsumer PVCs. PreBind
 * writes each PV's claimRef or each PVC's selected node, and waits until the PV controller has bound all PVCs.
 */
import { quantityValue } from '../../../api/quantity.js'
import { sameJson } from '../../../api/same-json.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import type { CSIStorageCapacity, StorageClass } from '../../../api/types/storage-v1.js'
import { selectedNodeAnnotation } from '../../../api/well-known.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { objectHint } from '../../framework/events.js'
import { always, hints, type Plugin, skip } from '../../framework/plugin.js'
import { isStatus, type NodeStatus, unresolvable } from '../../framework/status.js'
import { VolumeBinder } from './binder.js'
import { ownClaimHint, claimKey, claimNames, className, isDelayed, isFullyBound, type StorageListers } from './claims.js'
import { findVolume, provisionsOn, reaches } from './matching.js'
import type { PluginDeps } from '../../config/plugin-deps.js'
import type { ShapePoint } from '../node-resources/scoring.js'
import { capacityScorer, mostFreeSpace, type StorageUse } from './capacity-score.js'

const name = 'VolumeBinding'
const cannotReach = unresolvable(name, "node(s) didn't match PersistentVolume's node affinity")
const volumeLost = unresolvable(name, 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)')
const nothingToBind = unresolvable(name, "node(s) didn't find available persistent volumes to bind")
const noSpace = unresolvable(name, 'node(s) did not have enough free storage')
const immediate = unresolvable(name, 'pod has unbound immediate PersistentVolumeClaims')

const byClass = 'storageClass'

export interface VolumeBindingArgs {
  readonly bindTimeoutSeconds?: number
  /** The score for each percentage of storage that the pod's claims would use. */
  readonly shape?: readonly ShapePoint[]
}

interface Claims {
  readonly bound: readonly PersistentVolumeClaim[]
  /** The unbound WaitForFirstConsumer PVCs, smallest first. */
  readonly waiting: readonly PersistentVolumeClaim[]
}

/** The PVs to bind and the PVCs to provision on one node. */
interface Choice {
  readonly volumes: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[]
  readonly provision: readonly PersistentVolumeClaim[]
}

export function volumeBinding({ bindTimeoutSeconds = 600, shape }: VolumeBindingArgs, storage: StorageListers, deps: PluginDeps): Plugin {
  storage.volumes.addIndex(byClass, (volume) => [className(volume)])
  const binder = new VolumeBinder(storage, deps, bindTimeoutSeconds * 1_000)

  const scoreOf = capacityScorer(shape?.length ? shape : mostFreeSpace)

  const claimsOf = (pod: PodInfo): Claims | NodeStatus => {
    const bound: PersistentVolumeClaim[] = []
    const waiting: PersistentVolumeClaim[] = []
    for (const each of claimNames(pod)) {
      const claim = binder.claim(`${pod.namespace}/${each}`)
      const problem = claim ? (checkClaim(claim) ?? checkClaimOwner(claim, pod, each)) : missing(pod, each)
      if (!claim || problem) return unresolvable(name, problem ?? '')
      if (isFullyBound(claim)) bound.push(claim)
      else if (isDelayed(claim, storage.classes) && !claim.spec?.volumeName) waiting.push(claim)
      else return immediate
    }
    return { bound, waiting: waiting.sort((a, b) => sizeOf(a) - sizeOf(b)) }
  }

  const choose = (waiting: readonly PersistentVolumeClaim[], node: Node): Choice | NodeStatus => {
    const volumes: { claim: PersistentVolumeClaim; volume: PersistentVolume }[] = []
    const provision: PersistentVolumeClaim[] = []
    const chosen = new Set<string>()
    for (const claim of waiting) {
      const selected = claim.metadata.annotations?.[selectedNodeAnnotation]
      // The PVC is already being provisioned for another node.
      if (selected !== undefined && selected !== node.metadata.name) return nothingToBind
      const isTaken = (volume: string) => chosen.has(volume) || binder.isTaken(volume, claimKey(claim))
      const volume =
        selected === undefined
          ? findVolume({ claim, node, volumes: storage.volumes.lister.by(byClass, className(claim)), isTaken })
          : undefined
      if (volume) {
        chosen.add(volume.metadata.name ?? '')
        volumes.push({ claim, volume })
        continue
      }
      const problem = checkVolumeProvision(claim, node, storage)
      if (problem) return problem
      provision.push(claim)
    }
    return { volumes, provision }
  }

  return {
    name,
    events: hints({
      NodeAdd: always,
      NodeUpdateNodeLabel: always,
      PersistentVolumeAdd: always,
      PersistentVolumeUpdate: always,
      PersistentVolumeClaimAdd: ownClaimHint,
      PersistentVolumeClaimUpdate: ownClaimHint,
      CSINodeAdd: always,
      StorageClassAdd: always,
      StorageClassUpdate: otherTopologies,
      CSIStorageCapacityAdd: always,
      CSIStorageCapacityUpdate: moreCapacity,
    }),
    preFilter(pod, { nodes }) {
      if (claimNames(pod).length === 0) return skip
      const claims = claimsOf(pod)
      if (isStatus(claims)) return claims
      const { bound, waiting } = claims
      const volumes = bound.map(({ spec }) => storage.volumes.lister.get(spec?.volumeName ?? ''))
      return {
        filter: (set) =>
          set.keep((slot) => {
            const node = nodes.nodes[slot] as Node
            const choice = waiting.length > 0 ? choose(waiting, node) : undefined
            return both(checkBoundClaims(volumes, node), isStatus(choice) ? choice : undefined)
          }),
      }
    },
    score(pod, slots, { nodes }, into) {
      if (claimNames(pod).length === 0) return false
      const claims = claimsOf(pod)
      if (isStatus(claims) || claims.waiting.length === 0) return false
      for (const [index, slot] of slots.entries()) {
        const node = nodes.nodes[slot] as Node
        const choice = choose(claims.waiting, node)
        into[index] = isStatus(choice) ? 0 : scoreOf(storageUses(choice, node, storage))
      }
      return true
    },
    reserve(pod, slot, { nodes }) {
      if (claimNames(pod).length === 0) return undefined
      const claims = claimsOf(pod)
      if (isStatus(claims)) return claims
      if (claims.waiting.length === 0) return undefined
      const choice = choose(claims.waiting, nodes.nodes[slot] as Node)
      if (isStatus(choice)) return choice
      binder.assume(pod.uid, choice.volumes, choice.provision, nodes.names[slot] as string)
      return undefined
    },
    unreserve: (pod) => binder.forget(pod.uid),
    preBind: (pod, node, signal) => binder.bind(pod.uid, node, signal),
  }
}

/** Returns the status for the first PV that is missing or not accessible from the node. */
function checkBoundClaims(volumes: readonly (PersistentVolume | undefined)[], node: Node): NodeStatus | undefined {
  const wrong = volumes.findIndex((volume) => !volume || !reaches(volume, node))
  if (wrong < 0) return undefined
  return volumes[wrong] ? cannotReach : volumeLost
}

function both(a: NodeStatus | undefined, b: NodeStatus | undefined): NodeStatus | undefined {
  return a && b ? unresolvable(name, ...a.reasons, ...b.reasons) : (a ?? b)
}

const otherTopologies = objectHint<StorageClass>((_, now, before) => !sameJson(now.allowedTopologies, before?.allowedTopologies))

const moreCapacity = objectHint<CSIStorageCapacity>((_, now, before) => largestVolume(now) > (before ? largestVolume(before) : 0))

function largestVolume({ maximumVolumeSize, capacity }: CSIStorageCapacity): number {
  return quantityValue(maximumVolumeSize ?? capacity)
}

function checkClaim({ metadata, spec, status }: PersistentVolumeClaim): string | undefined {
  if (status?.phase === 'Lost')
    return `persistentvolumeclaim "${metadata.name}" bound to non-existent persistentvolume "${spec?.volumeName}"`
  return metadata.deletionTimestamp ? `persistentvolumeclaim "${metadata.name}" is being deleted` : undefined
}

/** Returns whether the PVC belongs to a generic ephemeral volume of the pod (KEP-1698). */
function isEphemeral({ pod, name: podName }: PodInfo, claim: string): boolean {
  return pod.spec?.volumes?.some((volume) => volume.ephemeral && `${podName}-${volume.name}` === claim) ?? false
}

function missing(pod: PodInfo, claim: string): string {
  if (isEphemeral(pod, claim)) return `waiting for ephemeral volume controller to create the persistentvolumeclaim "${claim}"`
  return `persistentvolumeclaim "${claim}" not found`
}

/** Returns an error message if the pod does not own the PVC of its ephemeral volume. */
function checkClaimOwner({ metadata }: PersistentVolumeClaim, pod: PodInfo, claim: string): string | undefined {
  const { uid, key } = pod
  if (!isEphemeral(pod, claim) || metadata.ownerReferences?.some((owner) => owner.controller && owner.uid === uid)) return undefined
  return `PVC ${metadata.namespace}/${claim} was not created for pod ${key} (pod is not owner)`
}

function sizeOf({ spec }: PersistentVolumeClaim): number {
  return quantityValue(spec?.resources?.requests?.['storage'])
}

function checkVolumeProvision(claim: PersistentVolumeClaim, node: Node, storage: StorageListers): NodeStatus | undefined {
  const storageClass = storage.classes.get(className(claim))
  if (!provisionsOn(storageClass, node)) return nothingToBind
  const driver = storage.csiDrivers.get(storageClass?.provisioner ?? '')
  if (!driver?.spec?.storageCapacity) return undefined
  // KEP-1472: a driver that reports capacity must report enough for a segment with this node.
  return capacityFor(claim, node, storage) ? undefined : noSpace
}

function capacityFor(claim: PersistentVolumeClaim, node: Node, storage: StorageListers): CSIStorageCapacity | undefined {
  return storage.capacities.list().find((capacity) => {
    const { storageClassName, nodeTopology } = capacity
    if (storageClassName !== className(claim) || largestVolume(capacity) < sizeOf(claim)) return false
    return nodeTopology !== undefined && labelSelectorOf(nodeTopology).matches(node.metadata.labels)
  })
}

/** Returns the use of each storage class. Existing volumes count if the pod gets any, and otherwise the capacity that drivers report. */
function storageUses({ volumes, provision }: Choice, node: Node, storage: StorageListers): StorageUse[] {
  const uses = new Map<string, StorageUse>()
  const useOf = (claim: PersistentVolumeClaim): StorageUse => {
    const use = uses.get(className(claim)) ?? { requested: 0, capacity: 0 }
    uses.set(className(claim), use)
    use.requested += sizeOf(claim)
    return use
  }
  for (const { claim, volume } of volumes) useOf(claim).capacity += quantityValue(volume.spec?.capacity?.['storage'])
  for (const claim of volumes.length === 0 ? provision : []) {
    const reported = capacityFor(claim, node, storage)
    if (reported) useOf(claim).capacity = quantityValue(reported.capacity)
  }
  return [...uses.values()]
}
