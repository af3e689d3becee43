/**
 * Attaches CSI volumes to the nodes whose pods use them, and detaches unused ones. The controller creates a VolumeAttachment for the
 * driver's attacher and records the result in the node's status. A volume that a Ready node reports as in use stays attached. A single-node
 * volume is attached to one node at a time.
 */
import { managedAttachAnnotation, uniqueVolumeName } from '../../api/attached-volumes.js'
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { CSIPersistentVolumeSource, Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import type { CSIDriver, VolumeAttachment } from '../../api/types/storage-v1.js'
import { resources } from '../../client/resources.js'
import { claimNamesOf, indexPodsByClaim, podsOfClaim } from '../common/claims-of-pods.js'
import { isPodStopped } from '../../api/pods/pod-state.js'
import type { Controller, Outcome, View } from '../controller.js'
import type { VolumeMetrics } from '../volume-metrics/volume-metrics.js'
import { attachmentName, isAttachmentName } from './names.js'

const byNode = 'node'
const byVolume = 'volume'
/** How long to wait for an unhealthy node to unmount a volume (upstream's maxWaitForUnmountDuration). */
const unmountMsMax = 360_000
const recheckMs = 10_000
const isManaged = (node: Node | undefined) => node?.metadata.annotations?.[managedAttachAnnotation] !== undefined

interface State {
  /** The time at which each VolumeAttachment became unneeded, by name. */
  readonly unneeded: Map<string, number>
  /** The latest request to attach each PV, until the cache shows it. Two nodes could otherwise get a single-node volume concurrently. */
  readonly requested: Map<string, { readonly nodeName: string; readonly atMs: number }>
  /** The last report of each deleted Node that still has attachments. As upstream, it counts like that of an unhealthy node. */
  readonly deletedNodes: Map<string, Node>
}

export function attachDetachController(metrics?: VolumeMetrics): Controller {
  const state: State = { unneeded: new Map(), requested: new Map(), deletedNodes: new Map() }
  return {
    name: 'persistentvolume-attach-detach-controller',
    eventSource: 'attachdetach-controller',
    watches: [
      {
        resource: resources.pods,
        toKeys: (object) => (claimNamesOf(object as Pod).length > 0 ? nodeOf(object as Pod) : []),
        changed: (now, old) => differs(now as Pod, old as Pod),
      },
      {
        resource: resources.nodes,
        toKeys(object, _view, change) {
          const { metadata, status } = object as Node
          if (change === 'delete') state.deletedNodes.set(keyOf(object), { metadata, status: { volumesInUse: status?.volumesInUse } })
          return [keyOf(object)]
        },
        changed: (now, old) =>
          isManaged(now as Node) !== isManaged(old as Node) ||
          !sameJson((now as Node).status?.volumesInUse, (old as Node).status?.volumesInUse) ||
          !sameJson((now as Node).status?.volumesAttached, (old as Node).status?.volumesAttached),
      },
      {
        resource: resources.persistentVolumeClaims,
        toKeys: (object, view) => podsOfClaim(view, keyOf(object)).flatMap(nodeOf),
        changed: (now, old) => (now as PersistentVolumeClaim).spec?.volumeName !== (old as PersistentVolumeClaim).spec?.volumeName,
      },
      { resource: resources.persistentVolumes, toKeys: () => [] },
      { resource: resources.csiDrivers, toKeys: () => [] },
      {
        resource: resources.volumeAttachments,
        toKeys(object, view, change) {
          const {
            nodeName,
            source: { persistentVolumeName = '' },
          } = (object as VolumeAttachment).spec
          if (change === 'add') state.requested.delete(persistentVolumeName)
          if (change === 'delete') state.unneeded.delete(keyOf(object))
          return [nodeName, ...(change === 'delete' ? nodesThatNeed(persistentVolumeName, view) : [])]
        },
      },
    ],
    start(view) {
      indexPodsByClaim(view)
      view.informer<Pod>(resources.pods).addIndex(byNode, nodeOf)
      const attachments = view.informer<VolumeAttachment>(resources.volumeAttachments)
      attachments.addIndex(byNode, ({ spec }) => [spec?.nodeName ?? ''])
      attachments.addIndex(byVolume, ({ spec }) => [spec?.source.persistentVolumeName ?? ''])
      metrics?.observeAttacher(view, () => desiredDrivers(view))
    },
    reconcile: (nodeName, view) => reconcile(nodeName, view, state),
  }
}

function nodeOf({ spec }: Pod): string[] {
  return spec?.nodeName ? [spec.nodeName] : []
}

function nodesThatNeed(volumeName: string, view: View): string[] {
  const claim = view.lister<PersistentVolume>(resources.persistentVolumes).get(volumeName)?.spec?.claimRef
  return claim ? podsOfClaim(view, `${claim.namespace}/${claim.name}`).flatMap(nodeOf) : []
}

function differs(now: Pod, old: Pod): boolean {
  return now.spec?.nodeName !== old.spec?.nodeName || isPodStopped(now) !== isPodStopped(old)
}

async function reconcile(nodeName: string, view: View, { unneeded, requested, deletedNodes }: State): Promise<Outcome | void> {
  const node = view.lister<Node>(resources.nodes).get(nodeName)
  const wanted = desiredVolumes(nodeName, view)
  const mine = ownAttachments(nodeName, view)
  let waits = false
  if (node && isManaged(node))
    for (const [name, { volume, pods }] of wanted) if (!(await attach(name, { volume, pods, node }, view, requested))) waits = true

  const keep: VolumeAttachment[] = []
  const drop: VolumeAttachment[] = []
  for (const attachment of mine) {
    const name = attachment.metadata.name ?? ''
    if (wanted.has(name)) unneeded.delete(name)
    else if (!unneeded.has(name)) unneeded.set(name, view.clock.now())
    const isKept = wanted.has(name) || isInUse(attachment, node ?? deletedNodes.get(nodeName), view, unneeded.get(name) ?? 0)
    ;(isKept ? keep : drop).push(attachment)
    if (isKept && !wanted.has(name)) waits = true
  }
  if (keep.length === 0) deletedNodes.delete(nodeName)
  // Update the node first, so that its status never lists a detached volume.
  if (node) {
    await updateNodeStatus(node, keep, view)
    recordAttachedEvents(node, keep, wanted, view)
  }
  for (const { metadata } of [...drop, ...abandonedAttachments(nodeName, view)]) {
    if (metadata.deletionTimestamp) continue
    await ignoreNotFound(view.client.resource(resources.volumeAttachments).delete('', metadata.name ?? ''))
  }
  if (waits) return { requeueAfterMs: recheckMs }
}

/** Returns the VolumeAttachments that this controller created, identified by name. It must not delete any others. */
function ownAttachments(nodeName: string, view: View): VolumeAttachment[] {
  const own: VolumeAttachment[] = []
  for (const attachment of view.lister<VolumeAttachment>(resources.volumeAttachments).by(byNode, nodeName)) {
    const volume = view.lister<PersistentVolume>(resources.persistentVolumes).get(attachment.spec?.source.persistentVolumeName ?? '')
    const { volumeHandle = '', driver = '' } = volume?.spec?.csi ?? {}
    if (volume && attachment.metadata.name === attachmentName(volumeHandle, driver, nodeName)) own.push(attachment)
  }
  return own
}

/**
 * Returns the controller's VolumeAttachments whose PV no longer exists, and whose volume the node does not use. A driver that attaches
 * nothing lets its PVs be deleted before they are detached.
 */
function abandonedAttachments(nodeName: string, view: View): VolumeAttachment[] {
  const volumes = view.lister<PersistentVolume>(resources.persistentVolumes)
  const abandoned: VolumeAttachment[] = []
  for (const attachment of view.lister<VolumeAttachment>(resources.volumeAttachments).by(byNode, nodeName)) {
    const { name = '' } = attachment.metadata
    const { attacher, source } = attachment.spec
    if (!isAttachmentName(name) || !source.persistentVolumeName || volumes.get(source.persistentVolumeName)) continue
    const node = view.lister<Node>(resources.nodes).get(nodeName)
    const prefix = uniqueVolumeName(attacher, '')
    const handles = (node?.status?.volumesInUse ?? []).filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length))
    const inUse = handles.map((handle) => attachmentName(handle, attacher, nodeName))
    if (!inUse.includes(name)) abandoned.push(attachment)
  }
  return abandoned
}

