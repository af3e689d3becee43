/** ServiceAccounts (core/v1) need no validation beyond their schema, but have a deprecation warning. */
import type { ServiceAccount } from '../../types/core-v1.js'
import { enforceMountableSecretsAnnotation } from '../../well-known.js'
import type { KindRules } from '../kind-rules.js'

export const serviceAccountRules: KindRules<ServiceAccount> = {
  create() {},
  update() {},
  warnings({ metadata }, old) {
    if (
      metadata.annotations?.[enforceMountableSecretsAnnotation] === undefined ||
      old?.metadata.annotations?.[enforceMountableSecretsAnnotation] !== undefined
    )
      return []
    return [
      `metadata.annotations[${enforceMountableSecretsAnnotation}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`,
    ]
  },
}
