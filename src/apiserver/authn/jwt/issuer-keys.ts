/** Fetches an issuer's public keys through OpenID Connect Discovery, and refreshes them when a token names an unknown key. */
import { createLocalJWKSet, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'

/** Fetches a URL over HTTPS and returns the body. */
export type Fetch = (url: string, bearerToken?: string) => Promise<string>

export interface IssuerKeysOptions {
  readonly url: string
  /** An empty string selects the well-known path under the issuer URL. */
  readonly discoveryUrl: string
  readonly fetch: Fetch
  readonly clock: Clock
  readonly logger: Logger
}

/** The minimum time between fetches, so that clients cannot flood the issuer by sending unknown keys. */
const refreshIntervalMs = 10_000

export class IssuerKeys {
  readonly #options: IssuerKeysOptions
  #keys: ReturnType<typeof createLocalJWKSet> | undefined
  #refreshing: Promise<void> | undefined
  #refreshedMs = Number.NEGATIVE_INFINITY

  constructor(options: IssuerKeysOptions) {
    this.#options = options
  }

  /** The key resolver for jose. It rejects if the issuer is unreachable or lacks the key. */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    if (!this.#keys) await this.refresh()
    if (!this.#keys) throw new Error('authenticator not initialized')
    try {
      return await this.#keys(header, token)
    } catch (error) {
      const before = this.#keys
      await this.refresh()
      if (this.#keys === before) throw error
      return this.#keys(header, token)
    }
  }

  /** Fetches the keys, unless the last fetch was too recent. */
  refresh(): Promise<void> {
    const { clock, logger, url } = this.#options
    if (!this.#refreshing && clock.monotonic() - this.#refreshedMs >= refreshIntervalMs) {
      this.#refreshedMs = clock.monotonic()
      this.#refreshing = this.#load()
        .catch((error: unknown) =>
          logger.error('Failed to fetch the signing keys of the token issuer', { issuer: url, error: messageOf(error) }),
        )
        .finally(() => {
          this.#refreshing = undefined
        })
    }
    return this.#refreshing ?? Promise.resolve()
  }

  async #load(): Promise<void> {
    const { url, discoveryUrl, fetch } = this.#options
    const where = discoveryUrl || `${url.replace(/\/$/, '')}/.well-known/openid-configuration`
    const { issuer, jwks_uri: keysAt } = JSON.parse(await fetch(where)) as { issuer?: unknown; jwks_uri?: unknown }
    if (issuer !== url)
      throw new Error(`issuer did not match the issuer returned by provider, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer)}`)
    if (typeof keysAt !== 'string' || !keysAt.startsWith('https://'))
      throw new Error('jwks_uri in the discovery document is missing or is not an https URL')
    this.#keys = createLocalJWKSet(JSON.parse(await fetch(keysAt)) as JSONWebKeySet)
  }
}
