import type { UserInfo as WireUser } from '../../api/types/authentication-v1.js'
import type { UserInfo } from './authenticator.js'

/** Converts a user to the UserInfo type of authentication.k8s.io. */
export function wireUser({ name, uid, groups, extra }: UserInfo): WireUser {
  return {
    username: name,
    ...(uid ? { uid } : {}),
    ...(groups.length > 0 ? { groups: [...groups] } : {}),
    ...(extra ? { extra: Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, [...values]])) } : {}),
  }
}
