import type { TokenReviewStatus } from '../../api/types/authentication-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { type TokenAuthenticator, InvalidTokenError } from './token-authenticator.js'
import { warning } from '../../base/warning.js'

export interface WebhookTokensOptions {
  /** --authentication-token-webhook-version */
  readonly version: 'v1' | 'v1beta1'
  readonly logger: Logger
  /** Posts a TokenReview and returns the response body. */
  ask(body: string): Promise<string>
}

/** Authenticates tokens by sending TokenReviews to a webhook. If the call fails, the token is rejected. */
export function webhookTokens({ version, logger, ask }: WebhookTokensOptions): TokenAuthenticator {
  const apiVersion = `authentication.k8s.io/${version}`
  return {
    name: 'webhook tokens',
    async authenticateToken(token, audiences) {
      const spec = { token, ...(audiences.length > 0 ? { audiences } : {}) }
      let status: TokenReviewStatus
      try {
        const review = JSON.parse(await ask(JSON.stringify({ kind: 'TokenReview', apiVersion, metadata: {}, spec }))) as {
          status?: TokenReviewStatus
        }
        status = review.status ?? {}
      } catch (error) {
        logger.error('Failed to make webhook authenticator request', { error: messageOf(error) })
        throw new InvalidTokenError(messageOf(error))
      }
      if (status.error) {
        logger.warn(warning('The authentication webhook rejected a token', { sameAs: 'Kubernetes' }), { error: status.error })
        throw new InvalidTokenError(status.error)
      }
      const { username = '', uid, groups = [], extra } = status.user ?? {}
      if (!status.authenticated || username === '') return undefined
      // A response without audiences is valid for the requested audiences.
      const own = status.audiences?.length ? status.audiences.filter((audience) => audiences.includes(audience)) : audiences
      if (audiences.length > 0 && own.length === 0) return undefined
      return { audiences: own, user: { name: username, groups, ...(uid ? { uid } : {}), ...(extra ? { extra } : {}) } }
    },
  }
}
