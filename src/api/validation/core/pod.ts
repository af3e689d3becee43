/** Validates pods (core/v1). */
import { allContainers } from '../../pods/containers.js'
import { isMirrorPod } from '../../pods/pod-state.js'
import type { Pod, PodSpec } from '../../types/core-v1.js'
import { configMirrorAnnotation } from '../../well-known.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { validatePaddedImages } from './containers.js'
import { validatePodAnnotation, podAnnotationUpdate, validateProfileMatch } from './pod-annotations.js'
import { validatePodResize } from './pod-resize.js'
import { validatePodSpec } from './pod-spec.js'
import { validatePodStatus } from './pod-status.js'
import { ratchetOf } from './pod-template.js'
import { podWarnings } from './pod-warnings.js'
import { validatePodUpdate } from './pod-update.js'
import { addressWarnings } from '../warnings.js'
import { sameJson } from '../../same-json.js'

const empty: PodSpec = { containers: [] }

function validatePod(errors: FieldErrors, pod: Pod, old?: Pod): void {
  const { metadata, spec = empty } = pod
  validatePodAnnotation(errors, 'metadata.annotations', metadata.annotations, spec, old?.metadata.annotations)
  const isMirror = metadata.annotations?.[configMirrorAnnotation] !== undefined
  validatePodSpec(errors, 'spec', spec, {
    isPod: true,
    isMirror,
    ...(metadata.name ? { podName: metadata.name } : {}),
    ...ratchetOf(old?.spec),
  })
  if (isMirror && spec.resourceClaims?.length) errors.forbidden('[]', 'static pods do not support resource claims')
  if (!spec.serviceAccountName)
    for (const [i, { projected }] of (spec.volumes ?? []).entries())
      for (const [j, { serviceAccountToken }] of (projected?.sources ?? []).entries())
        if (serviceAccountToken)
          errors.forbidden(
            `spec.volumes[${i}].projected.sources[${j}].serviceAccountToken`,
            'must not be specified when serviceAccountName is not set',
          )
  validatePaddedImages(errors, 'spec.containers', spec.containers)
  validatePaddedImages(errors, 'spec.initContainers', spec.initContainers)
}

/** Ephemeral containers can be added, but not changed or removed (KEP-277). */
function validateEphemeralUpdate(errors: FieldErrors, pod: Pod, old: Pod): void {
  if (isMirrorPod(old)) return errors.forbidden('[]', 'static pods do not support ephemeral containers')
  validatePod(errors, pod, old)
  podAnnotationUpdate(errors, 'metadata.annotations', pod.metadata.annotations, old.metadata.annotations)
  const byName = new Map((pod.spec?.ephemeralContainers ?? []).map((container) => [container.name, container]))
  for (const before of old.spec?.ephemeralContainers ?? []) {
    const now = byName.get(before.name)
    if (!now) errors.forbidden('spec.ephemeralContainers', `existing ephemeral containers "${before.name}" may not be removed\n`)
    else if (!sameJson(now, before))
      errors.forbidden('spec.ephemeralContainers', `existing ephemeral containers "${before.name}" may not be changed\n`)
  }
  validateReusedNames(errors, pod, old)
}

/** The kubelet identifies containers by name, so a new container cannot take the name of a status that is still reported. */
function validateReusedNames(errors: FieldErrors, pod: Pod, { spec, status = {} }: Pod): void {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status
  const leftOver = new Set([...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].map(({ name }) => name))
  for (const { name } of allContainers(spec)) leftOver.delete(name)
  for (const [i, { name }] of (pod.spec?.ephemeralContainers ?? []).entries())
    if (leftOver.has(name))
      errors.forbidden(
        `spec.ephemeralContainers[${i}].name`,
        `a status for container "${name}" is still present; the name may not be reused until the previous container's status is removed`,
      )
}

export const podRules: KindRules<Pod> = {
  create(errors, pod) {
    validatePod(errors, pod)
    const { spec = empty } = pod
    if (spec.ephemeralContainers?.length) errors.forbidden('spec.ephemeralContainers', 'cannot be set on create')
    if (spec.nodeName && spec.schedulingGates?.length)
      errors.forbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared')
    validateProfileMatch(errors, 'spec', pod.metadata.annotations, spec)
  },
  update(errors, pod, old) {
    const [annotations, before] = [pod.metadata.annotations, old.metadata.annotations]
    podAnnotationUpdate(errors, 'metadata.annotations', annotations, before)
    // An unchanged spec was validated before.
    if (sameJson(pod.spec, old.spec)) return validatePodAnnotation(errors, 'metadata.annotations', annotations, pod.spec ?? empty, before)
    validatePod(errors, pod, old)
    validatePodUpdate(errors, pod.spec ?? empty, old.spec ?? empty)
  },
  status(errors, pod, old) {
    const [annotations, before] = [pod.metadata.annotations, old.metadata.annotations]
    podAnnotationUpdate(errors, 'metadata.annotations', annotations, before)
    validatePodAnnotation(errors, 'metadata.annotations', annotations, pod.spec ?? empty, before)
    validatePodStatus(errors, pod, old)
  },
  warnings: podWarnings,
  statusWarnings: ({ status }) =>
    (['podIPs', 'hostIPs'] as const).flatMap((list) =>
      (status?.[list] ?? []).flatMap(({ ip }, i) => addressWarnings(`status.${list}[${i}].ip`, ip)),
    ),
  subresources: {
    ephemeralcontainers: validateEphemeralUpdate,
    resize(errors, pod, old) {
      if (isMirrorPod(old)) return errors.forbidden('[]', 'static pods cannot be resized')
      if (old.spec?.os?.name === 'windows') return errors.forbidden('[]', 'windows pods cannot be resized')
      validatePod(errors, pod, old)
      validatePodResize(errors, pod, old)
    },
  },
}
