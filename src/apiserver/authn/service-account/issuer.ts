import { sign } from 'node:crypto'
import type { Clock } from '../../../base/clock.js'
import { timestamp } from '../../../base/clock.js'
import type { Random } from '../../../base/random.js'
import { clockOffsetClaim, type ObjectReference, userName } from './claims.js'
import type { SigningKey } from './keys.js'

/** The lifetime that kube-api-access volumes request. --service-account-extend-token-expiration applies only to this value. */
export const podTokenSeconds = 3607
const extendedSeconds = 365 * 24 * 3600

export interface TokenSpec {
  readonly namespace: string
  readonly account: ObjectReference
  readonly audiences: readonly string[]
  readonly expirationSeconds: number
  readonly pod?: ObjectReference
  readonly secret?: ObjectReference
  readonly node?: { readonly name: string; readonly uid?: string }
}

export interface TokenIssuer {
  issue(spec: TokenSpec): { readonly token: string; readonly expirationTimestamp: string; readonly id: string }
}

export interface TokenIssuerOptions {
  readonly issuer: string
  readonly key: SigningKey
  readonly clock: Clock
  /** Dates the standard claims instead of `clock`. The token then also carries the offset between the two clocks. */
  readonly verifierClock?: Clock
  readonly random: Random
  /** The API server's audiences. Only tokens for these are extended. */
  readonly ownAudiences: readonly string[]
  /** Keeps clients working that never reload their token (--service-account-extend-token-expiration, true by default). */
  readonly extendExpiration: boolean
  /** The value of --service-account-max-token-expiration, or undefined for no limit. */
  readonly expirationSecondsMax?: number
}

/** The digest of each algorithm. ML-DSA has none. */
const digests: Partial<Record<SigningKey['algorithm'], string>> = { RS256: 'sha256', ES256: 'sha256', ES384: 'sha384', ES512: 'sha512' }

/** Returns a JWT in the compact form of RFC 7515. jose signs through Web Crypto, which is a quarter of the cost of a TokenRequest. */
function signedToken({ algorithm, id, privateKey }: SigningKey, claims: object): string {
  const signed = [{ alg: algorithm, kid: id }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  const signature = sign(digests[algorithm], Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' })
  return `${signed}.${signature.toString('base64url')}`
}

/** Signs bound service-account tokens (KEP-1205). */
export function tokenIssuer(options: TokenIssuerOptions): TokenIssuer {
  const { issuer, key, clock, random } = options
  return {
    issue(spec) {
      const now = Math.floor(clock.now() / 1000)
      const issuedAt = options.verifierClock ? Math.floor(options.verifierClock.now() / 1000) : now
      const asked = Math.min(spec.expirationSeconds, options.expirationSecondsMax ?? Number.POSITIVE_INFINITY)
      const extend =
        options.extendExpiration &&
        spec.pod !== undefined &&
        asked === podTokenSeconds &&
        spec.audiences.every((audience) => options.ownAudiences.includes(audience))
      const id = random.uuid()
      const token = signedToken(key, {
        ...(issuedAt === now ? {} : { [clockOffsetClaim]: issuedAt - now }),
        'kubernetes.io': {
          namespace: spec.namespace,
          ...(spec.node ? { node: spec.node } : {}),
          ...(spec.pod ? { pod: spec.pod } : {}),
          ...(spec.secret ? { secret: spec.secret } : {}),
          serviceaccount: spec.account,
          ...(extend ? { warnafter: issuedAt + asked } : {}),
        },
        aud: spec.audiences,
        exp: issuedAt + (extend ? extendedSeconds : asked),
        iat: issuedAt,
        nbf: issuedAt,
        iss: issuer,
        jti: id,
        sub: userName(spec.namespace, spec.account.name),
      })
      return { token, id, expirationTimestamp: timestamp((now + asked) * 1000) }
    },
  }
}
