import { badRequest, hasReason } from '../../api/status.js'
import type { TokenReviewSpec, TokenReviewStatus } from '../../api/types/authentication-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { UserInfo } from '../authn/authenticator.js'
import { wireUser } from '../authn/wire-user.js'
import { type TokenAuthenticator, InvalidTokenError } from '../authn/token-authenticator.js'
import type { VirtualResource } from './virtual-resource.js'

const group = 'authentication.k8s.io'
const unknownToken = 'invalid bearer token'

function errorText(error: unknown): string {
  if (error instanceof InvalidTokenError) return `[${unknownToken}, ${error.why}]`
  return hasReason(error, 'Unauthorized') ? unknownToken : messageOf(error)
}

/** Serves TokenReview, which kubelets and extension API servers use to authenticate tokens. */
export function tokenReview(tokens: TokenAuthenticator, ownAudiences: readonly string[]): VirtualResource {
  const review = async ({ token, audiences }: TokenReviewSpec): Promise<TokenReviewStatus> => {
    try {
      const answer = await tokens.authenticateToken(token, audiences?.length ? audiences : ownAudiences)
      if (!answer) return { error: unknownToken }
      return { authenticated: true, user: wireUser(withAuthenticated(answer.user)), audiences: [...answer.audiences] }
    } catch (error) {
      return { error: errorText(error) }
    }
  }
  return {
    resource: { group, version: 'v1', resource: 'tokenreviews' },
    subresource: '',
    async create(object) {
      const { spec, status } = object as { spec?: TokenReviewSpec; status?: TokenReviewStatus }
      if (!spec?.token) throw badRequest('token is required for TokenReview in authentication')
      // As upstream, keep the status fields from the request that the review does not set.
      const { authenticated: _, ...sent } = status ?? {}
      return { ...object, status: { user: {}, ...sent, ...(await review(spec)) } }
    },
  }
}

/** Serves SelfSubjectReview (`kubectl auth whoami`). */
export function selfSubjectReview(clock: Clock): VirtualResource {
  return {
    resource: { group, version: 'v1', resource: 'selfsubjectreviews' },
    subresource: '',
    // The response ignores the request's metadata.
    create: ({ kind, apiVersion }, { user }) =>
      Promise.resolve({
        kind,
        apiVersion,
        metadata: { creationTimestamp: timestamp(clock.now()) },
        status: { userInfo: wireUser(user) },
      }),
  }
}

function withAuthenticated(user: UserInfo): UserInfo {
  const name = 'system:authenticated'
  return user.groups.includes(name) ? user : { ...user, groups: [...user.groups, name] }
}
