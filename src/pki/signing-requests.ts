/**
 * Turns certificate signing requests (PKCS #10, RFC 2986) into certificates. The request supplies the subject and the subject
 * alternative names (SANs); the signer chooses the usages and the validity period.
 */
import { X509Certificate } from 'node:crypto'
import { requireNames } from './certificate-names.js'
import { extension, issue, type KeyPair, oids } from './certificates.js'
import { bits, type Der, oid, sequence } from './der.js'
import { parseRequest } from './request-reader.js'

/** The identity that a request asks for. */
export interface RequestContent {
  readonly commonName: string
  readonly organizations: readonly string[]
  readonly dnsNames: readonly string[]
  readonly emailAddresses: readonly string[]
  readonly uris: readonly string[]
  readonly ipAddressCount: number
}

export interface IssueOptions {
  /** Kubernetes' names of key usages ("client auth"). */
  readonly usages: readonly string[]
  readonly notBeforeMs: number
  readonly notAfterMs: number
}

/** Returns the identity that a request asks for. Throws a TypeError unless it is strict DER and signed by its own key. */
export function readRequest(pem: string): RequestContent {
  const { ipAddresses, ...names } = parseRequest(pem).names
  return { ...names, ipAddressCount: ipAddresses.length }
}

/** Returns the certificate as PEM. Throws a TypeError if the request is invalid or a usage is unknown. */
export function issueForRequest(ca: KeyPair, pem: string, { usages, notBeforeMs, notAfterMs }: IssueOptions): string {
  const { subject, publicKey, subjectAltName, names } = parseRequest(pem)
  const { flags, purposes } = usagesOf(usages)
  // RFC 5280, 4.2.1.6: the SANs are critical when they are the only identity.
  const critical = subject.length === sequence().length
  const certificate = issue(ca, {
    subject,
    publicKey,
    notBeforeMs,
    notAfterMs,
    extensions: [
      ...(flags > 0 ? [extension(oids.keyUsage, usageBits(flags), { critical: true })] : []),
      ...(purposes.length > 0 ? [extension(oids.extendedKeyUsage, sequence(...purposes.map(oid)))] : []),
      extension(oids.basicConstraints, sequence(), { critical: true }),
      ...(subjectAltName ? [extension(oids.subjectAltName, subjectAltName, { critical })] : []),
    ],
  })
  requireNames(certificate, names)
  return certificate
}

/** Returns the expiry of the first certificate in PEM text or DER bytes, or undefined if there is none. */
export function notAfterMsOf(certificate: string | Uint8Array): number | undefined {
  try {
    return Date.parse(new X509Certificate(certificate).validTo)
  } catch {
    return undefined
  }
}

/** The KeyUsage bits, with bit 0 as the most significant. */
const keyUsages: Readonly<Record<string, number>> = {
  signing: 0x8000,
  'digital signature': 0x8000,
  'content commitment': 0x4000,
  'key encipherment': 0x2000,
  'data encipherment': 0x1000,
  'key agreement': 0x0800,
  'cert sign': 0x0400,
  'crl sign': 0x0200,
  'encipher only': 0x0100,
  'decipher only': 0x0080,
}
const keyPurposes: Readonly<Record<string, string>> = {
  any: '2.5.29.37.0',
  'server auth': oids.server,
  'client auth': oids.client,
  'code signing': '1.3.6.1.5.5.7.3.3',
  'email protection': '1.3.6.1.5.5.7.3.4',
  's/mime': '1.3.6.1.5.5.7.3.4',
  'ipsec end system': '1.3.6.1.5.5.7.3.5',
  'ipsec tunnel': '1.3.6.1.5.5.7.3.6',
  'ipsec user': '1.3.6.1.5.5.7.3.7',
  timestamping: '1.3.6.1.5.5.7.3.8',
  'ocsp signing': '1.3.6.1.5.5.7.3.9',
  'microsoft sgc': '1.3.6.1.4.1.311.10.3.3',
  'netscape sgc': '2.16.840.1.113730.4.1',
}

function usagesOf(usages: readonly string[]): { flags: number; purposes: string[] } {
  let flags = 0
  const purposes = new Set<string>()
  for (const usage of usages) {
    const [flag, purpose] = [keyUsages[usage], keyPurposes[usage]]
    if (flag !== undefined) flags |= flag
    else if (purpose !== undefined) purposes.add(purpose)
    else throw new TypeError(`unrecognized usage: ${usage}`)
  }
  return { flags, purposes: [...purposes] }
}

/** DER requires a bit string of flags to end at its last set bit. */
function usageBits(flags: number): Der {
  const bytes = flags & 0xff ? Uint8Array.of(flags >> 8, flags & 0xff) : Uint8Array.of(flags >> 8)
  const last = bytes.at(-1) ?? 0
  return bits(bytes, Math.max(0, 31 - Math.clz32(last & -last)))
}