interface DesiredVolume {
  readonly volume: PersistentVolume
  readonly pods: readonly Pod[]
}

/** Returns the volumes that the node's pods need attached, by VolumeAttachment name. */
function desiredVolumes(nodeName: string, view: View): Map<string, DesiredVolume> {
  const found = new Map<string, DesiredVolume>()
  for (const { pod, volume, csi } of attachableUses(nodeName, view)) {
    const name = attachmentName(csi.volumeHandle, csi.driver, nodeName)
    found.set(name, { volume, pods: [...(found.get(name)?.pods ?? []), pod] })
  }
  return found
}

/** Returns the CSI driver of each attachment that the pods of a managed node need. */
function* desiredDrivers(view: View): Iterable<string> {
  for (const node of view.lister<Node>(resources.nodes).list().filter(isManaged)) {
    const uses = [...attachableUses(node.metadata.name ?? '', view)]
    yield* new Map(uses.map(({ csi }) => [uniqueVolumeName(csi.driver, csi.volumeHandle), csi.driver])).values()
  }
}

function* attachableUses(nodeName: string, view: View): Iterable<{ pod: Pod; volume: PersistentVolume; csi: CSIPersistentVolumeSource }> {
  for (const pod of view.lister<Pod>(resources.pods).by(byNode, nodeName)) {
    if (isPodStopped(pod)) continue
    for (const claimName of claimNamesOf(pod)) {
      const claim = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(`${pod.metadata.namespace}/${claimName}`)
      const volume = view.lister<PersistentVolume>(resources.persistentVolumes).get(claim?.spec?.volumeName ?? '')
      const csi = volume?.spec?.csi
      if (!volume || !csi || volume.spec?.claimRef?.uid !== claim?.metadata.uid) continue
      if (view.lister<CSIDriver>(resources.csiDrivers).get(csi.driver)?.spec?.attachRequired !== false) yield { pod, volume, csi }
    }
  }
}

