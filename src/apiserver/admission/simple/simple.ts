import { allContainers } from '../../../api/pods/containers.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { on, refused } from '../plugin.js'

/** Plugins of upstream that are off by default and have one rule each. */

export const alwaysAdmit: AdmissionPlugin = { name: 'AlwaysAdmit', handles: () => false }

export const alwaysDenyAll: AdmissionPlugin = {
  name: 'AlwaysDeny',
  handles: () => true,
  validate(request) {
    throw refused(request, 'admission control is denying all modifications')
  },
}

/** Private images stay private on a shared node: each start asks the image's registry whether the pod may have it. */
export const alwaysPullImages: AdmissionPlugin = {
  name: 'AlwaysPullImages',
  handles: on(['CREATE', 'UPDATE'], 'pods'),
  mutate(request) {
    const { spec } = request.object as unknown as Pod
    if (!hasNewImages(request)) return
    for (const container of allContainers(spec)) container.imagePullPolicy = 'Always'
    for (const { image } of spec?.volumes ?? []) if (image) image.pullPolicy = 'Always'
  },
  // A mutating policy or webhook has the last word in the second round of mutation.
  validate(request) {
    const { spec } = request.object as unknown as Pod
    if (!hasNewImages(request)) return
    const policies = [
      ...allContainers(spec).map(({ name, imagePullPolicy }) => [`container "${name}"`, imagePullPolicy]),
      ...(spec?.volumes ?? []).flatMap(({ name, image }) => (image ? [[`volume "${name}"`, image.pullPolicy]] : [])),
    ]
    const other = policies.find(([, policy]) => policy !== 'Always')
    if (other) throw refused(request, `the image pull policy of ${other[0]} is "${other[1]}", but must be "Always"`)
  },
}

/** The pull policy is immutable, so an update that keeps the images must leave it alone. */
function hasNewImages({ object, oldObject }: AdmissionRequest): boolean {
  if (!oldObject) return true
  const imagesOf = (pod: unknown) => allContainers((pod as Pod).spec).map(({ image }) => image)
  const known = new Set(imagesOf(oldObject))
  return imagesOf(object).some((image) => !known.has(image))
}

/** CVE-2020-8554: external addresses let a Service take traffic that is not its own. */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  handles: on(['CREATE', 'UPDATE'], 'services'),
  validate(request) {
    const of = (object: unknown) => (object as Service | undefined)?.spec?.externalIPs ?? []
    const known = new Set(of(request.oldObject))
    if (of(request.object).some((address) => !known.has(address)))
      throw refused(request, 'Use of external IPs is denied by admission control.')
  },
}
