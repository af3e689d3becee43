/** Leases (coordination.k8s.io/v1). */
import type { Lease } from '../../types/coordination-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { sameRules } from '../kind-rules.js'

function validateLease(errors: FieldErrors, { spec = {} }: Lease): void {
  const { leaseDurationSeconds: duration, leaseTransitions } = spec
  if (duration !== undefined && duration <= 0) errors.invalid('spec.leaseDurationSeconds', duration, 'must be greater than 0')
  errors.nonNegative('spec.leaseTransitions', leaseTransitions)
}

export const leaseRules = sameRules(validateLease)
