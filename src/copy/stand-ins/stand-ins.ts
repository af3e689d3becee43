/** Marks a copy's webhooks and storage, so that the API server, the simulated CSI controller and the fleet stand in for their servers. */
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { controlPlaneUrl, hasStandIn, standInAnnotation } from '../../api/stand-ins.js'
import type { ValidatingWebhookConfiguration } from '../../api/types/admissionregistration-v1.js'
import type { PersistentVolume, PersistentVolumeClaim, PersistentVolumeSpec } from '../../api/types/core-v1.js'
import type { CSIDriver } from '../../api/types/storage-v1.js'
import { noProvisioner, storageProvisionerAnnotation } from '../../api/well-known.js'
import { migratedProvisioners } from '../../controllers/persistent-volume-binder/claim-step.js'
import { readsRedactedField } from '../policies/expressions.js'
import { addedFor, controllerPermissions } from './added-objects.js'
import { withAttachments } from './attachments.js'

/** The provisioners of the in-tree disks that Kubernetes attaches through a CSI driver (KEP-625). */
const inTreeDisks = [
  ['awsElasticBlockStore', 'kubernetes.io/aws-ebs'],
  ['azureDisk', 'kubernetes.io/azure-disk'],
  ['cinder', 'kubernetes.io/cinder'],
  ['gcePersistentDisk', 'kubernetes.io/gce-pd'],
  ['vsphereVolume', 'kubernetes.io/vsphere-volume'],
] as const

/** The top-level domain .invalid never resolves, so even a webhook that loses its mark reaches no server. */
const otherUrl = 'https://stand-in.invalid'
const loopbackUrl = /^https:\/\/(?:localhost\.?|127(?:\.\d+){3}|\[::1])(?:[:/]|$)/

/**
 * Returns the objects with their marks, followed by the objects that the stand-ins need. Unchanged objects keep their identity. Pass all
 * stored objects in one call, because the attachments follow from the pods, PVCs, PVs and Nodes together.
 */
export function withStandIns(objects: readonly UnknownObject[]): UnknownObject[] {
  const hasCapacities = objects.some(({ kind }) => kind === 'CSIStorageCapacity')
  const result = withAttachments(objects.map((object) => withStandIn(object, hasCapacities) as UnknownObject))
  const storage = result.find((object) => hasStandIn(object) && !object.kind?.endsWith('WebhookConfiguration'))
  if (!storage) return result
  const missing = controllerPermissions.filter(
    (own) => !objects.some(({ kind, metadata }) => kind === own.kind && metadata.name === own.metadata.name),
  )
  return [...result, ...missing.map((object) => addedFor(storage, object))]
}

function withStandIn(object: UnknownObject, hasCapacities: boolean): KubeObject {
  switch (`${object.apiVersion}/${object.kind}`) {
    case 'admissionregistration.k8s.io/v1/MutatingWebhookConfiguration':
    case 'admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration':
      return marked(withEvaluableConditions(withoutUrls(object as ValidatingWebhookConfiguration)))
    case 'storage.k8s.io/v1/StorageClass':
      return object.provisioner === noProvisioner ? object : marked(object)
    case 'storage.k8s.io/v1/CSIDriver':
      return marked(hasCapacities ? object : withoutCapacityTracking(object as unknown as CSIDriver))
    case 'v1/PersistentVolume':
      return simulatedVolume(object as PersistentVolume)
    case 'v1/PersistentVolumeClaim':
      return isUnprovisioned(object as PersistentVolumeClaim) ? marked(object, 'false') : object
    default:
      return object
  }
}

function marked<T extends KubeObject>(object: T, value = 'true'): T {
  const { metadata } = object
  if (metadata.annotations?.[standInAnnotation] === value) return object
  return { ...object, metadata: { ...metadata, annotations: { ...metadata.annotations, [standInAnnotation]: value } } }
}

/** A URL can contain a token. */
function withoutUrls(configuration: ValidatingWebhookConfiguration): ValidatingWebhookConfiguration {
  const webhooks = configuration.webhooks?.map((webhook) => {
    const url = webhook.clientConfig?.url
    if (!url || url === controlPlaneUrl) return webhook
    return { ...webhook, clientConfig: { url: loopbackUrl.test(url) ? controlPlaneUrl : otherUrl } }
  })
  return webhooks ? { ...configuration, webhooks } : configuration
}

/** A condition on a placeholder could exempt a request that the source sends to the webhook, so it counts as met. */
function withEvaluableConditions(configuration: ValidatingWebhookConfiguration): ValidatingWebhookConfiguration {
  const webhooks = configuration.webhooks?.map((webhook) => {
    const matchConditions = webhook.matchConditions?.filter(({ expression }) => !readsRedactedField(expression))
    return matchConditions ? { ...webhook, matchConditions } : webhook
  })
  return webhooks ? { ...configuration, webhooks } : configuration
}

/** Without CSIStorageCapacity objects, the scheduler would find no room for the driver's volumes on any node. */
function withoutCapacityTracking(driver: CSIDriver): CSIDriver {
  return driver.spec?.storageCapacity ? { ...driver, spec: { ...driver.spec, storageCapacity: false } } : driver
}

/** Returns whether the source's provisioner has left the PVC without a volume. The copy must not be healthier than its source. */
function isUnprovisioned({ metadata, spec }: PersistentVolumeClaim): boolean {
  return Boolean(metadata.uid && !spec?.volumeName && metadata.annotations?.[storageProvisionerAnnotation])
}

/** Returns a CSI volume with its mark and without the finalizers of its driver, and any other volume unchanged. */
function simulatedVolume(volume: PersistentVolume): PersistentVolume {
  const spec = migratedSpec(volume)
  if (!spec.csi) return volume
  const finalizers = volume.metadata.finalizers?.filter((name) => name === 'kubernetes.io/pv-protection')
  return marked({ ...volume, metadata: finalizers ? { ...volume.metadata, finalizers } : volume.metadata, spec })
}

/** Returns the spec with a CSI source in place of an in-tree disk, which Quorate's attach-detach controller would ignore. */
function migratedSpec({ metadata, spec = {} }: PersistentVolume): PersistentVolumeSpec {
  const disk = inTreeDisks.find(([field]) => spec[field])
  if (!disk) return spec
  const [field, provisioner] = disk
  const { [field]: _, ...rest } = spec
  return { ...rest, csi: { driver: migratedProvisioners[provisioner] ?? '', volumeHandle: metadata.name ?? '' } }
}
