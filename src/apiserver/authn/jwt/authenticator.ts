import { decodeJwt, type JWTPayload, jwtVerify } from 'jose'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { agnosticAudiences, type TokenAuthenticator, InvalidTokenError } from '../token-authenticator.js'
import type { JwtConfiguration } from './configuration.js'
import { withDistributedClaim } from './distributed-claims.js'
import { type Fetch, IssuerKeys } from './issuer-keys.js'
import { claimsToUser } from './mapping.js'
import { warning } from '../../../base/warning.js'

export interface JwtDeps {
  readonly clock: Clock
  readonly logger: Logger
  /** The API server's own audiences (--api-audiences), for which every authenticated token is valid. */
  readonly audiences: readonly string[]
  /** Returns a fetch function that trusts a PEM CA bundle. An empty string selects the system's trust roots. */
  fetchFrom(authorities: string): Fetch
}

export const signingAlgorithms = [
  'RS256',
  'RS384',
  'RS512',
  'ES256',
  'ES384',
  'ES512',
  'PS256',
  'PS384',
  'PS512',
  'ML-DSA-44',
  'ML-DSA-65',
  'ML-DSA-87',
]

const claimIssuersMax = 64

/** Authenticates one issuer's OpenID Connect ID tokens, or any of its JWTs with iss, aud and exp. */
export function jwtTokens(
  configuration: JwtConfiguration,
  { clock, logger, audiences: own, fetchFrom }: JwtDeps,
  algorithms: readonly string[] = signingAlgorithms,
): TokenAuthenticator {
  const { url, discoveryURL, certificateAuthority, audiences } = configuration.issuer
  const fetch = fetchFrom(certificateAuthority)
  const keys = new IssuerKeys({ url, discoveryUrl: discoveryURL, fetch, clock, logger })
  const claimIssuers = new LRUCache<string, IssuerKeys>({
    max: claimIssuersMax,
    memoMethod: (issuer) => new IssuerKeys({ url: issuer, discoveryUrl: '', fetch, clock, logger }),
  })
  const verify = async (token: string, issuer: string): Promise<JWTPayload> => {
    const { payload } = await jwtVerify(token, (issuer === url ? keys : claimIssuers.memo(issuer)).keyOf, {
      issuer,
      audience: [...audiences],
      algorithms: [...algorithms],
      requiredClaims: ['exp'],
      currentDate: new Date(clock.now()),
    })
    return payload
  }
  const groupsClaim = configuration.claimMappings.groups.claim
  const userOf = claimsToUser(configuration)
  // Prefetch the keys, so that the first request does not have to wait.
  void keys.refresh()
  return {
    name: `tokens issued by ${url}`,
    authenticateToken(token, asked) {
      if (issuerOf(token) !== url) return undefined
      const answered = agnosticAudiences(asked, own)
      if (!answered) return undefined
      return verify(token, url)
        .then((claims) => (groupsClaim ? withDistributedClaim(claims, groupsClaim, { fetch, verify }) : claims))
        .then((claims) => ({ user: userOf(claims), audiences: answered }))
        .catch((error: unknown) => {
          // The client does not see the reason, so log it.
          logger.warn(warning('Unable to authenticate the request', { sameAs: 'Kubernetes' }), { issuer: url, error: messageOf(error) })
          throw new InvalidTokenError(messageOf(error))
        })
    },
  }
}

function issuerOf(token: string): string | undefined {
  try {
    return decodeJwt(token).iss
  } catch {
    return undefined
  }
}
