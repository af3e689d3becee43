import { nodeUserPrefix } from '../../../api/well-known.js'
import type { UserInfo } from '../../authn/authenticator.js'

/** Returns NAME, which can be empty, for the user system:node:NAME in the group system:nodes. Returns undefined for other users. */
export function nodeNameOf(user: UserInfo): string | undefined {
  return user.name.startsWith(nodeUserPrefix) && user.groups.includes('system:nodes') ? user.name.slice(nodeUserPrefix.length) : undefined
}
