/** --tls-sni-cert-key: which certificate a client is shown, by the name that it asks for. */
import { X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { readCertificateNames } from '../../pki/certificate-names.js'

export interface NamedCertificate {
  readonly cert: string
  readonly key: string
  /** "a.example.com" or "*.example.com"; left out: those of the certificate itself. */
  readonly names?: readonly string[]
}

/** Names that were given come before those of certificates, whole ones before patterns, earlier certificates before later ones. */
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

/** The common name counts where it reads like a host's; addresses do not, since nobody asks for one by SNI (RFC 6066, 3). */
function namesOf(pem: string): string[] {
  const { commonName, dnsNames } = readCertificateNames(new X509Certificate(pem))
  return /^(\*|(\*\.)?[a-z0-9.-]+)$/.test(commonName) ? [commonName, ...dnsNames] : [...dnsNames]
}

/** For node's option SNICallback. `common` is what all connections share; without a certificate of the name they get the server's own. */
export function contextByName(certificates: readonly NamedCertificate[], common: SecureContextOptions) {
  const certificateOf = certificateByName(certificates)
  const makeContexts = () => new Map(certificates.map((one) => [one, createSecureContext({ ...common, cert: one.cert, key: one.key })]))
  let { ca } = common
  let contexts = makeContexts()
  return (name: string, done: (error: Error | null, context?: SecureContext) => void): void => {
    if (common.ca !== ca) {
      // Other authorities of clients since.
      contexts = makeContexts()
      ca = common.ca
    }
    const certificate = certificateOf(name)
    done(null, certificate && contexts.get(certificate))
  }
}
