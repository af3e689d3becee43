import { decodeJwt, type JWTPayload, jwtVerify } from 'jose'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { agnosticAudiences, type TokenAuthenticator, TokenRefusal } from '../token-authenticator.js'
import type { JwtConfiguration } from './configuration.js'
import { withDistributedClaim } from './distributed-claims.js'
import { type Fetch, IssuerKeys } from './issuer-keys.js'
import { claimsToUser } from './mapping.js'

export interface JwtDeps {
  readonly clock: Clock
  readonly logger: Logger
  /** --api-audiences: those of this server, which every user of it may speak for. */
  readonly audiences: readonly string[]
  /** Fetches pages from servers that these authorities (PEM) vouch for; '' : the machine's own. */
  fetchFrom(authorities: string): Fetch
}

export const signingAlgorithms = ['RS256', 'RS384', 'RS512', 'ES256', 'ES384', 'ES512', 'PS256', 'PS384', 'PS512']

const claimIssuersMax = 64

/** Tokens of one issuer (OpenID Connect ID tokens, or any JWT with iss, aud and exp). */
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
  // Most issuers are there when the server starts, and the first user need not wait for them.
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
          // The client is told nothing of why.
          logger.warn('Unable to authenticate the request', { issuer: url, error: messageOf(error) })
          throw new TokenRefusal(messageOf(error))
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
