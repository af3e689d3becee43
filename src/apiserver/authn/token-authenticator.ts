import { hasReason, StatusError, unauthorized } from '../../api/status.js'
import type { Authenticator, Credentials, UserInfo } from './authenticator.js'

/** A token's user, and the requested audiences for which the token is valid. */
export interface TokenResponse {
  readonly user: UserInfo
  readonly audiences: readonly string[]
}

/** The error for an invalid token. The client sees only 401 Unauthorized, while a TokenReview also reports `why`. */
export class InvalidTokenError extends StatusError {
  readonly why: string

  constructor(why: string) {
    super(unauthorized().status)
    this.why = why
  }
}

/**
 * Authenticates one type of bearer token. It returns undefined for other types, and throws an Unauthorized StatusError for an invalid
 * token. The token must be valid for at least one of `audiences`.
 */
export interface TokenAuthenticator {
  readonly name: string
  authenticateToken(token: string, audiences: readonly string[]): TokenResponse | undefined | Promise<TokenResponse | undefined>
}

/** Longer tokens are rejected without parsing. HTTP headers are already limited, but a TokenReview body can be much larger. */
const tokenLengthMax = 16 * 1024

/** Tries each authenticator in order. A rejection is thrown only if no other authenticator accepts the token. */
export function unionTokens(authenticators: readonly TokenAuthenticator[]): TokenAuthenticator {
  const authenticateFrom = (
    first: number,
    token: string,
    audiences: readonly string[],
    earlierRejection: unknown,
  ): ReturnType<TokenAuthenticator['authenticateToken']> => {
    let rejection = earlierRejection
    for (let at = first; at < authenticators.length; at++) {
      try {
        const answer = authenticators[at]?.authenticateToken(token, audiences)
        if (answer instanceof Promise) return continueAfter(answer, at, token, audiences, rejection)
        if (answer) return answer
      } catch (error) {
        rejection = rethrowUnlessUnauthorized(error)
      }
    }
    if (rejection) throw rejection
    return undefined
  }
  const continueAfter = async (
    pending: Promise<TokenResponse | undefined>,
    at: number,
    token: string,
    audiences: readonly string[],
    earlierRejection: unknown,
  ): Promise<TokenResponse | undefined> => {
    let rejection = earlierRejection
    try {
      const answer = await pending
      if (answer) return answer
    } catch (error) {
      rejection = rethrowUnlessUnauthorized(error)
    }
    return authenticateFrom(at + 1, token, audiences, rejection)
  }
  return {
    name: 'tokens',
    authenticateToken: (token, audiences) => (token.length > tokenLengthMax ? undefined : authenticateFrom(0, token, audiences, undefined)),
  }
}

/** Rethrows any error except Unauthorized, so that an unavailable store is not reported as 401. */
function rethrowUnlessUnauthorized(error: unknown): unknown {
  if (hasReason(error, 'Unauthorized')) return error
  throw error
}

/** For a token without its own audiences, intersects the requested audiences with the API server's. Returns undefined if none match. */
export function agnosticAudiences(asked: readonly string[], own: readonly string[]): readonly string[] | undefined {
  if (asked === own || own.length === 0) return asked
  const both = asked.filter((audience) => own.includes(audience))
  return both.length > 0 || asked.length === 0 ? both : undefined
}

/** The token of an Authorization header (RFC 6750), or of a WebSocket's subprotocol for browsers, which cannot set headers. */
export function bearerTokenOf(credentials: Credentials): string | undefined {
  const header = credentials.header('authorization')
  if (header !== undefined) {
    // Anything after a second space is ignored.
    const [scheme = '', token] = header.trim().split(' ', 2)
    return scheme.toLowerCase() === 'bearer' ? token || undefined : undefined
  }
  const protocols = credentials.header('sec-websocket-protocol')
  const found = protocols
    ?.split(',')
    .map((protocol) => protocol.trim())
    .find((protocol) => protocol.startsWith(webSocketTokenPrefix))
  return found === undefined ? undefined : Buffer.from(found.slice(webSocketTokenPrefix.length), 'base64url').toString() || undefined
}
export const webSocketTokenPrefix = 'base64url.bearer.authorization.k8s.io.'

/** Authenticates requests by bearer token. An unknown token is rejected instead of being treated as anonymous. */
export function bearerToken(tokens: TokenAuthenticator, audiences: readonly string[]): Authenticator {
  const need = (answer: TokenResponse | undefined) => {
    if (!answer) throw unauthorized()
    return answer.user
  }
  return {
    name: 'bearer token',
    authenticate(credentials) {
      const token = bearerTokenOf(credentials)
      if (token === undefined) return undefined
      const answer = tokens.authenticateToken(token, audiences)
      return answer instanceof Promise ? answer.then(need) : need(answer)
    },
  }
}
