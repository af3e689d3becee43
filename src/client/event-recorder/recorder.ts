/**
 * Writes core/v1 Events in the background from bounded queues. Events about one object are written in order. Events about different objects
 * can be written concurrently.
 */
import type { KubeObject } from '../../api/object.js'
import { hasReason, ignoreNotFound, StatusError } from '../../api/status.js'
import type { Event, ObjectReference } from '../../api/types/core-v1.js'
import { microTimestamp, timestamp } from '../../base/clock.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../client.js'
import type { ActionRecorder, EventAction, EventObject, EventRecorder } from '../event-recorder.js'
import { resources } from '../resources.js'
import { type Correlated, type Correlator, EventCorrelator } from './correlator.js'
import { SeriesCorrelator } from './series.js'

/** Events beyond this queue length are dropped, as in client-go. */
const queueMax = 1000
const lanesCount = 8
const triesMax = 12
const retryMs = 10_000

export interface EventRecorderOptions extends ComponentDeps {
  readonly client: Client
  /** The reporting component, such as "deployment-controller" or "kubelet". */
  readonly component: string
  /** The reporting host, for components that run on every node. */
  readonly host?: string
  /** Aborting it drops the queued events. */
  readonly signal?: AbortSignal
}

export function eventRecorder(options: EventRecorderOptions): EventRecorder {
  return new BackgroundRecorder(options, () => new EventCorrelator())
}

/** Requires `host`, which is part of `reportingInstance`. */
export function actionRecorder(options: EventRecorderOptions & { readonly host: string }): ActionRecorder {
  return new BackgroundRecorder(options, () => new SeriesCorrelator())
}

interface Lane {
  queue: Correlated[]
  isWriting: boolean
}

/** Returns the index of the queue for an object's events. */
function laneOf({ metadata }: KubeObject): number {
  const text = metadata.uid ?? metadata.name ?? ''
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (hash * 31 + text.charCodeAt(at)) >>> 0
  return hash % lanesCount
}

class BackgroundRecorder implements EventRecorder {
  readonly #options: EventRecorderOptions
  /** Created on first use, because its caches are large and most recorders never receive an event. */
  #correlatorOnUse: Correlator | undefined
  readonly #makeCorrelator: () => Correlator
  readonly #lanes = Array.from({ length: lanesCount }, (): Lane => ({ queue: [], isWriting: false }))
  #waiting = 0
  #dropped = 0
  /** Keeps the names of simultaneous events unique. */
  #serial = 0

  constructor(options: EventRecorderOptions, makeCorrelator: () => Correlator) {
    this.#options = options
    this.#makeCorrelator = makeCorrelator
  }

  /** `more` is a field path or an action. */
  event(about: KubeObject, type: 'Normal' | 'Warning', reason: string, message: string, more?: string | EventAction): void {
    const { signal, clock, dropsEvents } = this.#options
    if (signal?.aborted || dropsEvents) return
    if (this.#waiting >= queueMax) {
      this.#dropped++
      return
    }
    // Correlating first keeps rate-limited events from filling the queue.
    const correlated = this.#correlator().correlate(this.#make(about, { type, reason, message }, more), clock.now())
    if (!correlated) return
    const lane = this.#lanes[laneOf(about)] as Lane
    lane.queue.push(correlated)
    this.#waiting++
    if (lane.isWriting) return
    lane.isWriting = true
    queueMicrotask(() => void this.#run(lane))
  }

  #correlator(): Correlator {
    this.#correlatorOnUse ??= this.#makeCorrelator()
    return this.#correlatorOnUse
  }

  #make(about: KubeObject, what: Pick<Event, 'type' | 'reason' | 'message'>, more: string | EventAction | undefined): Event {
    const { clock, component, host } = this.#options
    const { namespace, name } = about.metadata
    const nowMs = clock.now()
    this.#serial = (this.#serial + 1) % 1_000_000
    const nanoseconds = BigInt(Math.floor(nowMs)) * 1_000_000n + BigInt(this.#serial)
    const metadata = { name: `${name}.${nanoseconds.toString(16)}`, namespace: namespace || 'default' }
    const involvedObject = { ...referenceTo(about), ...(typeof more === 'string' ? { fieldPath: more } : {}) }
    const event = { metadata, involvedObject, ...what, reportingComponent: component }
    if (typeof more === 'object') {
      const { action } = more
      return { action, eventTime: microTimestamp(nowMs), reportingInstance: `${component}-${host}`, ...event }
    }
    const now = timestamp(nowMs)
    return {
      count: 1,
      firstTimestamp: now,
      lastTimestamp: now,
      source: { component, ...(host ? { host } : {}) },
      reportingInstance: host ?? '',
      ...event,
    }
  }

  /** Never throws, because no caller awaits it. */
  async #run(lane: Lane): Promise<void> {
    const { logger, signal } = this.#options
    while (lane.queue.length > 0 && !signal?.aborted) {
      const batch = lane.queue
      lane.queue = []
      for (const correlated of batch) {
        this.#waiting--
        if (signal?.aborted) break
        try {
          await this.#write(correlated)
        } catch (error) {
          const { reason, metadata } = correlated.event
          logger.warn('Failed to write an event', { reason, object: metadata.name, error: messageOf(error) })
        }
      }
    }
    lane.isWriting = false
    if (this.#waiting > 0 || this.#dropped === 0) return
    logger.warn('Dropped events because the write queue was full', { count: this.#dropped })
    this.#dropped = 0
  }

  async #write(correlated: Correlated): Promise<void> {
    const { clock, random, logger, signal } = this.#options
    for (let tries = 1; ; tries++) {
      try {
        const written = await this.#send(correlated)
        this.#correlator().written(correlated.key, written.metadata.name ?? '')
        return
      } catch (error) {
        if (error instanceof StatusError) {
          // A duplicate event or a terminating namespace is not worth logging.
          if (hasReason(error, 'AlreadyExists') || isNamespaceTerminating(error)) return
          throw error
        }
        if (tries >= triesMax || signal?.aborted) throw error
        logger.debug('Failed to write an event; retrying', { error: messageOf(error) })
        // Jitter on the first delay keeps components from all retrying at the same time.
        await clock.sleep(tries === 1 ? retryMs * random.next() : retryMs, signal)
      }
    }
  }

  async #send({ event, patch }: Correlated): Promise<Event> {
    const events = this.#options.client.resource<Event>(resources.events)
    const { namespace = '', name = '' } = event.metadata
    if (patch) {
      const patched = await ignoreNotFound(events.patch(namespace, name, { type: 'strategic', body: patch }, this.#writeOptions()))
      if (patched) return patched
    }
    // An event that has expired is recreated with its count.
    return events.create({ apiVersion: 'v1', kind: 'Event', ...event }, this.#writeOptions())
  }

  #writeOptions(): { signal?: AbortSignal } {
    const { signal } = this.#options
    return signal ? { signal } : {}
  }
}

function referenceTo({ apiVersion, kind, metadata }: EventObject): ObjectReference {
  const { namespace, name, uid, resourceVersion } = metadata
  return { apiVersion, kind, namespace, name, uid, resourceVersion }
}

function isNamespaceTerminating(error: StatusError): boolean {
  return error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false
}
