/** Verifies that a certificate signing request is signed by the key that it contains. */
import { constants, type KeyObject, verify } from 'node:crypto'
import { oids } from './certificates.js'
import { type Element, elements, hasOid } from './der-reader.js'
import { mlDsaVariantOf } from './ml-dsa.js'

const rsaPss = '1.2.840.113549.1.1.10'

/** The digest of each signature algorithm. Ed25519 takes none. */
const signatureDigests: Readonly<Record<string, string | null>> = {
  '1.2.840.10045.4.1': 'sha1',
  [oids.ecdsaWithSha256]: 'sha256',
  '1.2.840.10045.4.3.3': 'sha384',
  '1.2.840.10045.4.3.4': 'sha512',
  '1.2.840.113549.1.1.5': 'sha1',
  [oids.rsaWithSha256]: 'sha256',
  '1.2.840.113549.1.1.12': 'sha384',
  '1.2.840.113549.1.1.13': 'sha512',
  [oids.ed25519]: null,
}

const pssDigests: Readonly<Record<string, string>> = {
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
}

const firstChild = (element: Element | undefined): Element | undefined => element && elements(element.content)[0]

/** Reports whether `signature` (a BIT STRING) signs `body`. Throws a TypeError for an unsupported algorithm. */
export function isSignedBy(key: KeyObject, algorithm: Element, body: Element, signature: Element): boolean {
  const [id, parameters] = elements(algorithm.content)
  if (signature.content[0] !== 0) return false
  const bytes = signature.content.subarray(1)
  const mlDsa = mlDsaVariantOf(key)
  if (mlDsa) return hasOid(id, mlDsa.id) && !parameters && verify(null, body.whole, key, bytes)
  if (hasOid(id, rsaPss)) {
    const hash = firstChild(firstChild(firstChild(parameters)))
    const digest = Object.entries(pssDigests).find(([oid]) => hasOid(hash, oid))?.[1] ?? 'sha1'
    return verify(digest, body.whole, { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO }, bytes)
  }
  const digest = Object.entries(signatureDigests).find(([oid]) => hasOid(id, oid))?.[1]
  if (digest === undefined) throw new TypeError('the certificate request uses an unsupported signature algorithm')
  return verify(digest, body.whole, key, bytes)
}
