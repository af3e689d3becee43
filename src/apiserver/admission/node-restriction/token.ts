import { notFound } from '../../../api/status.js'
import type { TokenRequest } from '../../../api/types/authentication-v1.js'
import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from '../../../api/types/core-v1.js'
import type { CSIDriver } from '../../../api/types/storage-v1.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import type { Attributes } from '../../authz/authorizer.js'
import { liveObject } from '../../live-objects.js'
import type { AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden } from '../plugin.js'

/** Quorate's own verb on `serviceaccounts/token`, with which a compact node gets tokens for the add-ons that it runs as static pods. */
export const nodeBoundTokenVerb = 'request-node-bound-token'

/** A kubelet gets tokens bound to its own pods only, for audiences that those pods ask for (KEP-4412). */
export async function checkTokenRequest(
  { access, authorizer }: Pick<AdmissionDeps, 'access' | 'authorizer'>,
  node: string,
  request: AdmissionRequest,
): Promise<void> {
  const { spec } = request.object as unknown as TokenRequest
  const ref = spec?.boundObjectRef
  if (ref?.kind === 'Node' && ref.name === node && !spec?.audiences?.length) {
    const { outcome } = await authorizer.authorize(aboutNodeBinding(request))
    if (outcome === 'allow') return
  }
  if (!ref || ref.apiVersion !== 'v1' || ref.kind !== 'Pod' || !ref.name)
    throw admissionForbidden(request, `node requested token not bound to a pod`)
  if (!ref.uid) throw admissionForbidden(request, `node requested token with a pod binding without a uid`)
  const pod = await liveObject<Pod>(access, resources.pods)(request.namespace, ref.name)
  if (!pod) throw notFound({ group: '', resource: 'pod' }, ref.name)
  if (pod.metadata.uid !== ref.uid)
    throw admissionForbidden(request, `the UID of pod "${ref.name}" does not match the UID in the bound object reference`)
  if (pod.spec?.nodeName !== node) throw admissionForbidden(request, `node requested token bound to a pod scheduled on a different node`)
  const [audience = '', ...more] = spec?.audiences ?? []
  if (more.length > 0) throw admissionForbidden(request, `node may only request 0 or 1 audiences`)
  if (audiencesOf(access, pod).has(audience)) return
  const { outcome } = await authorizer.authorize(aboutAudience(request, audience))
  if (outcome !== 'allow')
    throw admissionForbidden(request, `${request.user.name} is not authorized to request tokens for audience ${JSON.stringify(audience)}`)
}

function aboutNodeBinding({ user, resource, namespace, name }: AdmissionRequest): Attributes {
  const { group, version } = resource
  return {
    user,
    verb: nodeBoundTokenVerb,
    resource: { group, version, resource: 'serviceaccounts', subresource: 'token', namespace, name },
  }
}

/** Returns the attributes that authorize an additional audience. The resource is the audience, and the name is the ServiceAccount. */
function aboutAudience({ user, resource, namespace, name }: AdmissionRequest, audience: string): Attributes {
  const { group, version } = resource
  return {
    user,
    verb: 'request-serviceaccounts-token-audience',
    resource: { group, version, resource: audience, subresource: '', namespace, name },
  }
}

/** Returns the token audiences that the pod's volumes request. An empty string means the API server's audience. */
function audiencesOf(access: ServerAccess, pod: Pod): ReadonlySet<string> {
  const drivers = access.lister<CSIDriver>(resources.csiDrivers)
  const found = new Set<string>()
  for (const volume of pod.spec?.volumes ?? []) {
    for (const source of volume.projected?.sources ?? [])
      if (source.serviceAccountToken) found.add(source.serviceAccountToken.audience ?? '')
    const driver = driverOf(access, pod, volume)
    for (const request of (driver ? drivers.get(driver) : undefined)?.spec?.tokenRequests ?? []) found.add(request.audience ?? '')
  }
  return found
}

/** Returns the CSI driver of an inline volume, or of the PV that is bound to the volume's PVC. */
function driverOf(access: ServerAccess, pod: Pod, volume: Volume): string | undefined {
  if (volume.csi) return volume.csi.driver
  const claimName = volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : undefined)
  if (!claimName) return undefined
  const claim = access.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(`${pod.metadata.namespace}/${claimName}`)
  const volumeName = claim?.spec?.volumeName
  return volumeName ? access.lister<PersistentVolume>(resources.persistentVolumes).get(volumeName)?.spec?.csi?.driver : undefined
}
