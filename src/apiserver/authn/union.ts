import { hasReason } from '../../api/status.js'
import { type Authenticator, anonymous, type Credentials, type UserInfo } from './authenticator.js'

const authenticatedGroup = 'system:authenticated'

/**
 * Tries each authenticator in order and adds system:authenticated to the first user found. An invalid credential fails the request only if
 * no other credential is valid. Without credentials, the result is the anonymous user if that is enabled, or else undefined.
 */
export function unionAuthenticators(authenticators: readonly Authenticator[], options: { readonly anonymous: boolean }): Authenticator {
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
  const askFrom = (first: number, credentials: Credentials, refused: unknown): UserInfo | undefined | Promise<UserInfo | undefined> => {
    let refusal = refused
    for (let at = first; at < authenticators.length; at++) {
      try {
        const user = authenticators[at]?.authenticate(credentials)
        if (user instanceof Promise) return continueAfter(user, at, credentials, refusal)
        if (user) return finish(user)
      } catch (error) {
        if (!hasReason(error, 'Unauthorized')) throw error
        refusal = error
      }
    }
    if (refusal) throw refusal
    return options.anonymous ? anonymous : undefined
  }
  const continueAfter = async (pending: Promise<UserInfo | undefined>, at: number, credentials: Credentials, refused: unknown) => {
    let refusal = refused
    try {
      const user = await pending
      if (user) return finish(user)
    } catch (error) {
      if (!hasReason(error, 'Unauthorized')) throw error
      refusal = error
    }
    return askFrom(at + 1, credentials, refusal)
  }
  return { name: 'union', authenticate: (credentials) => askFrom(0, credentials, undefined) }
}
