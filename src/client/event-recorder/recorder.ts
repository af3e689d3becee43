/**
 * Recorders that write core/v1 Events through a client in the background, from bounded queues: those about one object in order,
 * those about different objects a few at once.
 */
import type { KubeObject } from '../../api/object.js'
import { hasReason, StatusError } from '../../api/status.js'
import type { Event, ObjectReference } from '../../api/types/core-v1.js'
import { microTimestamp, timestamp } from '../../base/clock.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../client.js'
import type { ActionRecorder, EventAction, EventObject, EventRecorder } from '../event-recorder.js'
import { resources } from '../resources.js'
import { type Correlated, type Correlator, EventCorrelator } from './correlator.js'
import { SeriesCorrelator } from './series.js'

/** Events that wait to be written; more are dropped (client-go's figures). */
const queueMax = 1000
const lanesCount = 8
const triesMax = 12
const retryMs = 10_000

export interface EventRecorderOptions extends ComponentDeps {
  readonly client: Client
  /** Who reports: "deployment-controller", "kubelet". */
  readonly component: string
  /** The machine it reports from; for those that run on each node. */
  readonly host?: string
  /** Aborted: what still waits is dropped. */
  readonly signal?: AbortSignal
}

export function eventRecorder(options: EventRecorderOptions): EventRecorder {
  return new BackgroundRecorder(options, () => new EventCorrelator())
}

/** `host` is needed: it is a part of who reports. */
export function actionRecorder(options: EventRecorderOptions & { readonly host: string }): ActionRecorder {
  return new BackgroundRecorder(options, () => new SeriesCorrelator())
}

interface Lane {
  queue: Correlated[]
  isWriting: boolean
}

/** Which lane an object's events go through. */
function laneOf({ metadata }: KubeObject): number {
  const text = metadata.uid ?? metadata.name ?? ''
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (hash * 31 + text.charCodeAt(at)) >>> 0
  return hash % lanesCount
}

class BackgroundRecorder implements EventRecorder {
  readonly #options: EventRecorderOptions
  /** Made for the first event: most of a controller manager's forty recorders never see one, and its tables are big. */
  #correlatorOnUse: Correlator | undefined
  readonly #makeCorrelator: () => Correlator
  readonly #lanes = Array.from({ length: lanesCount }, (): Lane => ({ queue: [], isWriting: false }))
  #waiting = 0
  #dropped = 0
  /** Makes the names of events of one instant differ. */
  #serial = 0

  constructor(options: EventRecorderOptions, makeCorrelator: () => Correlator) {
    this.#options = options
    this.#makeCorrelator = makeCorrelator
  }

  /** `more`: the part of the object that it is about, or what was being done. */
  event(about: KubeObject, type: 'Normal' | 'Warning', reason: string, message: string, more?: string | EventAction): void {
    const { signal, clock } = this.#options
    if (signal?.aborted) return
    if (this.#waiting >= queueMax) {
      this.#dropped++
      return
    }
    // Before it waits: of thousands that a big controller says at once only the few that will be written take a place.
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
      return { ...event, action, eventTime: microTimestamp(nowMs), reportingInstance: `${component}-${host}` }
    }
    const now = timestamp(nowMs)
    return {
      ...event,
      count: 1,
      firstTimestamp: now,
      lastTimestamp: now,
      source: { component, ...(host ? { host } : {}) },
      reportingInstance: host ?? '',
    }
  }

  /** Never throws: nobody waits for an event. */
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
          // Said already, or of a namespace that goes: not worth a line of the log.
          if (hasReason(error, 'AlreadyExists') || isOfGoingNamespace(error)) return
          throw error
        }
        if (tries >= triesMax || signal?.aborted) throw error
        logger.debug('Failed to write an event; retrying', { error: messageOf(error) })
        // The first wait is spread, so that components that lost one server do not come back together.
        await clock.sleep(tries === 1 ? retryMs * random.next() : retryMs, signal)
      }
    }
  }

  async #send({ event, patch }: Correlated): Promise<Event> {
    const events = this.#options.client.resource<Event>(resources.events)
    const { namespace = '', name = '' } = event.metadata
    if (patch) {
      try {
        return await events.patch(namespace, name, { type: 'strategic', body: patch }, this.#writeOptions())
      } catch (error) {
        // It has expired: told anew, with its count.
        if (!hasReason(error, 'NotFound')) throw error
      }
    }
    return events.create({ ...event, apiVersion: 'v1', kind: 'Event' }, this.#writeOptions())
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

function isOfGoingNamespace(error: StatusError): boolean {
  return error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false
}
