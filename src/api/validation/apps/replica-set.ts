/** ReplicaSets (apps/v1). */
import type { ReplicaSet } from '../../types/apps-v1.js'
import { immutableField, notMoreThan, validateSelectedTemplate, statusNumbers, workloadWarnings } from '../core/workload-template.js'
import { inheritedFrom, ratchetOf } from '../core/pod-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { delegationAnnotations } from '../../scheduling-annotations.js'
import { immutableAnnotations, validateDelegation } from '../scheduling/delegation.js'

function validateReplicaSet(errors: FieldErrors, { metadata, spec }: ReplicaSet, old?: ReplicaSet): void {
  errors.nonNegative('spec.replicas', spec?.replicas)
  errors.nonNegative('spec.minReadySeconds', spec?.minReadySeconds)
  const tolerated = old ? ratchetOf(old.spec?.template?.spec) : inheritedFrom('Deployment', metadata)
  validateSelectedTemplate(errors, 'spec', spec ?? {}, { owner: 'ReplicaSet', ...tolerated })
}

export const replicaSetRules: KindRules<ReplicaSet> = {
  create(errors, set) {
    validateReplicaSet(errors, set)
    validateDelegation(errors, 'metadata', set)
  },
  update(errors, set, old) {
    validateReplicaSet(errors, set, old)
    immutableAnnotations(errors, delegationAnnotations, set, old)
    immutableField(errors, 'spec.selector', set.spec?.selector, old.spec?.selector)
  },
  status(errors, set, old) {
    immutableAnnotations(errors, delegationAnnotations, set, old)
    const given = set.status ?? { replicas: 0 }
    statusNumbers(
      errors,
      given,
      'replicas',
      'fullyLabeledReplicas',
      'readyReplicas',
      'availableReplicas',
      'observedGeneration',
      'terminatingReplicas',
    )
    notMoreThan(errors, given, 'replicas', 'fullyLabeledReplicas', 'readyReplicas', 'availableReplicas')
    notMoreThan(errors, given, 'readyReplicas', 'availableReplicas')
  },
  warnings: workloadWarnings,
}
