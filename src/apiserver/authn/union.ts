import { hasReason } from '../../api/status.js'
import { type Authenticator, anonymous, type Credentials, type UserInfo } from './authenticator.js'

const authenticatedGroup = 'system:authenticated'

export interface UnionOptions {
  readonly anonymous: boolean
  readonly onRejection?: ((rejection: unknown, credentials: Credentials) => void) | undefined
}

/**
 * Tries each authenticator in order and adds system:authenticated to the first user found. An invalid credential fails the request only if
 * no other credential is valid. Without credentials, the result is the anonymous user if that is enabled, or else undefined.
 */
export function unionAuthenticators(authenticators: readonly Authenticator[], options: UnionOptions): Authenticator {
  // A cached credential returns the same UserInfo object each time, so the copy with the added group can be cached too.
  const enlarged = new WeakMap<UserInfo, UserInfo>()
  const finish = (user: UserInfo): UserInfo => {
    if (user.groups.includes(authenticatedGroup) || user.name === anonymous.name) return user
    let known = enlarged.get(user)
    if (!known) {
      known = { ...user, groups: [...user.groups, authenticatedGroup] }
      enlarged.set(user, known)
    }
    return known
  }
  const authenticateFrom = (
    first: number,
    credentials: Credentials,
    earlierRejection: unknown,
  ): UserInfo | undefined | Promise<UserInfo | undefined> => {
    let rejection = earlierRejection
    for (let at = first; at < authenticators.length; at++) {
      try {
        const user = authenticators[at]?.authenticate(credentials)
        if (user instanceof Promise) return continueAfter(user, at, credentials, rejection)
        if (user) return finish(user)
      } catch (error) {
        if (!hasReason(error, 'Unauthorized')) throw error
        rejection = error
      }
    }
    if (!rejection) return options.anonymous ? anonymous : undefined
    options.onRejection?.(rejection, credentials)
    throw rejection
  }
  const continueAfter = async (pending: Promise<UserInfo | undefined>, at: number, credentials: Credentials, earlierRejection: unknown) => {
    let rejection = earlierRejection
    try {
      const user = await pending
      if (user) return finish(user)
    } catch (error) {
      if (!hasReason(error, 'Unauthorized')) throw error
      rejection = error
    }
    return authenticateFrom(at + 1, credentials, rejection)
  }
  return { name: 'union', authenticate: (credentials) => authenticateFrom(0, credentials, undefined) }
}
