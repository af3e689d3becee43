/**
 * Correlates events that have an action (events.k8s.io, KEP-383). The second occurrence starts a series. After that, its count is written
 * only when the series is refreshed or finished. Age bounds the state, because a limit on its size would split the series of many pods.
 */
import type { Event, EventSeries, ObjectReference } from '../../api/types/core-v1.js'
import { microTimestamp } from '../../base/clock.js'
import type { EventWriter, EventWriterOptions } from './writer.js'

/** A series ends after this long without a repeat. This is also the interval between checks. */
const finishMs = 6 * 60_000
/** A series that continues is written this often, so that its event does not expire. */
const refreshMs = 30 * 60_000

interface Series {
  readonly first: Event
  count: number
  lastMs: number
}

export class SeriesCorrelator {
  readonly #options: EventWriterOptions
  readonly #writer: EventWriter
  readonly #series = new Map<string, Series>()

  constructor(options: EventWriterOptions, writer: EventWriter) {
    this.#options = options
    this.#writer = writer
  }

  record(event: Event): void {
    const nowMs = this.#options.clock.now()
    const key = keyOf(event)
    const known = this.#series.get(key)
    if (known) {
      known.count++
      known.lastMs = nowMs
      if (known.count === 2) this.#writeCount(known)
      return
    }
    this.#series.set(key, { first: event, count: 1, lastMs: nowMs })
    this.#writer.add({ event })
    // The checks reject only when the component stops.
    if (this.#series.size === 1) this.#checkUntilEmpty().catch(() => undefined)
  }

  async #checkUntilEmpty(): Promise<void> {
    const { clock, signal } = this.#options
    for (let elapsedMs = finishMs; this.#series.size > 0; elapsedMs += finishMs) {
      await clock.sleep(finishMs, signal)
      for (const [key, series] of this.#series) {
        const isFinished = clock.now() - series.lastMs >= finishMs
        if (isFinished) this.#series.delete(key)
        if (series.count > 1 && (isFinished || elapsedMs % refreshMs === 0)) this.#writeCount(series)
      }
    }
  }

  #writeCount({ first, count, lastMs }: Series): void {
    const series: EventSeries = { count, lastObservedTime: microTimestamp(lastMs) }
    this.#writer.add({ event: { ...first, series }, patch: { series } })
  }
}

/** The key includes the objects' versions but not the message, so a series keeps its first message. */
function keyOf({ type, action, reason, reportingComponent, involvedObject, related }: Event): string {
  return [type, action, reason, reportingComponent, versionOf(involvedObject), related && versionOf(related)].join('\0')
}

function versionOf({ kind, namespace, name, uid, resourceVersion }: ObjectReference): string {
  return [kind, namespace, name, uid, resourceVersion].join('\0')
}
