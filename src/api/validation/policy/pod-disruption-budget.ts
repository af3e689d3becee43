/** PodDisruptionBudgets (policy/v1). */
import type { PodDisruptionBudget } from '../../types/policy-v1.js'
import { statusNumbers } from '../core/workload-template.js'
import { validateStandardConditions } from '../conditions.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { atMost100Percent, validateIntOrPercent } from '../numbers.js'
import { hasInvalidValues, validateLabelSelector } from '../selectors.js'

const policies = new Set(['AlwaysAllow', 'IfHealthyBudget'])

function validateBudget(errors: FieldErrors, { spec = {} }: PodDisruptionBudget, old?: PodDisruptionBudget): void {
  const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy } = spec
  if (minAvailable !== undefined && maxUnavailable !== undefined)
    errors.invalid('spec', spec, 'minAvailable and maxUnavailable cannot be both set')
  for (const [name, value] of [['minAvailable', minAvailable] as const, ['maxUnavailable', maxUnavailable] as const]) {
    validateIntOrPercent(errors, `spec.${name}`, value)
    atMost100Percent(errors, `spec.${name}`, value)
  }
  validateLabelSelector(errors, 'spec.selector', selector, hasInvalidValues(old?.spec?.selector) ? { anyValue: true } : {})
  errors.optionalWord('spec.unhealthyPodEvictionPolicy', unhealthyPodEvictionPolicy, policies)
}

export const podDisruptionBudgetRules: KindRules<PodDisruptionBudget> = {
  create: (errors, budget) => validateBudget(errors, budget),
  update: validateBudget,
  status(errors, { status }) {
    validateStandardConditions(errors, 'status.conditions', status?.conditions)
    if (status) statusNumbers(errors, status, 'disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods')
  },
}
