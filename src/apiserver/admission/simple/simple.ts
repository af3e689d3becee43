import { allContainers } from '../../../api/pods/containers.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { on, admissionForbidden } from '../plugin.js'

/** Small upstream plugins that are disabled by default. */

export const alwaysAdmit: AdmissionPlugin = { name: 'AlwaysAdmit', handles: () => false }

export const alwaysDenyAll: AdmissionPlugin = {
  name: 'AlwaysDeny',
  handles: () => true,
  validate(request) {
    throw admissionForbidden(request, 'admission control is denying all modifications')
  },
}

/** Protects private images on a shared node by making the registry check each pod's credentials. */
export const alwaysPullImages: AdmissionPlugin = {
  name: 'AlwaysPullImages',
  handles: on(['CREATE', 'UPDATE'], 'pods'),
  mutate(request) {
    const { spec } = request.object as unknown as Pod
    if (!hasNewImages(request)) return
    for (const container of allContainers(spec)) container.imagePullPolicy = 'Always'
    for (const { image } of spec?.volumes ?? []) if (image) image.pullPolicy = 'Always'
  },
  // Check again, because a policy or webhook can change the pull policy after this plugin's last mutation.
  validate(request) {
    const { spec } = request.object as unknown as Pod
    if (!hasNewImages(request)) return
    const policies = [
      ...allContainers(spec).map(({ name, imagePullPolicy }) => [`container "${name}"`, imagePullPolicy]),
      ...(spec?.volumes ?? []).flatMap(({ name, image }) => (image ? [[`volume "${name}"`, image.pullPolicy]] : [])),
    ]
    const other = policies.find(([, policy]) => policy !== 'Always')
    if (other) throw admissionForbidden(request, `the image pull policy of ${other[0]} is "${other[1]}", but must be "Always"`)
  },
}

/** The pull policy is immutable, so an update that keeps the images must leave it alone. */
function hasNewImages({ object, oldObject }: AdmissionRequest): boolean {
  if (!oldObject) return true
  const imagesOf = (pod: unknown) => allContainers((pod as Pod).spec).map(({ image }) => image)
  const known = new Set(imagesOf(oldObject))
  return imagesOf(object).some((image) => !known.has(image))
}

/** Rejects new externalIPs, which would let a Service intercept other traffic (CVE-2020-8554). */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  handles: on(['CREATE', 'UPDATE'], 'services'),
  validate(request) {
    const of = (object: unknown) => (object as Service | undefined)?.spec?.externalIPs ?? []
    const known = new Set(of(request.oldObject))
    if (of(request.object).some((address) => !known.has(address)))
      throw admissionForbidden(request, 'Use of external IPs is denied by admission control.')
  },
}
