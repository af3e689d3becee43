/** Templates of pods, in workloads and alone (core/v1). */
import type { PodSpec, PodTemplate, PodTemplateSpec } from '../../types/core-v1.js'
import type { ObjectMeta } from '../../types/meta-v1.js'
import { sameJson } from '../../same-json.js'
import type { KindRules } from '../kind-rules.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeAnnotations, mustBeLabels } from '../names.js'
import { hasInvalidTermValues, hasInvalidValues } from '../selectors.js'
import { validatePodAnnotation, validateProfileMatch } from './pod-annotations.js'
import { templateWarnings } from './pod-warnings.js'
import { limitsAbovePod, validatePodSpec, type PodSpecOptions } from './pod-spec.js'

export function validateTemplate(
  errors: FieldErrors,
  path: string,
  template: PodTemplateSpec | undefined,
  options: PodSpecOptions = {},
): void {
  const { metadata = {}, spec = { containers: [] } } = template ?? {}
  mustBeLabels(errors, `${path}.labels`, metadata.labels)
  mustBeAnnotations(errors, `${path}.annotations`, metadata.annotations)
  validatePodAnnotation(errors, `${path}.annotations`, metadata.annotations, spec)
  validatePodSpec(errors, `${path}.spec`, spec, options)
  validateProfileMatch(errors, `${path}.spec`, metadata.annotations, spec)
  if (spec.ephemeralContainers?.length)
    errors.forbidden(`${path}.spec.ephemeralContainers`, 'ephemeral containers not allowed in pod template')
}

/** Returns options that relax the checks that the old spec already violates. */
export function ratchetOf(old: PodSpec | undefined): PodSpecOptions {
  if (!old) return {}
  const { affinity, topologySpreadConstraints } = old
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((side) => [
    ...(side?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(side?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((weighted) => weighted.podAffinityTerm),
  ])
  const anySelectorValue = terms.some((term) => hasInvalidValues(term?.labelSelector) || hasInvalidValues(term?.namespaceSelector))
  const anySpreadSelector = topologySpreadConstraints?.some(({ labelSelector }) => hasInvalidValues(labelSelector)) ?? false
  const anyNodeValue = hasInvalidTermValues(affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution)
  const anyImageReference = old.volumes?.some(({ image }) => image && !image.reference) ?? false
  const anyInitContainerLimit = old.resources !== undefined && limitsAbovePod(old, 'initContainers').length > 0
  const anyPodNetwork = old.podNetwork !== undefined
  return { anySelectorValue, anySpreadSelector, anyNodeValue, anyImageReference, anyInitContainerLimit, anyPodNetwork }
}

/**
 * A Deployment or CronJob that an earlier release stored can have an image volume without a reference, for a webhook to fill in. It keeps
 * working only if its controller can still copy that template. The registry checks the stored controller (inherited-image-volumes.ts).
 */
export function inheritedFrom(kind: 'Deployment' | 'CronJob', { ownerReferences }: ObjectMeta): PodSpecOptions {
  return ownerReferences?.some((owner) => owner.controller && owner.kind === kind) ? { anyImageReference: true } : {}
}

export const podTemplateRules: KindRules<PodTemplate> = {
  create: (errors, { template }) => validateTemplate(errors, 'template', template),
  warnings: ({ template }, old) => (old && sameJson(template, old.template) ? [] : templateWarnings('template', template)),
  update: (errors, { template }, old) => validateTemplate(errors, 'template', template, ratchetOf(old.template?.spec)),
}
