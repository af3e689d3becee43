/**
 * Writes Events in the background from a bounded queue. Events about one object are written in order, and others concurrently. The log
 * reports each event that is lost, unless its namespace is being deleted.
 */
import { hasReason, ignoreNotFound, StatusError } from '../../api/status.js'
import type { Event } from '../../api/types/core-v1.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { warning } from '../../base/warning.js'
import type { Client } from '../client.js'
import { resources } from '../resources.js'
import { DropLog } from './drop-log.js'
import { hashOf } from './hash.js'

const triesMax = 12
const retryMs = 10_000

/** If `patch` is set, it updates the existing event. Otherwise the event is created. */
export interface EventWrite {
  readonly event: Event
  readonly patch?: Pick<Event, 'count' | 'lastTimestamp' | 'message' | 'series'>
}

export interface EventWriterOptions extends ComponentDeps {
  readonly client: Client
  /** Aborting it drops the queued events, as a shutdown does in client-go. */
  readonly signal?: AbortSignal
}

export interface WriteLimits {
  readonly queuedMax: number
  readonly inFlightMax: number
}

export class EventWriter {
  readonly #options: EventWriterOptions
  readonly #limits: WriteLimits
  readonly #drops: DropLog
  /** The queues that are being written, each with one request at a time. */
  readonly #lanes = new Map<number, EventWrite[]>()
  #queued = 0

  constructor(options: EventWriterOptions, limits: WriteLimits) {
    this.#options = options
    this.#limits = limits
    this.#drops = new DropLog(options)
  }

  add(write: EventWrite): void {
    if (this.#queued >= this.#limits.queuedMax) return this.#drops.add('the write queue was full')
    const { uid, name = '' } = write.event.involvedObject
    const lane = hashOf(uid ?? name) % this.#limits.inFlightMax
    const queue = this.#lanes.get(lane) ?? this.#open(lane)
    queue.push(write)
    this.#queued++
  }

  #open(lane: number): EventWrite[] {
    const queue: EventWrite[] = []
    this.#lanes.set(lane, queue)
    queueMicrotask(() => void this.#run(lane, queue))
    return queue
  }

  /** Never throws, because no caller awaits it. */
  async #run(lane: number, queue: EventWrite[]): Promise<void> {
    const { logger, signal } = this.#options
    for (let write = queue.shift(); write; write = queue.shift()) {
      this.#queued--
      try {
        signal?.throwIfAborted()
        await this.#write(write)
      } catch (error) {
        const { reason, metadata } = write.event
        if (signal?.aborted) this.#drops.add('the component stopped')
        else
          logger.warn(warning('Failed to write an event', { sameAs: 'Kubernetes' }), {
            reason,
            object: metadata.name,
            error: messageOf(error),
          })
      }
    }
    this.#lanes.delete(lane)
    if (this.#lanes.size === 0) this.#drops.flush()
  }

  async #write(write: EventWrite): Promise<void> {
    const { clock, random, logger, signal } = this.#options
    for (let tries = 1; ; tries++) {
      try {
        return await this.#send(write)
      } catch (error) {
        if (error instanceof StatusError) {
          // The event exists if only the response to an earlier attempt was lost.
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

  async #send({ event, patch }: EventWrite): Promise<void> {
    const { client, signal } = this.#options
    const events = client.resource<Event>(resources.events)
    const { namespace = '', name = '' } = event.metadata
    if (patch && (await ignoreNotFound(events.patch(namespace, name, { type: 'strategic', body: patch }, { signal })))) return
    // An event that has expired is recreated with its count.
    await events.create({ apiVersion: 'v1', kind: 'Event', ...event }, { signal })
  }
}

function isNamespaceTerminating(error: StatusError): boolean {
  return error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false
}
