/** Creates the keys and requests for pod certificates, and checks the requests and certificates that the API server receives. */
import { generateKeyPair, type KeyObject, type KeyPairKeyObjectResult, X509Certificate } from 'node:crypto'
import { promisify } from 'node:util'
import { pemBlocks } from '../base/pem.js'
import { pem, privatePem, withSignature } from './certificates.js'
import { explicit, implicit, integer, octets, oid, sequence } from './der.js'
import { mlDsaVariantOf, requireMlDsa } from './ml-dsa.js'
import { requireCertificates } from './pem.js'
import { parseRequest } from './request-reader.js'

const generate = promisify(generateKeyPair)
const keyGenerators: Readonly<Record<string, () => Promise<KeyPairKeyObjectResult>>> = {
  RSA3072: () => generate('rsa', { modulusLength: 3072 }),
  RSA4096: () => generate('rsa', { modulusLength: 4096 }),
  ECDSAP256: () => generate('ec', { namedCurve: 'P-256' }),
  ECDSAP384: () => generate('ec', { namedCurve: 'P-384' }),
  ECDSAP521: () => generate('ec', { namedCurve: 'P-521' }),
  ED25519: () => generate('ed25519'),
  MLDSA44: () => generateMlDsa('ml-dsa-44'),
  MLDSA65: () => generateMlDsa('ml-dsa-65'),
  MLDSA87: () => generateMlDsa('ml-dsa-87'),
}

function generateMlDsa(type: string): Promise<KeyPairKeyObjectResult> {
  requireMlDsa()
  // The type declarations of Node.js 20 lack ML-DSA, whose keys also take no options.
  return generate(type as 'ed25519')
}

/** Returns a new private key as PEM, and a base64 PKCS #10 request without a subject that proves possession of the key. */
export async function createStubRequest(keyType: string): Promise<{ key: string; request: string }> {
  const generator = keyGenerators[keyType]
  if (!generator) throw new TypeError(`unknown key type ${JSON.stringify(keyType)}`)
  const { publicKey, privateKey } = await generator()
  const body = sequence(integer(Uint8Array.of(0)), sequence(), publicKey.export({ type: 'spki', format: 'der' }), explicit(0))
  return { key: keyPem(privateKey), request: Buffer.from(withSignature(body, privateKey)).toString('base64') }
}

/** Writes an ML-DSA key as its seed alone. OpenSSL adds the expanded key, and Go cannot read that form. */
function keyPem(key: KeyObject): string {
  const variant = mlDsaVariantOf(key)
  if (!variant) return privatePem(key)
  const seed = Buffer.from(String(key.export({ format: 'jwk' })['priv']), 'base64url')
  return pem('PRIVATE KEY', sequence(integer(Uint8Array.of(0)), sequence(oid(variant.id)), octets(implicit(0, seed))))
}

/** Returns the key of a base64 request. Throws a TypeError if the request is invalid or its key type is not supported. */
export function requestedKey(request: string): KeyObject {
  const { publicKey } = parseRequest(pem('CERTIFICATE REQUEST', Buffer.from(request, 'base64')))
  const { namedCurve = '', modulusLength } = publicKey.asymmetricKeyDetails ?? {}
  if (publicKey.asymmetricKeyType === 'rsa') {
    if (modulusLength !== 3072 && modulusLength !== 4096) throw new TypeError('RSA keys must have modulus size 3072 or 4096')
  } else if (publicKey.asymmetricKeyType === 'ec') {
    const isSupported = ['prime256v1', 'secp384r1', 'secp521r1'].includes(namedCurve)
    if (!isSupported) throw new TypeError('elliptic public keys must use curve P256, P384, or P521')
  } else if (publicKey.asymmetricKeyType !== 'ed25519' && !mlDsaVariantOf(publicKey)) {
    throw new TypeError('unknown public key type; supported types are Ed25519, ECDSA, RSA, and ML-DSA')
  }
  return publicKey
}

/** Returns the validity period of a chain's first certificate. Throws a TypeError unless the chain is valid and is for the request's key. */
export function issuedValidity(chain: string, request: string): { notBeforeMs: number; notAfterMs: number } {
  requireCertificates(chain)
  const leaf = new X509Certificate(pemBlocks(chain)[0]?.der ?? '')
  if (!leaf.publicKey.equals(requestedKey(request))) throw new TypeError('leaf certificate was not issued to the requested public key')
  const dnsNames = (leaf.subjectAltName ?? '').split(', ').flatMap((name) => (name.startsWith('DNS:') ? name.slice(4) : []))
  if (dnsNames.some((name) => name.split('.').includes(''))) throw new TypeError('leaf certificate has a DNS name with an empty label')
  return { notBeforeMs: Date.parse(leaf.validFrom), notAfterMs: Date.parse(leaf.validTo) }
}
