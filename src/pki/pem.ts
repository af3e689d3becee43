/** Validates PEM bundles of certificates. */
import { createHash, X509Certificate } from 'node:crypto'
import { pemBlocks } from '../base/pem.js'
import { oids } from './certificates.js'
import { type Element, elements, hasOid, tags } from './der-reader.js'

const extensionsTag = 0xa3

/** Throws a TypeError unless the text has certificates, and no blocks of anything else. */
export function requireCertificates(pem: string): void {
  const blocks = pemBlocks(pem)
  if (blocks.length === 0) throw new TypeError('must contain at least one CERTIFICATE PEM block')
  for (const { type, hasHeaders, der } of blocks) {
    if (type !== 'CERTIFICATE') throw new TypeError(`only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`)
    if (hasHeaders) throw new TypeError('no PEM block headers are permitted')
    if (!isCertificate(der)) throw new TypeError('a CERTIFICATE PEM block does not contain a valid certificate')
  }
}

/** Returns true if at least one block of the text is a valid certificate. */
export function hasCertificate(pem: string): boolean {
  return pemBlocks(pem).some(({ type, hasHeaders, der }) => type === 'CERTIFICATE' && !hasHeaders && isCertificate(der))
}

function isCertificate(der: Uint8Array): boolean {
  try {
    new X509Certificate(der)
    return true
  } catch {
    return false
  }
}

/** Throws a TypeError unless the text has only CA certificates, each of them once. */
export function requireTrustAnchors(pem: string): void {
  requireCertificates(pem)
  const seen = new Set<string>()
  for (const [index, { der }] of pemBlocks(pem).entries()) {
    const certificate = new X509Certificate(der)
    if (!hasCaBit(der)) throw new TypeError(`entry ${index} does not have the CA bit set`)
    if (seen.has(certificate.fingerprint256)) throw new TypeError(`entry ${index} is a duplicate trust anchor`)
    seen.add(certificate.fingerprint256)
  }
}

/** `X509Certificate.ca` also requires a key usage that permits signing, which Kubernetes does not. */
function hasCaBit(der: Uint8Array): boolean {
  const inner = (element: Element | undefined) => (element ? elements(element.content) : [])
  const [body] = inner(elements(der)[0])
  const [extensions] = inner(inner(body).find(({ tag }) => tag === extensionsTag))
  const constraints = inner(extensions)
    .map(inner)
    .find(([id]) => hasOid(id, oids.basicConstraints))
  const [first] = inner(inner(constraints?.at(-1))[0])
  return first?.tag === tags.boolean && first.content[0] !== 0
}

/** Returns the SHA-256 hash of a bundle's text in hexadecimal. */
export function bundleDigest(pem: string): string {
  return createHash('sha256').update(pem).digest('hex')
}
