import { hash } from 'node:crypto'
import { compactVerify, decodeJwt, decodeProtectedHeader } from 'jose'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../../../base/clock.js'
import type { ServerAccess } from '../../access.js'
import type { UserInfo } from '../authenticator.js'
import { type TokenResponse, type TokenAuthenticator, InvalidTokenError } from '../token-authenticator.js'
import { groupsOf, legacyIssuer, readClaims, type TokenClaims, userName } from './claims.js'
import type { VerificationKey } from './keys.js'
import { leewaySeconds, tokenLiveness } from './liveness.js'

const cachedTokensMax = 10_000

export interface ServiceAccountTokenOptions {
  readonly access: ServerAccess
  readonly clock: Clock
  /** The accepted issuers (--service-account-issuer). New tokens use the first. */
  readonly issuers: readonly string[]
  readonly keys: readonly VerificationKey[]
  /** Called for each successful use of a token. */
  readonly used?: (kind: TokenUse) => void
}

export type TokenUse = 'valid' | 'stale' | 'legacy'

/** The cached claims and user of a token with a valid signature. */
interface Verified {
  readonly claims: TokenClaims
  readonly user: UserInfo
}

/**
 * Authenticates ServiceAccount tokens. Signature checks are cached in an LRU cache by token hash. Expiration and bound objects are checked
 * on every request, so deleting a ServiceAccount revokes its tokens immediately.
 */
export function serviceAccountTokens(options: ServiceAccountTokenOptions): TokenAuthenticator {
  const { clock } = options
  const issuers = new Set([...options.issuers, legacyIssuer])
  const verified = new LRUCache<string, Verified | InvalidTokenError>({ max: cachedTokensMax })
  const rejectionOf = tokenLiveness(options)

  const check = (token: string, found: Verified | InvalidTokenError, asked: readonly string[]) => {
    if (found instanceof InvalidTokenError) throw found
    const audiences = audiencesOf(found.claims, asked, options.issuers)
    const now = clock.now() / 1000
    assertInTime(found.claims, now)
    const conclude = (rejection: string | undefined): TokenResponse => {
      if (rejection !== undefined) throw new InvalidTokenError(rejection)
      options.used?.(useOf(found.claims, now))
      return { user: found.user, audiences }
    }
    const rejection = rejectionOf(found.claims, token)
    return rejection instanceof Promise ? rejection.then(conclude) : conclude(rejection)
  }
  return {
    name: 'service-account tokens',
    authenticateToken(token, asked) {
      if (!looksLikeJwt(token)) return undefined
      const key = hash('sha256', token, 'base64url')
      const known = verified.get(key)
      if (known) return check(token, known, asked)
      const issuer = issuerOf(token)
      if (issuer === undefined || !issuers.has(issuer)) return undefined
      return verify(token, options.keys).then((found) => {
        verified.set(key, found)
        return check(token, found, asked)
      })
    },
  }
}

function assertInTime({ expiresAt, notBefore, issuedAt }: TokenClaims, now: number): void {
  if (now < notBefore - leewaySeconds) throw new InvalidTokenError('service account token is not valid yet')
  if (now > expiresAt + leewaySeconds) throw new InvalidTokenError('service account token has expired')
  if (now < issuedAt - leewaySeconds) throw new InvalidTokenError('service account token is issued in the future')
}

function useOf({ kind, warnAfter }: TokenClaims, now: number): TokenUse {
  if (kind === 'legacy') return 'legacy'
  return warnAfter !== undefined && now > warnAfter ? 'stale' : 'valid'
}

function looksLikeJwt(token: string): boolean {
  const first = token.indexOf('.')
  return first > 0 && token.indexOf('.', first + 1) > 0
}

function issuerOf(token: string): string | undefined {
  try {
    return decodeJwt(token).iss
  } catch {
    return undefined
  }
}

async function verify(token: string, keys: readonly VerificationKey[]): Promise<Verified | InvalidTokenError> {
  let id: string | undefined
  try {
    id = decodeProtectedHeader(token).kid
  } catch {
    return new InvalidTokenError('malformed header')
  }
  const named = keys.filter((key) => key.id === id)
  for (const key of named.length > 0 ? named : keys) {
    try {
      const { payload } = await compactVerify(token, key.publicKey, { algorithms: [key.algorithm] })
      const claims = readClaims(JSON.parse(new TextDecoder().decode(payload)) as Record<string, unknown>)
      return claims ? { claims, user: userOf(claims) } : new InvalidTokenError('the token is missing the ServiceAccount claims')
    } catch {
      // Try the next key. `kid` is only a hint, and old tokens lack it.
    }
  }
  return new InvalidTokenError(id && named.length === 0 ? 'invalid signature, no keys found' : 'invalid signature')
}

/** Legacy tokens have no audience: they are for the API server only, whose audiences default to its issuer. */
function audiencesOf(claims: TokenClaims, asked: readonly string[], issuers: readonly string[]): readonly string[] {
  const own = claims.kind === 'legacy' ? (asked.length > 0 ? asked : issuers) : claims.audiences
  const both = asked.filter((audience) => own.includes(audience))
  if (both.length > 0) return both
  const list = (audiences: readonly string[]) => `[${audiences.map((audience) => JSON.stringify(audience)).join(' ')}]`
  throw new InvalidTokenError(`token audiences ${list(own)} is invalid for the target audiences ${list(asked)}`)
}

function userOf(claims: TokenClaims): UserInfo {
  const extra: Record<string, string[]> = {}
  const add = (name: string, value: string | undefined) => {
    if (value) extra[`authentication.kubernetes.io/${name}`] = [value]
  }
  if (claims.id) add('credential-id', `JTI=${claims.id}`)
  add('pod-name', claims.pod?.name)
  add('pod-uid', claims.pod?.uid)
  add('node-name', claims.node?.name)
  add('node-uid', claims.node?.uid)
  return {
    name: userName(claims.namespace, claims.account.name),
    uid: claims.account.uid,
    groups: groupsOf(claims.namespace),
    ...(Object.keys(extra).length > 0 ? { extra } : {}),
  }
}
