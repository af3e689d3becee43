import { unauthorized } from '../../api/status.js'
import type { Authenticator } from './authenticator.js'

/**
 * Authenticates client certificates, which the TLS layer has verified. The common name is the user, and the organizations are the groups.
 * An untrusted certificate is rejected instead of being treated as anonymous.
 */
export function clientCertificate(): Authenticator {
  return {
    name: 'client certificate',
    authenticate({ certificate, untrustedCertificate }) {
      if (untrustedCertificate) throw unauthorized()
      if (!certificate || certificate.commonName === '') return undefined
      return {
        name: certificate.commonName,
        groups: certificate.organizations,
        ...(certificate.uid ? { uid: certificate.uid } : {}),
        ...(certificate.credentialId ? { extra: { 'authentication.kubernetes.io/credential-id': [certificate.credentialId] } } : {}),
      }
    },
  }
}
