/** Decides for each kind whether a status update can change metadata, like PrepareForUpdate in upstream's status strategies. */
import { cloneJson } from '../../api/clone-json.js'
import type { UnknownObject } from '../../api/object.js'

interface Kind {
  readonly group: string
  readonly resource: string
  readonly typeId?: string | undefined
}

const metadataKept = new Set([
  'admissionregistration.k8s.io/validatingadmissionpolicies',
  'apiregistration.k8s.io/apiservices',
  'flowcontrol.apiserver.k8s.io/flowschemas',
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations',
  'networking.k8s.io/servicecidrs',
  'resource.k8s.io/resourceclaims',
  'storage.k8s.io/volumeattachments',
])

/**
 * Returns true if a status update can neither change nor own metadata. For other kinds, it can write labels, annotations and finalizers.
 */
export function writesStatusAlone({ group, resource, typeId }: Kind): boolean {
  return typeId === 'custom' || metadataKept.has(`${group}/${resource}`)
}

/** Restores the stored metadata, except managedFields, if a status update cannot change it. */
export function keepMetadata(kind: Kind, object: UnknownObject, old: UnknownObject): void {
  if (!writesStatusAlone(kind)) return
  const { managedFields } = object.metadata
  object.metadata = cloneJson(old.metadata)
  if (managedFields) object.metadata.managedFields = managedFields
  else delete object.metadata.managedFields
}
