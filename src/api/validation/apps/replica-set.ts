/** ReplicaSets (apps/v1). */
import type { ReplicaSet } from '../../types/apps-v1.js'
import { immutableField, notMoreThan, selectedTemplateFaults, statusNumbers, workloadWarnings } from '../core/workload-template.js'
import { inheritedFrom, ratchetOf } from '../core/pod-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'

function replicaSetFaults(faults: FieldErrors, { metadata, spec }: ReplicaSet, old?: ReplicaSet): void {
  faults.nonNegative('spec.replicas', spec?.replicas)
  faults.nonNegative('spec.minReadySeconds', spec?.minReadySeconds)
  const tolerated = old ? ratchetOf(old.spec?.template?.spec) : inheritedFrom('Deployment', metadata)
  selectedTemplateFaults(faults, 'spec', spec ?? {}, { owner: 'ReplicaSet', ...tolerated })
}

export const replicaSetRules: KindRules<ReplicaSet> = {
  create: (faults, set) => replicaSetFaults(faults, set),
  update(faults, set, old) {
    replicaSetFaults(faults, set, old)
    immutableField(faults, 'spec.selector', set.spec?.selector, old.spec?.selector)
  },
  status(faults, { status }) {
    const given = status ?? { replicas: 0 }
    statusNumbers(
      faults,
      given,
      'replicas',
      'fullyLabeledReplicas',
      'readyReplicas',
      'availableReplicas',
      'observedGeneration',
      'terminatingReplicas',
    )
    notMoreThan(faults, given, 'replicas', 'fullyLabeledReplicas', 'readyReplicas', 'availableReplicas')
    notMoreThan(faults, given, 'readyReplicas', 'availableReplicas')
  },
  warnings: workloadWarnings,
}
