import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../../base/clock.js'
import type { TokenResponse, TokenAuthenticator } from './token-authenticator.js'

export interface TokenCacheOptions {
  readonly clock: Clock
  /** The TTL for accepted tokens. Zero disables caching. */
  readonly successMs: number
  /** The TTL for unknown tokens. Errors are never cached, because they can come from a temporary outage. */
  readonly failureMs: number
}

const cacheSizeMax = 4096

interface CacheEntry {
  readonly untilMs: number
  readonly answer: TokenResponse | undefined
}

/** Caches the results of a slow authenticator. Concurrent lookups of the same token share one call. */
export function cachedTokens(inner: TokenAuthenticator, { clock, successMs, failureMs }: TokenCacheOptions): TokenAuthenticator {
  const cache = new LRUCache<string, CacheEntry>({ max: cacheSizeMax })
  const inFlight = new Map<string, Promise<TokenResponse | undefined>>()
  const keep = (key: string, answer: CacheEntry['answer'], ms: number) => {
    if (ms > 0) cache.set(key, { answer, untilMs: clock.monotonic() + ms })
  }
  const ask = async (key: string, token: string, audiences: readonly string[]) => {
    try {
      const answer = await inner.authenticateToken(token, audiences)
      keep(key, answer, answer ? successMs : failureMs)
      return answer
    } finally {
      inFlight.delete(key)
    }
  }
  return {
    name: inner.name,
    authenticateToken(token, audiences) {
      const key = hash('sha256', `${audiences.join('\0')}\0\0${token}`, 'base64url')
      const known = cache.get(key)
      if (known && known.untilMs > clock.monotonic()) return known.answer
      let pending = inFlight.get(key)
      if (!pending) inFlight.set(key, (pending = ask(key, token, audiences)))
      return pending
    },
  }
}
