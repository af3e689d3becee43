/**
 * Correlates events that have an action (events.k8s.io, KEP-383). The second occurrence starts a series. Its count is written periodically
 * instead of on every repeat.
 */
import { LRUCache } from 'lru-cache'
import type { Event } from '../../api/types/core-v1.js'
import { microTimestamp } from '../../base/clock.js'
import type { Correlated, Correlator } from './correlator.js'

const keysMax = 4096
/** A series ends after this long without a repeat. This is also the interval at which its count is written. */
const finishMs = 6 * 60_000

interface Series {
  readonly name: string
  count: number
  lastMs: number
  writtenMs: number
}

export class SeriesCorrelator implements Correlator {
  readonly #series = new LRUCache<string, Series>({ max: keysMax })

  correlate(event: Event, nowMs: number): Correlated | undefined {
    const key = keyOf(event)
    const known = this.#series.get(key)
    if (!known || nowMs - known.lastMs > finishMs) {
      this.#series.set(key, { name: event.metadata.name ?? '', count: 1, lastMs: nowMs, writtenMs: nowMs })
      return { event, key }
    }
    known.count++
    known.lastMs = nowMs
    if (known.count > 2 && nowMs - known.writtenMs < finishMs) return undefined
    known.writtenMs = nowMs
    const series = { count: known.count, lastObservedTime: microTimestamp(nowMs) }
    return { event: { ...event, metadata: { ...event.metadata, name: known.name }, series }, patch: { series }, key }
  }

  written(): void {
    // The series already has the event's name.
  }
}

/** The key includes the object's version but not the message, so a series keeps its first message. */
function keyOf({ type, action, reason, involvedObject: about }: Event): string {
  return [type, action, reason, about.kind, about.namespace, about.name, about.uid, about.resourceVersion].join('\0')
}
