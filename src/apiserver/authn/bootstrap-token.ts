import { timingSafeEqual } from 'node:crypto'
import type { Clock } from '../../base/clock.js'
import type { Secret } from '../../api/types/core-v1.js'
import type { Lister } from '../../client/informer.js'
import type { TokenAuthenticator } from './token-authenticator.js'
import { agnosticAudiences } from './token-authenticator.js'

const tokenPattern = /^([a-z0-9]{6})\.([a-z0-9]{16})$/
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/

/**
 * Authenticates the bootstrap tokens ("id.secret") of joining nodes against the bootstrap-token-<id> Secrets in kube-system. A token that
 * is expired, malformed or not enabled for authentication is treated as unknown, without a reason.
 */
export function bootstrapTokens(options: {
  readonly secrets: Lister<Secret>
  readonly clock: Clock
  readonly audiences: readonly string[]
}): TokenAuthenticator {
  return {
    name: 'bootstrap tokens',
    authenticateToken(token, asked) {
      const [, id, secret] = tokenPattern.exec(token) ?? []
      if (!id || !secret) return undefined
      const found = options.secrets.get(`kube-system/bootstrap-token-${id}`)
      if (!found || found.metadata.deletionTimestamp || found.type !== 'bootstrap.kubernetes.io/token') return undefined
      const field = (name: string) => Buffer.from(found.data?.[name] ?? '', 'base64').toString()
      if (field('token-id') !== id || !sameText(field('token-secret'), secret)) return undefined
      if (field('usage-bootstrap-authentication') !== 'true') return undefined
      const expiration = field('expiration')
      // Fail closed by treating an invalid date as expired.
      if (expiration !== '' && !(Date.parse(expiration) > options.clock.now())) return undefined
      const groups = extraGroups(field('auth-extra-groups'))
      const audiences = agnosticAudiences(asked, options.audiences)
      if (!groups || !audiences) return undefined
      return { user: { name: `system:bootstrap:${id}`, groups: ['system:bootstrappers', ...groups] }, audiences }
    },
  }
}

/** Returns undefined if a group lacks the prefix system:bootstrappers, so that the Secret cannot grant arbitrary groups. */
function extraGroups(text: string): string[] | undefined {
  if (text === '') return []
  const groups = text.split(',').map((group) => group.trim())
  return groups.every((group) => groupPattern.test(group)) ? groups : undefined
}

function sameText(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)]
  return left.length === right.length && timingSafeEqual(left, right)
}
