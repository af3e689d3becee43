/**
 * Deduplicates, aggregates and rate-limits events, like client-go's EventCorrelator. A repeated event increments a count, and many similar
 * events within ten minutes become one combined event. LRU caches bound the state.
 */
import { LRUCache } from 'lru-cache'
import { timestamp } from '../../base/clock.js'
import type { Event } from '../../api/types/core-v1.js'
import { TokenBucket } from '../token-bucket.js'
import type { EventWrite } from './writer.js'

const keysMax = 4096
/** Similar events are combined once this many different messages occur within the interval. */
const similarMax = 10
const similarIntervalMs = 600_000
/** A source may send a burst of 25 events of each type about an object, then one every five minutes. */
const spamBurst = 25
const spamPerSecond = 1 / 300

interface Similar {
  readonly messages: Set<string>
  lastMs: number
}

interface Observed {
  count: number
  firstTimestamp: string
  name: string
}

export class EventCorrelator {
  readonly #similar = new LRUCache<string, Similar>({ max: keysMax })
  readonly #observed = new LRUCache<string, Observed>({ max: keysMax })
  readonly #spam = new LRUCache<string, TokenBucket>({ max: keysMax })

  /** Returns undefined if the event must not be written. */
  correlate(event: Event, nowMs: number): EventWrite | undefined {
    const { message, key } = this.#aggregate(event, nowMs)
    const isCombined = message !== (event.message ?? '')
    // In client-go, a combined event has a source but no reporting component.
    const reporting = isCombined ? { reportingComponent: '', reportingInstance: '' } : {}
    const correlated = this.#count({ ...event, ...reporting, message }, key, nowMs)
    return this.#passesSpamFilter(event, nowMs) ? correlated : undefined
  }

  #aggregate(event: Event, nowMs: number): { message: string; key: string } {
    const aggregate = aggregateKey(event)
    const message = event.message ?? ''
    let similar = this.#similar.get(aggregate)
    if (!similar || nowMs - similar.lastMs > similarIntervalMs) similar = { messages: new Set(), lastMs: nowMs }
    this.#similar.set(aggregate, similar)
    similar.messages.add(message)
    similar.lastMs = nowMs
    if (similar.messages.size < similarMax) return { message, key: [aggregate, event.involvedObject.fieldPath, message].join('\0') }
    similar.messages.delete(similar.messages.values().next().value ?? '')
    return { message: `(combined from similar events): ${message}`, key: aggregate }
  }

  #count(event: Event, key: string, nowMs: number): EventWrite {
    const seen = this.#observed.get(key)
    if (!seen) {
      this.#observed.set(key, { count: 1, firstTimestamp: event.firstTimestamp ?? timestamp(nowMs), name: event.metadata.name ?? '' })
      return { event }
    }
    seen.count++
    const lastTimestamp = event.lastTimestamp ?? timestamp(nowMs)
    const { count, firstTimestamp, name } = seen
    const known: Event = { ...event, metadata: { ...event.metadata, name }, count, firstTimestamp, lastTimestamp }
    return { event: known, patch: { count, lastTimestamp, message: event.message ?? '' } }
  }

  #passesSpamFilter(event: Event, nowMs: number): boolean {
    const key = spamKey(event)
    let bucket = this.#spam.get(key)
    if (!bucket) this.#spam.set(key, (bucket = new TokenBucket({ perSecond: spamPerSecond, burst: spamBurst }, nowMs)))
    return bucket.allow(nowMs)
  }
}

function spamKey({ source, type, involvedObject: about }: Event): string {
  return [source?.component, source?.host, about.kind, about.namespace, about.name, about.uid, about.apiVersion, type].join('\0')
}

function aggregateKey(event: Event): string {
  return [spamKey(event), event.reason].join('\0')
}
