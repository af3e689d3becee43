/** Validates ReplicationControllers (core/v1), whose selector is a plain label map. */
import type { ReplicationController } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { ratchetOf } from './pod-template.js'
import { validateLongRunningTemplate, notMoreThan, statusNumbers, workloadWarnings } from './workload-template.js'

function validateController(errors: FieldErrors, { spec = {} }: ReplicationController, old?: ReplicationController): void {
  errors.nonNegative('spec.minReadySeconds', spec.minReadySeconds)
  const selector = Object.entries(spec.selector ?? {})
  if (selector.length === 0) errors.required('spec.selector')
  errors.nonNegative('spec.replicas', spec.replicas)
  if (!spec.template) return errors.required('spec.template')
  const labels = spec.template.metadata?.labels
  if (selector.some(([key, value]) => labels?.[key] !== value))
    errors.invalid('spec.template.metadata.labels', labels ?? {}, '`selector` does not match template `labels`')
  validateLongRunningTemplate(errors, 'spec.template', spec.template, {
    owner: 'ReplicationController',
    ...ratchetOf(old?.spec?.template?.spec),
  })
}

export const replicationControllerRules: KindRules<ReplicationController> = {
  create: (errors, controller) => validateController(errors, controller),
  update: validateController,
  status(errors, { status }) {
    const given = status ?? { replicas: 0 }
    statusNumbers(errors, given, 'replicas', 'fullyLabeledReplicas', 'readyReplicas', 'availableReplicas', 'observedGeneration')
    notMoreThan(errors, given, 'replicas', 'fullyLabeledReplicas', 'readyReplicas', 'availableReplicas')
    notMoreThan(errors, given, 'readyReplicas', 'availableReplicas')
  },
  warnings: workloadWarnings,
}
