/** Decides for each kind whether a status update can change metadata, like PrepareForUpdate in upstream's status strategies. */
import { cloneJson } from '../../api/clone-json.js'
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { copyObject } from './copy-object.js'

interface Kind {
  readonly group: string
  readonly resource: string
  readonly typeId?: string | undefined
}

const metadataKept = new Set([
  'admissionregistration.k8s.io/validatingadmissionpolicies',
  'apiregistration.k8s.io/apiservices',
  'certificates.k8s.io/podcertificaterequests',
  'flowcontrol.apiserver.k8s.io/flowschemas',
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations',
  'networking.k8s.io/servicecidrs',
  'resource.k8s.io/devicetaintrules',
  'resource.k8s.io/resourceclaims',
  'storage.k8s.io/csinodes',
  'storage.k8s.io/volumeattachments',
  'storagemigration.k8s.io/storageversionmigrations',
])

/**
 * Returns true if a status update can neither change nor own metadata. For other kinds, it can write labels, annotations and finalizers.
 */
export function writesStatusAlone({ group, resource, typeId }: Kind): boolean {
  return typeId === 'custom' || metadataKept.has(`${group}/${resource}`)
}

const userFields = ['labels', 'annotations', 'finalizers', 'ownerReferences'] as const

/** Restores the metadata that a subresource cannot change, like ResetObjectMetaForStatus upstream. */
export function resetMetadata(object: KubeObject, old: KubeObject): void {
  restoreFields(object, old, ['deletionTimestamp', 'selfLink', ...userFields])
}

function restoreFields({ metadata }: KubeObject, old: KubeObject, names: readonly (keyof KubeObject['metadata'])[]): void {
  for (const name of names) {
    if (old.metadata[name] === undefined) delete metadata[name]
    else Object.assign(metadata, { [name]: cloneJson(old.metadata[name]) })
  }
}

/** Returns true if a status update ignores all of the sent metadata, even a wrong UID in a patch. */
export function ignoresMetadata({ typeId, group }: Kind): boolean {
  return typeId === 'custom' || group === 'flowcontrol.apiserver.k8s.io'
}

/** Restores the stored metadata if a status update cannot change it. */
export function keepMetadata(kind: Kind, object: UnknownObject, old: UnknownObject): void {
  if (!writesStatusAlone(kind)) return
  if (kind.group === 'apiregistration.k8s.io') return restoreFields(object, old, userFields)
  if (!ignoresMetadata(kind)) return resetMetadata(object, old)
  const { managedFields } = object.metadata
  object.metadata = copyObject({ metadata: old.metadata }).metadata
  if (managedFields) object.metadata.managedFields = managedFields
  else delete object.metadata.managedFields
}
