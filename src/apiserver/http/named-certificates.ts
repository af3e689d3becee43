/** Selects the serving certificate by SNI (--tls-sni-cert-key). */
import { X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { readCertificateNames } from '../../pki/certificate-names.js'

type SniCallback = (name: string, done: (error: Error | null, context?: SecureContext) => void) => void

export interface NamedCertificate {
  readonly cert: string
  readonly key: string
  /** Names such as "a.example.com" or "*.example.com". Defaults to the names in the certificate. */
  readonly names?: readonly string[]
}

/**
 * Returns a lookup by server name. It prefers exact names to wildcards, then explicit names to those in certificates, then earlier
 * certificates.
 */
export function certificateByName(certificates: readonly NamedCertificate[]): (name: string) => NamedCertificate | undefined {
  const byName = new Map<string, NamedCertificate>()
  const add = (names: readonly string[], certificate: NamedCertificate) => {
    for (const name of names) if (!byName.has(name.toLowerCase())) byName.set(name.toLowerCase(), certificate)
  }
  for (const certificate of certificates) if (certificate.names) add(certificate.names, certificate)
  for (const certificate of certificates) if (!certificate.names) add(namesOf(certificate.cert), certificate)
  return (asked) => {
    const name = asked.toLowerCase().replace(/\.$/, '')
    return byName.get(name) ?? byName.get(name.replace(/^[^.]+/, '*'))
  }
}

/** Returns the DNS names, and the common name if it looks like a hostname. SNI cannot carry IP addresses (RFC 6066, section 3). */
function namesOf(pem: string): string[] {
  const { commonName, dnsNames } = readCertificateNames(new X509Certificate(pem))
  return /^(\*|(\*\.)?[a-z0-9.-]+)$/.test(commonName) ? [commonName, ...dnsNames] : [...dnsNames]
}

/** Returns an SNICallback. `common` holds the shared TLS options. An unknown name gets the default certificate. */
export function contextByName(certificates: readonly NamedCertificate[], common: SecureContextOptions): SniCallback {
  const certificateOf = certificateByName(certificates)
  const contexts = new Map(certificates.map((one) => [one, createSecureContext({ ...common, cert: one.cert, key: one.key })]))
  return (name, done) => {
    const certificate = certificateOf(name)
    done(null, certificate && contexts.get(certificate))
  }
}
