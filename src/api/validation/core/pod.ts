/** Validates pods (core/v1). */
import type { Pod, PodSpec } from '../../types/core-v1.js'
import { configMirrorAnnotation } from '../../well-known.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { paddedImagesFaults } from './containers.js'
import { podAnnotationFaults, podAnnotationUpdate, profileMatchFaults } from './pod-annotations.js'
import { podResizeFaults } from './pod-resize.js'
import { podSpecFaults } from './pod-spec.js'
import { podStatusFaults } from './pod-status.js'
import { ratchetOf } from './pod-template.js'
import { podWarnings } from './pod-warnings.js'
import { podUpdateFaults } from './pod-update.js'
import { addressWarnings } from '../warnings.js'
import { sameJson } from '../../same-json.js'

const empty: PodSpec = { containers: [] }

function podFaults(faults: FieldErrors, pod: Pod, old?: Pod): void {
  const { metadata, spec = empty } = pod
  podAnnotationFaults(faults, 'metadata.annotations', metadata.annotations, spec, old?.metadata.annotations)
  podSpecFaults(faults, 'spec', spec, { isPod: true, ...(metadata.name ? { podName: metadata.name } : {}), ...ratchetOf(old?.spec) })
  if (metadata.annotations?.[configMirrorAnnotation] !== undefined && spec.resourceClaims?.length)
    faults.forbidden('[]', 'static pods do not support resource claims')
  if (!spec.serviceAccountName)
    for (const [i, { projected }] of (spec.volumes ?? []).entries())
      for (const [j, { serviceAccountToken }] of (projected?.sources ?? []).entries())
        if (serviceAccountToken)
          faults.forbidden(
            `spec.volumes[${i}].projected.sources[${j}].serviceAccountToken`,
            'must not be specified when serviceAccountName is not set',
          )
  paddedImagesFaults(faults, 'spec.containers', spec.containers)
  paddedImagesFaults(faults, 'spec.initContainers', spec.initContainers)
}

/** Ephemeral containers can be added, but not changed or removed (KEP-277). */
function ephemeralUpdateFaults(faults: FieldErrors, pod: Pod, old: Pod): void {
  if (old.metadata.annotations?.[configMirrorAnnotation] !== undefined)
    return faults.forbidden('[]', 'static pods do not support ephemeral containers')
  podFaults(faults, pod, old)
  podAnnotationUpdate(faults, 'metadata.annotations', pod.metadata.annotations, old.metadata.annotations)
  const byName = new Map((pod.spec?.ephemeralContainers ?? []).map((container) => [container.name, container]))
  for (const before of old.spec?.ephemeralContainers ?? []) {
    const now = byName.get(before.name)
    if (!now) faults.forbidden('spec.ephemeralContainers', `existing ephemeral containers "${before.name}" may not be removed\n`)
    else if (!sameJson(now, before))
      faults.forbidden('spec.ephemeralContainers', `existing ephemeral containers "${before.name}" may not be changed\n`)
  }
}

export const podRules: KindRules<Pod> = {
  create(faults, pod) {
    podFaults(faults, pod)
    const { spec = empty } = pod
    if (spec.ephemeralContainers?.length) faults.forbidden('spec.ephemeralContainers', 'cannot be set on create')
    if (spec.nodeName && spec.schedulingGates?.length)
      faults.forbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared')
    profileMatchFaults(faults, 'spec', pod.metadata.annotations, spec)
  },
  update(faults, pod, old) {
    const [annotations, before] = [pod.metadata.annotations, old.metadata.annotations]
    podAnnotationUpdate(faults, 'metadata.annotations', annotations, before)
    // An unchanged spec was validated before.
    if (sameJson(pod.spec, old.spec)) return podAnnotationFaults(faults, 'metadata.annotations', annotations, pod.spec ?? empty, before)
    podFaults(faults, pod, old)
    podUpdateFaults(faults, pod.spec ?? empty, old.spec ?? empty)
  },
  status(faults, pod, old) {
    const [annotations, before] = [pod.metadata.annotations, old.metadata.annotations]
    podAnnotationUpdate(faults, 'metadata.annotations', annotations, before)
    podAnnotationFaults(faults, 'metadata.annotations', annotations, pod.spec ?? empty, before)
    podStatusFaults(faults, pod, old)
  },
  warnings: podWarnings,
  statusWarnings: ({ status }) =>
    (['podIPs', 'hostIPs'] as const).flatMap((list) =>
      (status?.[list] ?? []).flatMap(({ ip }, i) => addressWarnings(`status.${list}[${i}].ip`, ip)),
    ),
  subresources: {
    ephemeralcontainers: ephemeralUpdateFaults,
    resize(faults, pod, old) {
      podFaults(faults, pod, old)
      podResizeFaults(faults, pod, old)
    },
  },
}
