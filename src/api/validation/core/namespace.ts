/** Namespaces (core/v1). */
import type { Namespace } from '../../types/core-v1.js'
import type { KindRules } from '../kind-rules.js'
import { validateFinalizer } from '../metadata.js'

export const namespaceRules: KindRules<Namespace> = {
  create(errors, { spec }) {
    for (const finalizer of spec?.finalizers ?? []) validateFinalizer(errors, 'spec.finalizers', finalizer)
  },
  update() {},
  status(errors, { metadata, status }) {
    // Upstream capitalizes "Phase" in the error path, and clients compare it.
    const phase = status?.phase ?? ''
    const expected = metadata.deletionTimestamp ? 'Terminating' : 'Active'
    if (phase !== expected)
      errors.invalid(
        'status.Phase',
        phase,
        `may only be '${expected}' if \`deletionTimestamp\` is${expected === 'Active' ? '' : ' not'} empty`,
      )
  },
  subresources: {
    finalize(errors, { spec }) {
      for (const [i, finalizer] of (spec?.finalizers ?? []).entries()) validateFinalizer(errors, `spec.finalizers[${i}]`, finalizer)
    },
  },
}