/** Requests the attachment if necessary. Returns true if the cache shows the volume as attached. */
async function attach(
  name: string,
  { volume, pods, node }: DesiredVolume & { readonly node: Node },
  view: View,
  requested: State['requested'],
): Promise<boolean> {
  const attachments = view.lister<VolumeAttachment>(resources.volumeAttachments)
  const present = attachments.get(name)
  const volumeName = volume.metadata.name ?? ''
  const nodeName = node.metadata.name ?? ''
  if (present) {
    if (present.status?.attachError)
      recordFailure(`AttachVolume.Attach failed for volume "${volumeName}" : ${present.status.attachError.message}`)
    return present.status?.attached === true
  }
  const modes = volume.spec?.accessModes ?? []
  const isShared = modes.includes('ReadWriteMany') || modes.includes('ReadOnlyMany')
  const request = requested.get(volumeName)
  if (!isShared && request && request.nodeName !== nodeName && view.clock.now() - request.atMs < recheckMs) return false
  const elsewhere = attachments.by(byVolume, volumeName).some(({ spec }) => spec?.nodeName !== nodeName)
  if (elsewhere && !isShared) {
    recordFailure(
      `Multi-Attach error for volume "${volumeName}" Volume is already exclusively attached to one node and can't be attached to another`,
    )
    return false
  }
  const attachment: VolumeAttachment = {
    metadata: { name },
    spec: { attacher: volume.spec?.csi?.driver ?? '', nodeName, source: { persistentVolumeName: volumeName } },
  }
  requested.set(volumeName, { nodeName, atMs: view.clock.now() })
  try {
    await view.client.resource<VolumeAttachment>(resources.volumeAttachments).create(attachment)
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
  }
  return false

  function recordFailure(message: string): void {
    for (const pod of pods) view.events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', 'FailedAttachVolume', message)
  }
}

/** Returns whether the node may still have the volume mounted. An unhealthy node's report counts only for `unmountMsMax`. */
function isInUse({ spec }: VolumeAttachment, node: Node | undefined, view: View, sinceMs: number): boolean {
  if (!node) return false
  const name = nameOf(spec?.source.persistentVolumeName ?? '', view)
  if (!node.status?.volumesInUse?.includes(name)) return false
  // With the out-of-service taint, an administrator confirms that nothing runs on the node (KEP-2268).
  if (node.spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service')) return false
  return isReady(node) || view.clock.now() - sinceMs < unmountMsMax
}

function nameOf(volumeName: string, view: View): string {
  const csi = view.lister<PersistentVolume>(resources.persistentVolumes).get(volumeName)?.spec?.csi
  return uniqueVolumeName(csi?.driver ?? '', csi?.volumeHandle ?? '')
}

async function updateNodeStatus(node: Node, keep: readonly VolumeAttachment[], view: View): Promise<void> {
  const volumesAttached = keep
    .filter(({ status }) => status?.attached)
    .map(({ spec }) => ({ name: nameOf(spec?.source.persistentVolumeName ?? '', view), devicePath: '' }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
  if (sameJson(node.status?.volumesAttached ?? [], volumesAttached)) return
  const body = { status: { volumesAttached } }
  await ignoreNotFound(
    view.client.resource<Node>(resources.nodes).patch('', node.metadata.name ?? '', { type: 'merge', body }, { subresource: 'status' }),
  )
}

/** Records events for the attached volumes that the node's status did not list before this sync. */
function recordAttachedEvents(node: Node, keep: readonly VolumeAttachment[], wanted: ReadonlyMap<string, DesiredVolume>, view: View): void {
  const known = new Set(node.status?.volumesAttached?.map(({ name }) => name))
  for (const { metadata, spec, status } of keep) {
    const volumeName = spec?.source.persistentVolumeName ?? ''
    if (!status?.attached || known.has(nameOf(volumeName, view))) continue
    const message = `AttachVolume.Attach succeeded for volume "${volumeName}" `
    for (const pod of wanted.get(metadata.name ?? '')?.pods ?? [])
      view.events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Normal', 'SuccessfulAttachVolume', message)
  }
}
