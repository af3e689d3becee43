/**
 * Caches the positive and negative (RFC 2308) answers of later plugins for their TTL. A cached answer is encoded once, and is served with
 * its remaining TTL.
 */
import { LRUCache } from 'lru-cache'
import { type Answer, Body, type Handler } from '../../answer.js'
import type { Link, Plugin, Setup } from '../../plugin.js'
import { flags, rcodes, types } from '../../wire/constants.js'
import { zoneOf } from '../../wire/name.js'
import type { Query } from '../../wire/reader.js'
import { type Rr, soaMinimum } from '../../wire/record.js'
import { type CacheOptions, cacheOptions, type CacheLimits } from './options.js'

interface Item {
  readonly answer: Answer
  readonly storedAtMs: number
  readonly ttl: number
  hits: number
  lastHitMs: number
  refreshing: boolean
}

type Kind = 'success' | 'denial'

export const cache: Plugin = {
  name: 'cache',
  setup: (directives, setup) => new CacheLink(cacheOptions(directives, setup.zones), setup),
}

class CacheLink implements Link {
  readonly #options: CacheOptions
  readonly #setup: Setup
  readonly #stores: Readonly<Record<Kind, LRUCache<string, Item>>>
  readonly #counts: Readonly<Record<'requests' | 'misses' | 'stale' | 'prefetch' | Kind, () => void>>
  readonly #kindLabels: Readonly<Record<Kind, readonly string[]>>

