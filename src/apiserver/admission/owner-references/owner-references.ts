import { apiVersionOf, type UnknownObject } from '../../../api/object.js'
import { sameJson } from '../../../api/same-json.js'
import type { OwnerReference } from '../../../api/types/meta-v1.js'
import type { Attributes } from '../../authz/authorizer.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden, resourceText } from '../plugin.js'

type ResourceAttributes = NonNullable<Attributes['resource']>

/**
 * Protects ownerReferences, which control garbage collection. Changing an object's owners needs permission to delete it. Setting
 * blockOwnerDeletion needs permission to update the owner's finalizers. The plugin is off by default, but some distributions enable it.
 */
export function ownerReferencesPermissionEnforcement({ authorizer, resources }: AdmissionDeps): AdmissionPlugin {
  const require = async (request: AdmissionRequest, verb: string, resource: ResourceAttributes, why: string) => {
    const { outcome, reason, error = '<nil>' } = await authorizer.authorize({ user: request.user, verb, resource })
    if (outcome !== 'allow') throw admissionForbidden(request, `${why}: ${reason}, ${error}`)
  }
  return {
    name: 'OwnerReferencesPermissionEnforcement',
    handles: (operation, resource, subresource) =>
      (operation === 'CREATE' || operation === 'UPDATE') && resourceText(resource, subresource) !== 'pods/status',
    async validate(request) {
      const { namespace, name, subresource } = request
      const [now, before] = [ownersOf(request.object), ownersOf(request.oldObject)]
      if (sameJson(now, before)) return
      const itself = { ...request.resource, subresource, namespace, name }
      // Owners on a new object cannot cause another user's object to be deleted.
      if (request.oldObject) await require(request, 'delete', itself, "cannot set an ownerRef on a resource you can't delete")
      for (const { apiVersion, kind, name: owner } of newlyBlocking(now, before)) {
        const served = [...resources.all()].filter(({ info }) => info.kind === kind && apiVersionOf(info) === apiVersion)
        if (served.length === 0) {
          const why = `no matches for kind "${kind}" in version "${apiVersion}"`
          const where = `APIVersion ${apiVersion} Kind ${kind}`
          throw admissionForbidden(
            request,
            `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for ${where}: ${why}`,
          )
        }
        for (const { info } of served) {
          const { group, version, resource, namespaced } = info
          const finalizers = { group, version, resource, subresource: 'finalizers', namespace: namespaced ? namespace : '', name: owner }
          const why = "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on"
          await require(request, 'update', finalizers, why)
        }
      }
    },
  }
}

const ownersOf = (object: UnknownObject | undefined): readonly OwnerReference[] => object?.metadata.ownerReferences ?? []

function newlyBlocking(now: readonly OwnerReference[], before: readonly OwnerReference[]): readonly OwnerReference[] {
  const blocked = new Set(before.filter(({ blockOwnerDeletion }) => blockOwnerDeletion).map(({ uid }) => uid))
  return now.filter(({ blockOwnerDeletion, uid }) => blockOwnerDeletion && !blocked.has(uid))
}
