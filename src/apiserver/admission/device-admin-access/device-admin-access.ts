import type { ResourceClaim, ResourceClaimTemplate } from '../../../api/types/resource-v1.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { type FieldError, invalid } from '../../../api/status.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { nameOf, on } from '../plugin.js'

const label = 'resource.kubernetes.io/admin-access'

/** Allows admin access to devices only in namespaces that have the admin-access label (KEP-5018). This plugin cannot be disabled. */
export function deviceAdminAccess(access: ServerAccess): AdmissionPlugin {
  const namespaces = access.client.resource<Namespace>(resources.namespaces)
  return {
    name: 'DeviceAdminAccess',
    handles: on(
      ['CREATE', 'UPDATE'],
      'resourceclaims.resource.k8s.io',
      'resourceclaims/status.resource.k8s.io',
      'resourceclaimtemplates.resource.k8s.io',
    ),
    async validate(request) {
      const field = fieldOf(request)
      if (field === undefined) return
      // Bypass the cache, because the label may have just been added.
      const { metadata } = await namespaces.get('', request.namespace)
      if (metadata.labels?.[label] === 'true') return
      const detail = `admin access to devices requires the \`${label}: true\` label on the containing namespace`
      const error: FieldError = { reason: 'FieldValueForbidden', path: field, detail }
      throw invalid(request.kind, nameOf(request), [error])
    },
  }
}

/** Returns the path of the first field that requests admin access. The spec is checked only on creation. */
function fieldOf({ object, oldObject, subresource, operation, resource }: AdmissionRequest): string | undefined {
  if (subresource === 'status') {
    const index = adminResultIndex(object)
    // An allocated claim must stay updatable after the namespace loses the label.
    return index < 0 || adminResultIndex(oldObject) >= 0 ? undefined : `status.allocation.devices.results[${index}].adminAccess`
  }
  if (operation !== 'CREATE') return undefined
  const isTemplate = resource.resource === 'resourceclaimtemplates'
  const spec = isTemplate ? (object as unknown as ResourceClaimTemplate).spec?.spec : (object as unknown as ResourceClaim).spec
  const index = (spec?.devices?.requests ?? []).findIndex(({ exactly }) => exactly?.adminAccess)
  return index < 0 ? undefined : `spec.devices.requests[${index}].adminAccess`
}

function adminResultIndex(claim: unknown): number {
  return ((claim as ResourceClaim).status?.allocation?.devices?.results ?? []).findIndex(({ adminAccess }) => adminAccess)
}