  constructor(options: CacheOptions, setup: Setup) {
    this.#options = options
    this.#setup = setup
    const zones = options.zones.join(',')
    const labels = [setup.server, zones, '']
    this.#kindLabels = { success: [setup.server, 'success', zones, ''], denial: [setup.server, 'denial', zones, ''] }
    const { cacheRequests, cacheMisses, cacheServedStale, cachePrefetch, cacheHits } = setup.metrics
    this.#counts = {
      requests: cacheRequests.of(labels),
      misses: cacheMisses.of(labels),
      stale: cacheServedStale.of(labels),
      prefetch: cachePrefetch.of(labels),
      success: cacheHits.of(this.#kindLabels.success),
      denial: cacheHits.of(this.#kindLabels.denial),
    }
    const store = (kind: Kind) =>
      new LRUCache<string, Item>({
        max: options[kind].capacity,
        dispose: (_, __, reason) => void (reason === 'evict' && setup.metrics.cacheEvictions.inc(this.#kindLabels[kind])),
      })
    this.#stores = { success: store('success'), denial: store('denial') }
  }

  handler(next: Handler): Handler {
    return (query) => {
      if (zoneOf(this.#options.zones, query.key) === undefined) return next(query)
      this.#counts.requests()
      const key = keyOf(query)
      const nowMs = this.#setup.clock.monotonic()
      const kind: Kind = this.#fresh('denial', key, nowMs) ? 'denial' : 'success'
      const item = this.#stores[kind].get(key)
      if (!item || !this.#usable(item, nowMs)) {
        this.#counts.misses()
        const answer = next(query)
        return answer instanceof Promise
          ? answer.then((each) => this.#cacheAnswer(key, query, each))
          : this.#cacheAnswer(key, query, answer)
      }
      const left = item.ttl - Math.floor((nowMs - item.storedAtMs) / 1000)
      if (left <= 0) return this.#stale(item, { key, query, next, kind })
      this.#counts[kind]()
      if (this.#isPopular(item, left, nowMs)) this.#refresh(item, key, query, next)
      return hit(item, query, this.#options.keepTtl ? undefined : left)
    }
  }

  #fresh(kind: Kind, key: string, nowMs: number): boolean {
    const item = this.#stores[kind].get(key)
    return item !== undefined && nowMs - item.storedAtMs < item.ttl * 1000
  }

  #usable(item: Item, nowMs: number): boolean {
    return nowMs - item.storedAtMs < item.ttl * 1000 + this.#options.staleMs
  }

  /** Serves an expired entry with a TTL of 0, either while it is being refreshed or after the refresh has failed. */
  #stale(item: Item, { key, query, next, kind }: { key: string; query: Query; next: Handler; kind: Kind }): Answer | Promise<Answer> {
    const old = () => {
      this.#counts.stale()
      this.#counts[kind]()
      return hit(item, query, 0)
    }
    if (!this.#options.verifyStale) {
      this.#refresh(item, key, query, next)
      return old()
    }
    const isBetter = (answer: Answer) => answer.rcode === rcodes.NOERROR || answer.rcode === rcodes.NXDOMAIN
    return Promise.resolve(next(query)).then(
      (answer) => (isBetter(answer) ? this.#cacheAnswer(key, query, answer) : old()),
      () => old(),
    )
  }

  #isPopular(item: Item, left: number, nowMs: number): boolean {
    const { prefetchAmount, prefetchWithinMs, prefetchPercentage } = this.#options
    if (prefetchAmount === 0) return false
    item.hits = nowMs - item.lastHitMs > prefetchWithinMs ? 1 : item.hits + 1
    item.lastHitMs = nowMs
    return item.hits >= prefetchAmount && left <= Math.ceil((item.ttl * prefetchPercentage) / 100)
  }

  #refresh(item: Item, key: string, query: Query, next: Handler): void {
    if (item.refreshing) return
    item.refreshing = true
    this.#counts.prefetch()
    void Promise.resolve(next(query)).then(
      (answer) => {
        item.refreshing = false
        // A failure must not replace a usable entry.
        if (answer.rcode !== rcodes.NOERROR && answer.rcode !== rcodes.NXDOMAIN) return
        this.#cacheAnswer(key, query, answer)
        const renewed = this.#stores.success.peek(key) ?? this.#stores.denial.peek(key)
        if (renewed) Object.assign(renewed, { hits: item.hits, lastHitMs: item.lastHitMs })
      },
      () => {
        item.refreshing = false
      },
    )
  }

  /** Caches the answer if it is cacheable, and returns the form to send. */
  #cacheAnswer(key: string, query: Query, answer: Answer): Answer {
    const kind = kindOf(answer, query)
    if (!kind) return answer
    const share = this.#options[kind]
    const ttl = answer.rcode === rcodes.SERVFAIL ? Math.floor(this.#options.servfailMs / 1000) : ttlOf(answer, kind, share)
    // Cap the first response too, so that its TTL is consistent with later cache hits.
    const kept = answer.body.ttls.most > ttl ? { ...answer, body: capped(answer.body, ttl) } : answer
    if (ttl <= 0 || zoneOf(share.except, query.key) !== undefined) return kept
    const { clock, metrics } = this.#setup
    const nowMs = clock.monotonic()
    this.#stores[kind].set(key, { answer: kept, storedAtMs: nowMs, ttl, hits: 0, lastHitMs: nowMs, refreshing: false })
    if (kind === 'success') this.#stores.denial.delete(key)
    metrics.cacheEntries.set(this.#kindLabels[kind], this.#stores[kind].size)
    return { ...kept, flags: flagsFor(kept, query) }
  }
}

/** The key includes the DO and CD bits, because they change the answer. */
function keyOf({ key, type, class: cls, dnssec, checkingDisabled }: Query): string {
  return `${type} ${cls} ${dnssec ? 1 : 0}${checkingDisabled ? 1 : 0} ${key}`
}

/** As in CoreDNS, a cache hit always sets the AA bit, because some resolver libraries require it. */
function hit(item: Item, query: Query, ttl: number | undefined): Answer {
  const { answer } = item
  const word = flagsFor(answer, query) | flags.AA
  return { rcode: answer.rcode, flags: word, body: answer.body, plugin: 'cache', ...(ttl === undefined ? {} : { ttl }) }
}

/** Keeps the AD bit only if the query set DO or AD (RFC 6840, 5.7). */
function flagsFor(answer: Answer, query: Query): number {
  const isWanted = query.dnssec || (query.flags & flags.AD) !== 0
  return isWanted ? answer.flags : answer.flags & ~flags.AD
}

/** Returns undefined if the answer is not cacheable. */
function kindOf({ rcode, body, flags: word }: Answer, query: Query): Kind | undefined {
  if (word & flags.TC) return undefined
  const hasSoa = body.authority.some(({ type }) => type === types.SOA)
  if (rcode === rcodes.NXDOMAIN) return hasSoa ? 'denial' : undefined
  if (rcode === rcodes.SERVFAIL) return 'denial'
  if (rcode !== rcodes.NOERROR) return undefined
  if (body.answers.length === 0) return hasSoa ? 'denial' : body.authority.length + body.additional.length > 0 ? 'success' : undefined
  const isAnswer = query.type === types.ANY || body.answers.some(({ type }) => type === query.type)
  // A dangling CNAME is cacheable only with an SOA record, which provides the negative TTL.
  return isAnswer || hasSoa ? 'success' : undefined
}

function ttlOf({ body }: Answer, kind: Kind, { ttlMax, ttlMin }: CacheLimits): number {
  const denied = kind === 'denial' ? body.authority.find(({ type }) => type === types.SOA) : undefined
  const least = Math.min(denied ? soaMinimum(denied) : ttlMax, body.ttls.least)
  return Math.min(ttlMax, Math.max(ttlMin, least))
}

function capped(body: Body, ttl: number): Body {
  const cap = (records: readonly Rr[]) => records.map((record) => (record.ttl > ttl ? { ...record, ttl } : record))
  return new Body(cap(body.answers), cap(body.authority), cap(body.additional))
}
