/** PodDisruptionBudgets (policy/v1). */
import type { PodDisruptionBudget } from '../../types/policy-v1.js'
import { statusNumbers } from '../core/workload-template.js'
import { validateStandardConditions } from '../conditions.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { atMost100Percent, intOrPercentFaults } from '../numbers.js'
import { hasInvalidValues, labelSelectorFaults } from '../selectors.js'

const policies = new Set(['AlwaysAllow', 'IfHealthyBudget'])

function budgetFaults(faults: FieldErrors, { spec = {} }: PodDisruptionBudget, old?: PodDisruptionBudget): void {
  const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy } = spec
  if (minAvailable !== undefined && maxUnavailable !== undefined)
    faults.invalid('spec', spec, 'minAvailable and maxUnavailable cannot be both set')
  for (const [name, value] of [['minAvailable', minAvailable] as const, ['maxUnavailable', maxUnavailable] as const]) {
    intOrPercentFaults(faults, `spec.${name}`, value)
    atMost100Percent(faults, `spec.${name}`, value)
  }
  labelSelectorFaults(faults, 'spec.selector', selector, hasInvalidValues(old?.spec?.selector) ? { anyValue: true } : {})
  faults.optionalWord('spec.unhealthyPodEvictionPolicy', unhealthyPodEvictionPolicy, policies)
}

export const podDisruptionBudgetRules: KindRules<PodDisruptionBudget> = {
  create: (faults, budget) => budgetFaults(faults, budget),
  update: budgetFaults,
  status(faults, { status }) {
    validateStandardConditions(faults, 'status.conditions', status?.conditions)
    if (status) statusNumbers(faults, status, 'disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods')
  },
}
