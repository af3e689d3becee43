/**
 * Makes the stored CSIDrivers, VolumeAttachments and the volumes in each Node's status agree with the running pods. The attach-detach
 * controller and the kubelets then have nothing to do in an untouched copy, whichever of these the export lacks.
 */
import { driverOfVolumeName, managedAttachAnnotation, uniqueVolumeName } from '../../api/attached-volumes.js'
import { type KubeObject, keyOf, type UnknownObject } from '../../api/object.js'
import { isPodStopped } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import { standInAnnotation } from '../../api/stand-ins.js'
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import type { CSIDriver, VolumeAttachment } from '../../api/types/storage-v1.js'
import { attachmentName } from '../../controllers/attach-detach/names.js'
import { claimNamesOf } from '../../controllers/common/claims-of-pods.js'
import { objectsByKey, objectsOfKind } from '../copy.js'
import { addedFor } from './added-objects.js'

const storageV1 = 'storage.k8s.io/v1'

/** The relation between one volume and one node. */
interface Use {
  readonly volume: PersistentVolume
  isNeeded?: true
  attachment?: VolumeAttachment
}

/** The uses by node name, and then by unique volume name. */
type Uses = Map<string, Map<string, Use>>

/** Returns the objects with consistent attachments. Manifests stay as they are. */
export function withAttachments(objects: readonly UnknownObject[]): UnknownObject[] {
  const stored = objects.filter(({ metadata }) => metadata.uid)
  const drivers = missingDrivers(stored)
  const uses = usesIn([...stored, ...drivers])
  const attachments = [...uses.values()].flatMap((ofNode) => [...ofNode.values()].flatMap(({ attachment }) => attachment ?? []))
  const others = objects.flatMap((object): KubeObject[] => {
    const { apiVersion, kind, metadata } = object
    if (!metadata.uid) return [object]
    if (apiVersion === storageV1 && kind === 'VolumeAttachment') return []
    return [apiVersion === 'v1' && kind === 'Node' ? withVolumes(object as Node, [...(uses.get(keyOf(object)) ?? [])]) : object]
  })
  return [...others, ...drivers, ...attachments] as UnknownObject[]
}

/** Returns a CSIDriver for each driver that has volumes but no such object. It attaches only if the source shows that it does. */
function missingDrivers(objects: readonly UnknownObject[]): UnknownObject[] {
  const attached = objectsOfKind<Node>(objects, 'v1', 'Node').flatMap(({ status }) => status?.volumesAttached ?? [])
  const attachers = new Set([
    ...attached.map(({ name }) => driverOfVolumeName(name)),
    ...objectsOfKind<VolumeAttachment>(objects, storageV1, 'VolumeAttachment').map(({ spec }) => spec?.attacher),
  ])
  const known = new Set(objectsByKey(objects, storageV1, 'CSIDriver').keys())
  return objectsOfKind<PersistentVolume>(objects, 'v1', 'PersistentVolume').flatMap((volume) => {
    const name = volume.spec?.csi?.driver
    if (!name || known.has(name)) return []
    known.add(name)
    const metadata = { name, annotations: { [standInAnnotation]: 'true' } }
    return addedFor(volume, { apiVersion: storageV1, kind: 'CSIDriver', metadata, spec: { attachRequired: attachers.has(name) } })
  })
}

function usesIn(objects: readonly UnknownObject[]): Uses {
  const drivers = objectsByKey<CSIDriver>(objects, storageV1, 'CSIDriver')
  const volumes = objectsByKey<PersistentVolume>(objects, 'v1', 'PersistentVolume')
  const claims = objectsByKey<PersistentVolumeClaim>(objects, 'v1', 'PersistentVolumeClaim')
  const uses: Uses = new Map()
  const useOf = (nodeName: string, volumeName = ''): Use | undefined => {
    const volume = volumes.get(volumeName)
    const csi = volume?.spec?.csi
    if (!volume || !csi || drivers.get(csi.driver)?.spec?.attachRequired === false) return undefined
    const name = uniqueVolumeName(csi.driver, csi.volumeHandle)
    const ofNode = uses.get(nodeName) ?? new Map<string, Use>()
    const use = ofNode.get(name) ?? { volume }
    uses.set(nodeName, ofNode.set(name, use))
    return use
  }
  for (const original of objectsOfKind<VolumeAttachment>(objects, storageV1, 'VolumeAttachment')) {
    const { metadata, spec, status } = original
    const use = useOf(spec?.nodeName, spec?.source?.persistentVolumeName)
    // A detachment in progress completes. One that fails keeps its finalizers, and so continues to block the volume.
    if (!use || (metadata.deletionTimestamp && !status?.detachError)) continue
    const { finalizers: _, ...unprotected } = metadata
    const { name } = newAttachment(use.volume, spec.nodeName).metadata
    const adopted = { ...original, metadata: { ...(metadata.deletionTimestamp ? metadata : unprotected), name } }
    use.attachment = sameJson(adopted, original) ? original : adopted
  }
  for (const pod of objectsOfKind<Pod>(objects, 'v1', 'Pod')) {
    const nodeName = pod.spec?.nodeName
    if (!nodeName || isPodStopped(pod)) continue
    for (const claimName of claimNamesOf(pod)) {
      const use = useOf(nodeName, claims.get(`${pod.metadata.namespace}/${claimName}`)?.spec?.volumeName)
      if (!use) continue
      use.isNeeded = true
      // A pod gets its address only after its volumes are mounted.
      if (pod.status?.phase === 'Running' || pod.status?.podIP) use.attachment ??= newAttachment(use.volume, nodeName)
    }
  }
  return uses
}

function newAttachment(volume: PersistentVolume, nodeName: string): VolumeAttachment {
  const { driver = '', volumeHandle = '' } = volume.spec?.csi ?? {}
  return addedFor(volume, {
    apiVersion: storageV1,
    kind: 'VolumeAttachment',
    metadata: { name: attachmentName(volumeHandle, driver, nodeName) },
    spec: { attacher: driver, nodeName, source: { persistentVolumeName: volume.metadata.name } },
    status: { attached: true },
  }) as unknown as VolumeAttachment
}

function withVolumes(node: Node, uses: readonly (readonly [name: string, use: Use])[]): Node {
  const { metadata, status = {} } = node
  if (uses.length === 0 && !status.volumesAttached?.length && !status.volumesInUse?.length) return node
  const namesOf = (test: (use: Use, name: string) => unknown): string[] =>
    uses.flatMap(([name, use]) => (test(use, name) ? name : [])).sort()
  const changed = {
    ...node,
    metadata: { ...metadata, annotations: { ...metadata.annotations, [managedAttachAnnotation]: 'true' } },
    status: {
      ...status,
      volumesAttached: namesOf(({ attachment }) => attachment?.status?.attached).map((name) => ({ name, devicePath: '' })),
      volumesInUse: namesOf(({ isNeeded }, name) => isNeeded ?? status.volumesInUse?.includes(name)),
    },
  }
  return sameJson(changed, node) ? node : changed
}
