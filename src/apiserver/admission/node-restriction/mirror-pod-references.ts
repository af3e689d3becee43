/** Keeps a node from gaining access to API objects through a mirror pod. A volume type that is not listed here is rejected. */
import { podReferences } from '../../../api/pods/references.js'
import type { Pod, Volume, VolumeProjection } from '../../../api/types/core-v1.js'
import type { AdmissionRequest } from '../admission.js'
import { admissionForbidden } from '../plugin.js'

/** The volume types that need no API object, apart from the Secrets that `podReferences` finds. */
const selfContained: readonly (keyof Volume)[] = [
  'awsElasticBlockStore',
  'azureDisk',
  'cephfs',
  'cinder',
  'downwardAPI',
  'emptyDir',
  'fc',
  'flexVolume',
  'flocker',
  'gcePersistentDisk',
  'gitRepo',
  'hostPath',
  'image',
  'iscsi',
  'nfs',
  'photonPersistentDisk',
  'portworxVolume',
  'quobyte',
  'rbd',
  'scaleIO',
  'storageos',
  'vsphereVolume',
]

/** The resource that each type references, as upstream's errors name it. */
const volumeReferences = new Map<keyof Volume, string>([
  ['azureFile', 'secrets (via azureFile volumes)'],
  ['configMap', 'configmaps (via configmap volumes)'],
  ['csi', 'csidrivers (via CSI volumes)'],
  ['ephemeral', 'persistentvolumeclaims (via ephemeral volumes)'],
  ['glusterfs', 'endpoints (via glusterFS volumes)'],
  ['persistentVolumeClaim', 'persistentvolumeclaims'],
  ['secret', 'secrets (via secret volumes)'],
])

const projectionReferences = new Map<keyof VolumeProjection, string>([
  ['clusterTrustBundle', 'clustertrustbundles'],
  ['configMap', 'configmaps (via projected volumes)'],
  ['podCertificate', 'podcertificates'],
  ['secret', 'secrets (via projected volumes)'],
  ['serviceAccountToken', 'serviceaccounts (via projected volumes)'],
])

/** Throws Forbidden if the pod references any API object. */
export function checkMirrorPodReferences(node: string, request: AdmissionRequest, pod: Pod): void {
  const references = (resource: string): Error =>
    admissionForbidden(request, `node "${node}" can not create pods that reference ${resource}`)
  const unknown = (part: string): Error => admissionForbidden(request, `error checking mirror pod for API references: unknown ${part}`)
  const named = podReferences(pod)
  if (named.serviceAccount) throw references('serviceaccounts')
  if (named.secrets.size > 0) throw references('secrets')
  if (named.configMaps.size > 0) throw references('configmaps')
  if (pod.spec?.resourceClaims?.length) throw references('resourceclaims')
  for (const volume of pod.spec?.volumes ?? []) {
    for (const [type, resource] of volumeReferences) if (volume[type]) throw references(resource)
    for (const source of volume.projected?.sources ?? []) {
      for (const [type, resource] of projectionReferences) if (source[type]) throw references(resource)
      if (!source.downwardAPI) throw unknown(`source for projected volume "${volume.name}"`)
    }
    if (!volume.projected && !selfContained.some((type) => volume[type])) throw unknown(`volume type for volume "${volume.name}"`)
  }
}
