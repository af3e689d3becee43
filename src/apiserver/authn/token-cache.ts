import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../../base/clock.js'
import type { TokenAnswer, TokenAuthenticator } from './token-authenticator.js'

export interface TokenCacheOptions {
  readonly clock: Clock
  /** The TTL for accepted tokens. Zero disables caching. */
  readonly successMs: number
  /** The TTL for unknown tokens. Errors are never cached, because they can come from a temporary outage. */
  readonly failureMs: number
}

const answersMax = 4096

interface Kept {
  readonly untilMs: number
  readonly answer: TokenAnswer | undefined
}

/** Caches the results of a slow authenticator. Concurrent lookups of the same token share one call. */
export function cachedTokens(inner: TokenAuthenticator, { clock, successMs, failureMs }: TokenCacheOptions): TokenAuthenticator {
  const kept = new LRUCache<string, Kept>({ max: answersMax })
  const asking = new Map<string, Promise<TokenAnswer | undefined>>()
  const keep = (key: string, answer: Kept['answer'], ms: number) => {
    if (ms > 0) kept.set(key, { answer, untilMs: clock.monotonic() + ms })
  }
  const ask = async (key: string, token: string, audiences: readonly string[]) => {
    try {
      const answer = await inner.authenticateToken(token, audiences)
      keep(key, answer, answer ? successMs : failureMs)
      return answer
    } finally {
      asking.delete(key)
    }
  }
  return {
    name: inner.name,
    authenticateToken(token, audiences) {
      const key = hash('sha256', `${audiences.join('\0')}\0\0${token}`, 'base64url')
      const known = kept.get(key)
      if (known && known.untilMs > clock.monotonic()) return known.answer
      let pending = asking.get(key)
      if (!pending) asking.set(key, (pending = ask(key, token, audiences)))
      return pending
    },
  }
}
