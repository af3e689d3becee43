/** ServiceAccounts (core/v1) need no validation beyond their schema, but have a deprecation warning. */
import type { ServiceAccount } from '../../types/core-v1.js'
import type { KindRules } from '../kind-rules.js'

const mountable = 'kubernetes.io/enforce-mountable-secrets'

export const serviceAccountRules: KindRules<ServiceAccount> = {
  create() {},
  update() {},
  warnings({ metadata }, old) {
    if (metadata.annotations?.[mountable] === undefined || old?.metadata.annotations?.[mountable] !== undefined) return []
    return [`metadata.annotations[${mountable}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`]
  },
}
