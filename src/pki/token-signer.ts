/** Signs JSON Web Tokens (RFC 7515, 7519) with the key of service accounts. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto'
import { mlDsaVariantOf } from './ml-dsa.js'

export type SignToken = (claims: Readonly<Record<string, unknown>>) => string

const ecAlgorithms: Readonly<Record<string, { name: string; digest: string }>> = {
  prime256v1: { name: 'ES256', digest: 'sha256' },
  secp384r1: { name: 'ES384', digest: 'sha384' },
  secp521r1: { name: 'ES512', digest: 'sha512' },
}

/** Throws a TypeError when the text holds no RSA, ECDSA or ML-DSA private key. */
export function tokenSigner(privateKeyPem: string): SignToken {
  const key = createPrivateKey(privateKeyPem)
  const { name, digest } = algorithmOf(key)
  // Verifiers select the key by this ID. As in Kubernetes, it is the hash of the public key.
  const kid = createHash('sha256')
    .update(createPublicKey(key).export({ type: 'spki', format: 'der' }))
    .digest('base64url')
  const header = encoded({ alg: name, kid })
  return (claims) => {
    const text = `${header}.${encoded(claims)}`
    const signature = sign(digest, Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' })
    return `${text}.${signature.toString('base64url')}`
  }
}

function algorithmOf(key: KeyObject): { name: string; digest: string | null } {
  const mlDsa = mlDsaVariantOf(key)
  if (mlDsa) return { name: mlDsa.name, digest: null }
  if (key.asymmetricKeyType === 'rsa') return { name: 'RS256', digest: 'sha256' }
  const algorithm = ecAlgorithms[key.asymmetricKeyDetails?.namedCurve ?? '']
  if (!algorithm) throw new TypeError(`a key of type ${key.asymmetricKeyType ?? 'unknown'} cannot sign ServiceAccount tokens`)
  return algorithm
}

function encoded(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url')
}
