import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto'
import { exportJWK } from 'jose'
import { QuorateError, messageOf } from '../../../base/errors.js'
import { pemBlocks } from '../../../base/pem.js'
import { isMlDsaKey, type MlDsaVariant, mlDsaVariantOf, requireMlDsa } from '../../../pki/ml-dsa.js'

/** A public key that verifies service-account tokens. */
export interface VerificationKey {
  /** The key ID (`kid`). As upstream, it is the base64url SHA-256 hash of the SubjectPublicKeyInfo. */
  readonly id: string
  readonly algorithm: 'RS256' | 'ES256' | 'ES384' | 'ES512' | MlDsaVariant['name']
  readonly publicKey: KeyObject
}

/** A private key that signs ServiceAccount tokens. */
export interface SigningKey extends VerificationKey {
  readonly privateKey: KeyObject
}

/** Extracts a public key from each PEM-encoded public key, certificate or private key. */
export function parseVerificationKeys(pem: string): VerificationKey[] {
  const keys = pemBlocks(pem)
    .filter(({ type }) => type !== 'EC PARAMETERS')
    .map(({ text, der }) =>
      wrap(() => {
        if (isMlDsaKey(der)) requireMlDsa()
        return createPublicKey(text)
      }),
    )
    .map(describe)
  if (keys.length === 0) throw keyError('it contains no PEM-encoded public key, certificate or private key')
  return keys
}

export function parseSigningKey(pem: string): SigningKey {
  const privateKey = wrap(() => createPrivateKey(pem))
  return { ...describe(createPublicKey(privateKey)), privateKey }
}

function describe(publicKey: KeyObject): VerificationKey {
  const id = createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64url')
  if (publicKey.asymmetricKeyType === 'rsa') return { id, publicKey, algorithm: 'RS256' }
  const mlDsa = mlDsaVariantOf(publicKey)
  if (mlDsa) return { id, publicKey, algorithm: mlDsa.name }
  const curves = { prime256v1: 'ES256', secp384r1: 'ES384', secp521r1: 'ES512' } as const
  const curve = publicKey.asymmetricKeyDetails?.namedCurve
  if (publicKey.asymmetricKeyType === 'ec' && curve && Object.hasOwn(curves, curve))
    return { id, publicKey, algorithm: curves[curve as keyof typeof curves] }
  throw keyError(`the key type ${publicKey.asymmetricKeyType ?? 'unknown'} cannot sign tokens`)
}

function wrap(read: () => KeyObject): KeyObject {
  try {
    return read()
  } catch (error) {
    throw keyError(`it cannot be read (${messageOf(error)})`, error)
  }
}

function keyError(what: string, cause?: unknown): QuorateError {
  return new QuorateError('ServiceAccountKeyInvalid', `invalid ServiceAccount key: ${what}`, {
    cause,
    remedy: 'Specify a PEM file with an RSA, ECDSA (P-256, P-384, P-521) or ML-DSA key.',
  })
}

/** Returns the body of /openid/v1/jwks, which lets other systems verify tokens. */
export async function jwksOf(keys: readonly VerificationKey[]): Promise<{ keys: object[] }> {
  const unique = [...new Map(keys.map((key) => [key.id, key])).values()]
  return {
    keys: await Promise.all(
      unique.map(async (key) => ({ use: 'sig', ...(await exportJWK(key.publicKey)), kid: key.id, alg: key.algorithm })),
    ),
  }
}

/** The body of /.well-known/openid-configuration (OpenID Connect Discovery 1.0), as far as token verification needs it. */
export function discoveryDocument(issuer: string, jwksUri: string, keys: readonly VerificationKey[]) {
  return {
    issuer,
    jwks_uri: jwksUri,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [...new Set(keys.map((key) => key.algorithm))].sort(),
  }
}
