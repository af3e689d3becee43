/** Reads the identity in a certificate through OpenSSL, which is the parser that TLS servers use to authenticate clients. */
import { X509Certificate } from 'node:crypto'
// On Node 20, calling toLegacyObject before node:tls is loaded leaves that module without createSecureContext.
import 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { formatIp, parseIp } from '../api/ip.js'
import { messageOf } from '../base/errors.js'

/** The subject and the subject alternative names (SANs) of a certificate or a signing request. */
export interface CertificateNames {
  /** The last common name, as in Go. */
  readonly commonName: string
  readonly organizations: readonly string[]
  readonly dnsNames: readonly string[]
  readonly emailAddresses: readonly string[]
  readonly uris: readonly string[]
  /** Addresses in canonical form, such as `fd00::1`. */
  readonly ipAddresses: readonly string[]
}

type SubjectEntries = Readonly<Record<string, string | string[] | undefined>>

/** Returns the names in a certificate. */
export function readCertificateNames(certificate: X509Certificate): CertificateNames {
  // The `subject` property is escaped text for display. The legacy object holds the exact values.
  const subject = (certificate.toLegacyObject().subject ?? {}) as unknown as SubjectEntries
  // Node writes a name that contains a comma or a quote as a JSON string, with the comma escaped.
  const sans = certificate.subjectAltName?.split(', ') ?? []
  const sansOf = (prefix: string): string[] =>
    sans
      .filter((san) => san.startsWith(prefix))
      .map((san) => san.slice(prefix.length))
      .map((name) => (name.startsWith('"') ? (JSON.parse(name) as string) : name))
  return {
    commonName: [subject.CN ?? []].flat().at(-1) ?? '',
    organizations: [subject.O ?? []].flat(),
    dnsNames: sansOf('DNS:'),
    emailAddresses: sansOf('email:'),
    uris: sansOf('URI:'),
    ipAddresses: sansOf('IP Address:').map(canonicalIp),
  }
}

function canonicalIp(text: string): string {
  const ip = parseIp(text)
  return ip ? formatIp(ip) : text
}

/** Throws a TypeError unless OpenSSL reads exactly the `approved` names in the certificate (PEM). */
export function requireNames(certificate: string, approved: CertificateNames): void {
  let names: CertificateNames
  try {
    names = readCertificateNames(new X509Certificate(certificate))
  } catch (cause) {
    throw new TypeError(`the certificate was not issued because OpenSSL cannot read it: ${messageOf(cause)}`, { cause })
  }
  if (!isDeepStrictEqual(names, approved))
    throw new TypeError('the certificate was not issued because its subject or subject alternative names differ from the approved ones')
}
