/**
 * Delegated authentication and authorization for a component's server. Client certificates are verified locally, tokens with a
 * TokenReview and permissions with a SubjectAccessReview. Results are cached. A request that needs a review fails if the review does.
 */
import { LRUCache } from 'lru-cache'
import type { TokenReview } from '../../api/types/authentication-v1.js'
import type { SubjectAccessReview } from '../../api/types/authorization-v1.js'
import { unauthorized } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import type { Client } from '../../client/client.js'
import type { Authenticator, Credentials, UserInfo } from '../authn/authenticator.js'
import { clientCertificate } from '../authn/client-certificate.js'
import { requestHeader, type RequestHeaderOptions } from '../authn/request-header.js'
import { unionAuthenticators } from '../authn/union.js'
import type { Attributes } from '../authz/authorizer.js'

export interface DelegatedAuthOptions {
  readonly clock: Clock
  /** The client for TokenReviews. Without it, no token is accepted. */
  readonly authenticationClient?: Client
  /** The client for SubjectAccessReviews. Without it, only system:masters and `alwaysAllowPaths` are allowed. */
  readonly authorizationClient?: Client
  readonly anonymous: boolean
  readonly requestHeader?: RequestHeaderOptions
  /** Exact paths, or with a trailing "*". */
  readonly alwaysAllowPaths: readonly string[]
  readonly tokenTtlMs: number
  readonly allowedTtlMs: number
  readonly deniedTtlMs: number
}

export interface DelegatedAuth {
  /** Returns the user, or undefined if the request is unauthenticated. Throws an Unauthorized StatusError for invalid credentials. */
  authenticate(credentials: Credentials): Promise<UserInfo | undefined>
  authorize(asked: Attributes): Promise<boolean>
}

const cacheMax = 1024
const mastersGroup = 'system:masters'

const authentication = { group: 'authentication.k8s.io', version: 'v1', resource: 'tokenreviews' }
const authorization = { group: 'authorization.k8s.io', version: 'v1', resource: 'subjectaccessreviews' }

export function delegatedAuth(options: DelegatedAuthOptions): DelegatedAuth {
  const authenticator = unionAuthenticators(
    [
      ...(options.requestHeader ? [requestHeader(options.requestHeader)] : []),
      clientCertificate(),
      ...(options.authenticationClient ? [reviewedToken(options.authenticationClient, options)] : []),
    ],
    { anonymous: options.anonymous },
  )
  const permission = reviewedPermission(options)
  const isOpen = (path: string) =>
    options.alwaysAllowPaths.some((allowed) => (allowed.endsWith('*') ? path.startsWith(allowed.slice(0, -1)) : path === allowed))
  return {
    authenticate: async (credentials) => authenticator.authenticate(credentials),
    authorize: async (asked) => {
      if (asked.path !== undefined && isOpen(asked.path)) return true
      if (asked.user.groups.includes(mastersGroup)) return true
      return permission(asked)
    },
  }
}

/** An LRU cache with a TTL per entry and an injected clock. */
class TtlCache<V extends object> {
  readonly #entries = new LRUCache<string, { readonly value: V; readonly untilMs: number }>({ max: cacheMax })
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get(key: string): V | undefined {
    const entry = this.#entries.get(key)
    return entry && this.#clock.monotonic() < entry.untilMs ? entry.value : undefined
  }

  set(key: string, value: V, ttlMs: number): void {
    this.#entries.set(key, { value, untilMs: this.#clock.monotonic() + ttlMs })
  }
}

function reviewedToken(client: Client, { clock, tokenTtlMs }: DelegatedAuthOptions): Authenticator {
  const known = new TtlCache<{ readonly user: UserInfo | undefined }>(clock)
  return {
    name: 'token review',
    async authenticate(credentials) {
      const token = /^bearer +(\S+)$/i.exec(credentials.header('authorization') ?? '')?.[1]
      if (token === undefined) return undefined
      let answer = known.get(token)
      if (!answer) {
        const review = await client.resource<TokenReview>(authentication).create({ metadata: {}, spec: { token } })
        answer = { user: userOf(review) }
        known.set(token, answer, tokenTtlMs)
      }
      if (!answer.user) throw unauthorized()
      return answer.user
    },
  }
}

function userOf({ status }: TokenReview): UserInfo | undefined {
  if (!status?.authenticated || !status.user) return undefined
  const { username = '', uid, groups = [], extra } = status.user
  return { name: username, groups, ...(uid ? { uid } : {}), ...(extra ? { extra } : {}) }
}

function reviewedPermission({ clock, authorizationClient: client, allowedTtlMs, deniedTtlMs }: DelegatedAuthOptions) {
  const known = new TtlCache<{ readonly allowed: boolean }>(clock)
  return async ({ user, verb, resource, path }: Attributes): Promise<boolean> => {
    if (!client) return false
    const spec = {
      user: user.name,
      groups: [...user.groups],
      ...(user.uid ? { uid: user.uid } : {}),
      ...(user.extra ? { extra: Object.fromEntries(Object.entries(user.extra).map(([key, values]) => [key, [...values]])) } : {}),
      ...(resource ? { resourceAttributes: resourceAttributes(verb, resource) } : { nonResourceAttributes: { verb, path: path ?? '' } }),
    }
    const key = JSON.stringify(spec)
    let answer = known.get(key)
    if (!answer) {
      const review = await client.resource<SubjectAccessReview>(authorization).create({ metadata: {}, spec })
      answer = { allowed: review.status?.allowed === true }
      known.set(key, answer, answer.allowed ? allowedTtlMs : deniedTtlMs)
    }
    return answer.allowed
  }
}

function resourceAttributes(verb: string, { group, version, resource, subresource, namespace, name }: NonNullable<Attributes['resource']>) {
  return { verb, group, version, resource, subresource, namespace, name }
}
