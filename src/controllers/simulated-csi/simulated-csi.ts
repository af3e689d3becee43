/**
 * Stands in for the storage drivers of a copied cluster. It provisions, attaches and deletes volumes immediately, and only those of
 * marked objects. Detaching needs no work, because its VolumeAttachments have no finalizers.
 */
import { keyOf } from '../../api/object.js'
import { hasStandIn, standInAnnotation } from '../../api/stand-ins.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { CSINode, StorageClass, VolumeAttachment } from '../../api/types/storage-v1.js'
import { provisionedByAnnotation, selectedNodeAnnotation, storageProvisionerAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import type { Controller, View, Watch } from '../controller.js'
import { chooseNode } from '../host-path-provisioner/choose-node.js'
import { developmentVolumes, isOurs, volumeFor, volumeName } from '../host-path-provisioner/objects.js'
import { classOf } from '../persistent-volume-binder/binding.js'
import { affinityFor } from './topology.js'

export const simulatedCsiName = 'simulated-csi-controller'

export function simulatedCsiController(): Controller {
  /** The keys of the PVCs for which no suitable node exists yet. */
  const waiting = new Set<string>()
  const keysIf =
    <T>(prefix: string, hasWork: (object: T) => boolean): Watch['toKeys'] =>
    (object) =>
      hasWork(object as T) ? [`${prefix}:${keyOf(object)}`] : []
  return {
    name: simulatedCsiName,
    watches: [
      { resource: resources.persistentVolumeClaims, toKeys: keysIf('claim', needsVolume) },
      { resource: resources.persistentVolumes, toKeys: keysIf('volume', needsDeletion) },
      { resource: resources.volumeAttachments, toKeys: keysIf('attachment', needsAttaching) },
      { resource: resources.nodes, toKeys: () => [...waiting] },
      { resource: resources.storageClasses, toKeys: () => [] },
      { resource: resources.csiDrivers, toKeys: () => [] },
      { resource: resources.csiNodes, toKeys: () => [] },
    ],
    reconcile(key, view) {
      const name = key.slice(key.indexOf(':') + 1)
      if (key.startsWith('attachment:')) return attach(name, view)
      if (key.startsWith('volume:')) return reclaim(name, view)
      waiting.delete(key)
      return provision(name, view, () => waiting.add(key))
    },
  }
}

/** The host-path provisioner already stands in for the local-path provisioner. */
function needsVolume(claim: PersistentVolumeClaim): boolean {
  const { annotations, deletionTimestamp } = claim.metadata
  return !claim.spec?.volumeName && !deletionTimestamp && annotations?.[standInAnnotation] !== 'false' && !isOurs(claim, developmentVolumes)
}

function needsDeletion(volume: PersistentVolume): boolean {
  const { metadata, spec, status } = volume
  return (
    hasStandIn(volume) && status?.phase === 'Released' && spec?.persistentVolumeReclaimPolicy === 'Delete' && !metadata.deletionTimestamp
  )
}

/** An attachment that failed in the source cluster stays failed. */
function needsAttaching({ metadata, status }: VolumeAttachment): boolean {
  return !status?.attached && !status?.attachError && !metadata.deletionTimestamp
}

async function provision(key: string, view: View, waitForNode: () => void): Promise<void> {
  const claim = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(key)
  if (!claim || !needsVolume(claim)) return
  // The binder names the driver once it has found no existing volume. It also translates the names of in-tree provisioners.
  const { [storageProvisionerAnnotation]: driver, [selectedNodeAnnotation]: selected } = claim.metadata.annotations ?? {}
  const storageClass = view.lister<StorageClass>(resources.storageClasses).get(classOf(claim))
  const volumes = view.lister<PersistentVolume>(resources.persistentVolumes)
  if (!driver || !storageClass || !hasStandIn(storageClass) || volumes.get(volumeName(claim))) return
  if (selected === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return
  const nodes = view.lister<Node>(resources.nodes)
  const node = selected === undefined ? chooseNode(claim, storageClass, nodes.list()) : nodes.get(selected)
  if (!node) return waitForNode()

  const csiNodes = view.lister<CSINode>(resources.csiNodes).list()
  const nodeAffinity = affinityFor(node, { driver, storageClass, volumes: volumes.list(), csiNodes, nodes: nodes.list() })
  const name = volumeName(claim)
  const { hostPath, ...spec } = volumeFor(claim, storageClass, undefined, `${developmentVolumes.path}/${name}`).spec ?? {}
  // Only a provisioner that predates CSI has a slash in its name.
  const source = driver.includes('/') ? { hostPath } : { csi: { driver, volumeHandle: name } }
  const { volumeMode, volumeAttributesClassName } = claim.spec ?? {}
  try {
    await view.client.resource<PersistentVolume>(resources.persistentVolumes).create({
      metadata: { name, annotations: { [provisionedByAnnotation]: driver, [standInAnnotation]: 'true' } },
      spec: { ...spec, ...source, nodeAffinity, volumeMode, volumeAttributesClassName },
    })
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
  }
}

async function attach(name: string, view: View): Promise<void> {
  const attachment = view.lister<VolumeAttachment>(resources.volumeAttachments).get(name)
  if (!attachment || !needsAttaching(attachment)) return
  const driver = view.lister(resources.csiDrivers).get(attachment.spec.attacher)
  const volume = view.lister(resources.persistentVolumes).get(attachment.spec.source.persistentVolumeName ?? '')
  if (!hasStandIn(driver) && !hasStandIn(volume)) return
  const attachments = view.client.resource<VolumeAttachment>(resources.volumeAttachments)
  await ignoreNotFound(attachments.updateStatus({ ...attachment, status: { attached: true } }))
}

async function reclaim(name: string, view: View): Promise<void> {
  const volume = view.lister<PersistentVolume>(resources.persistentVolumes).get(name)
  if (volume && needsDeletion(volume)) await ignoreNotFound(view.client.resource(resources.persistentVolumes).delete('', name))
}
