/** Lists the equivalent versions of a request, so that a rule for one version can match a request in another. */
import type { GroupVersionKind, GroupVersionResource } from '../../../api/object.js'
import type { ServedResource } from '../../registry/resource.js'
import type { AdmissionRequest } from '../admission.js'

/** Looks up served resources, which change as CRDs are added and removed. */
export interface ResourceCatalog {
  find(of: GroupVersionResource): ServedResource | undefined
  all(): Iterable<ServedResource>
  onChange(fn: () => void): void
}

/** The resource and kind of a request in the version that a rule matched. */
export interface RequestView {
  readonly resource: GroupVersionResource
  readonly kind: GroupVersionKind
  /** Is undefined if the request carries another kind than its resource, such as a Scale, which is never converted. */
  readonly versions?: { readonly requested: ServedResource; readonly matched: ServedResource }
}

/** Returns the view of the version that the client used. */
export function directView({ resource, kind }: AdmissionRequest, catalog: ResourceCatalog): RequestView {
  const served = catalog.find(resource)
  return served && isOwnKind(served, kind) ? { resource, kind, versions: { requested: served, matched: served } } : { resource, kind }
}

/** Returns the views of all other versions that have the subresource. A CRD's versions count even if they are not served. */
export function otherViews(request: AdmissionRequest, catalog: ResourceCatalog): RequestView[] {
  const requested = catalog.find(request.resource)
  if (!requested) return []
  const { defined, versions } = requested.stored
  return [...(defined ?? versions).values()].flatMap((matched): RequestView[] => {
    const { group, version, kind, subresources } = matched.info
    if (group === request.resource.group && version === request.resource.version) return []
    if (request.subresource && !subresources.has(request.subresource)) return []
    const resource = { group, version, resource: matched.info.resource }
    if (!isOwnKind(requested, request.kind)) return [{ resource, kind: request.kind }]
    return [{ resource, kind: { group, version, kind }, versions: { requested, matched } }]
  })
}

function isOwnKind({ info }: ServedResource, { group, kind }: GroupVersionKind): boolean {
  return info.group === group && info.kind === kind
}
