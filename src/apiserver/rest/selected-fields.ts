/**
 * Maps field selectors from the request version to the storage version, and rejects the fields that upstream does not support for a kind.
 */
import type { FieldRequirement } from '../../api/selectors/field.js'
import { badRequest } from '../../api/status.js'
import type { ServedResource } from '../registry/resource.js'

const referenceMembers = ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath']

/** Maps the selectable fields of events.k8s.io/v1 to those of core/v1, the storage version. */
const ofEvents: Readonly<Record<string, string>> = {
  ...Object.fromEntries(referenceMembers.map((name) => [`regarding.${name}`, `involvedObject.${name}`])),
  reportingController: 'reportingComponent',
  reason: 'reason',
  type: 'type',
  'metadata.name': 'metadata.name',
  'metadata.namespace': 'metadata.namespace',
}

/** Cluster-scoped resources that reject metadata.namespace. For the others, its value is empty. */
const withoutNamespace = new Set([
  '/namespaces',
  '/nodes',
  'certificates.k8s.io/certificatesigningrequests',
  'certificates.k8s.io/clustertrustbundles',
  'certificates.k8s.io/podcertificaterequests',
  'resource.k8s.io/resourceslices',
])

/** Throws BadRequest for a field that is not selectable in this version. */
export function selectedFields(served: ServedResource, requirements: readonly FieldRequirement[]): readonly FieldRequirement[] {
  if (requirements.length === 0) return requirements
  const { info, stored } = served
  const key = `${info.group}/${info.resource}`
  const knowsNamespace = info.typeId === 'custom' ? info.namespaced : !withoutNamespace.has(key)
  const ownFields = info.typeId === 'custom' ? (info.selectableFields ?? []) : stored.cacher.layout.fieldNames
  return requirements.map((requirement) => {
    const named = key === 'events.k8s.io/events' ? ofEvents[requirement.field] : requirement.field
    // Old clients send spec.host.
    const field = key === '/pods' && named === 'spec.host' ? 'spec.nodeName' : named
    const isKnown = field === 'metadata.name' || (field === 'metadata.namespace' ? knowsNamespace : ownFields.includes(field ?? ''))
    if (field === undefined || !isKnown) throw badRequest(unsupportedFieldMessage(info, requirement.field, ownFields.length > 0))
    return { ...requirement, field }
  })
}

/** Returns upstream's message for an unsupported field, which varies by kind. */
function unsupportedFieldMessage(
  { group, version, resource, kind, typeId }: ServedResource['info'],
  field: string,
  hasOwn: boolean,
): string {
  if (resource === 'jobs' && group === 'batch') return `field label ${JSON.stringify(field)} not supported for Job`
  if (resource === 'resourceslices' && group === 'resource.k8s.io')
    return `field label not supported for ${group}/${version}, Kind=${kind}: ${field}`
  if (hasOwn || typeId === 'custom') return `field label not supported: ${field}`
  return `${JSON.stringify(field)} is not a known field selector: only "metadata.name", "metadata.namespace"`
}
