/** Validates the API server's configuration files with the readers that it uses when it starts. */
import { readAuditPolicy } from '../../apiserver/audit/policy.js'
import { readAuthenticationConfiguration } from '../../apiserver/authn/jwt/configuration.js'
import { readAuthorizationConfiguration } from '../../apiserver/authz/configuration.js'
import { readEncryptionConfiguration } from '../../apiserver/encryption/configuration.js'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import type { FileCheck } from '../../component-base/components/component.js'
import { pluginSettings } from './admission.js'

export const fileChecks: Readonly<Record<string, FileCheck>> = {
  'admission-control-config-file': ({ flags, resolvePath }) =>
    pluginSettings(flags, { clock: realClock(), random: realRandom(), logger: silentLogger, resolvePath }, (stopReloading) =>
      stopReloading(),
    ),
  'audit-policy-file': ({ text, source }) => readAuditPolicy(text, source),
  'authentication-config': ({ text, source, flags }) => readAuthenticationConfiguration(text, source, flags.list('service-account-issuer')),
  'authorization-config': ({ text, source }) => readAuthorizationConfiguration(text, source),
  'encryption-provider-config': ({ text, source }) => readEncryptionConfiguration(text, source),
}
