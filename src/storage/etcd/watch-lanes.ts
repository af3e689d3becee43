/**
 * Multiplexes watches on etcd. All watches under one root, such as "/registry/", share a lane: a single etcd watch of the whole root.
 * Events arrive in one order, so an event proves that all earlier revisions were seen, and each event is decoded once. This makes progress
 * exact on every version. Before etcd 3.4.25 and 3.5.8, a requested progress notification can overtake events (etcd issue 15220).
 *
 * A lane buffers recent events, so a watch that starts slightly in the past can join it. An older watch gets its own lane until it has
 * caught up.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import { type Batch, type Entry, StoreUnavailableError } from '../store.js'
import type { Endpoints } from './endpoints.js'
import { Lane } from './lane.js'
import { Subscriber } from './subscriber.js'

export interface WatchLanesOptions {
  readonly endpoints: Endpoints
  readonly clock: Clock
  readonly logger: Logger
  /** Returns the highest revision in any response from the store. */
  seen(): number
  /** Writes a key that only marks a place in the order of events. */
  touch(key: string): Promise<void>
  /** Performs a linearizable read, which causes a failover if the member does not respond. */
  probe(): Promise<void>
  /** Reads a key as of a revision, linearizably. */
  get(key: string, at: number): Promise<Entry | undefined>
}

/** A member that has been silent for this long is probed. */
const silenceMs = 2_000
/** How long to wait for events in flight before writing a marker key to force progress. */
const graceMs = 20

export class WatchLanes {
  readonly #options: WatchLanesOptions
  #lanes: Lane[] = []
  #cancelProbe: Cancel | undefined
  #cancelMark: Cancel | undefined
  #marking = false
  /** Progress was requested while a mark was being written, so that mark may come too early. */
  #markAgain = false
  #closed = false

  constructor(options: WatchLanesOptions) {
    this.#options = options
  }

  /** `withProgress` requests progress as soon as the watch is established. */
  async *watch(prefix: string, from: number, signal: AbortSignal, { withProgress = false } = {}): AsyncGenerator<Batch> {
    if (signal.aborted) return
    if (this.#closed) throw new StoreUnavailableError('the store was closed')
    const subscriber = new Subscriber(prefix, Math.max(1, from))
    this.#attach(subscriber)
    if (withProgress) this.requestProgress()
    const onAbort = () => subscriber.wake()
    signal.addEventListener('abort', onAbort, { once: true })
    try {
      while (!signal.aborted) {
        for (const batch of subscriber.take()) {
          yield batch
          if (signal.aborted) return
        }
        if (subscriber.behind && subscriber.empty) this.#attach(subscriber)
        else await subscriber.readable(signal)
      }
    } finally {
      signal.removeEventListener('abort', onAbort)
      subscriber.lane?.remove(subscriber)
      this.#sweep()
    }
  }

  requestProgress(prefix?: string): void {
    const target = this.#options.seen()
    let behind = false
    for (const lane of this.#lanes) if (!lane.progressTo(target, prefix)) behind = true
    if (behind && this.#marking) this.#markAgain = true
    if (!behind || this.#cancelMark || this.#marking) return
    this.#cancelMark = this.#options.clock.timer(graceMs, () => {
      this.#cancelMark = undefined
      void this.#mark()
    })
  }

  close(): void {
    this.#closed = true
    this.#cancelProbe?.()
    this.#cancelMark?.()
    this.failAll(new StoreUnavailableError('the store was closed'))
  }

  /** Ends every open watch with this error. */
  failAll(error: Error): void {
    for (const lane of this.#lanes.splice(0)) lane.fail(error)
  }

  #attach(subscriber: Subscriber): void {
    const root = rootOf(subscriber.prefix)
    const lane = this.#lanes.find((each) => each.root === root && each.reaches(subscriber.next)) ?? this.#open(root, subscriber.next)
    lane.add(subscriber)
  }

  #open(root: string, from: number): Lane {
    const { endpoints, clock, logger, get } = this.#options
    const lane = new Lane({ root, from, endpoints, clock, logger, get, onAdvance: (each) => this.#merge(each), onEnd: () => this.#sweep() })
    this.#lanes.push(lane)
    lane.start()
    if (!this.#cancelProbe) this.#watchSilence()
    return lane
  }

  /** Moves the subscribers of a lane that has caught up to the first lane of its root. */
  #merge(late: Lane): void {
    const first = this.#lanes.find((each) => each.root === late.root)
    if (!first || first === late || !first.reaches(late.position + 1) || first.position < late.position) return
    for (const subscriber of late.removeAll()) first.add(subscriber)
    this.#sweep()
  }

  #sweep(): void {
    this.#lanes = this.#lanes.filter((lane) => {
      if (!lane.idle) return true
      lane.stop()
      return false
    })
    if (this.#lanes.length > 0) return
    this.#cancelProbe?.()
    this.#cancelProbe = undefined
  }

  /** Probes a silent member, because the connection to a hung peer still looks open. */
  #watchSilence(): void {
    const { endpoints, clock, probe } = this.#options
    this.#cancelProbe = clock.timer(silenceMs, () => {
      this.#watchSilence()
      if (clock.monotonic() - endpoints.lastResponseAtMs >= silenceMs) probe().catch(() => undefined)
    })
  }

  async #mark(): Promise<void> {
    const roots = new Set(this.#lanes.filter((lane) => lane.behind).map((lane) => lane.markKey))
    if (roots.size === 0) return
    this.#marking = true
    try {
      for (const key of roots) await this.#options.touch(key)
    } catch (error) {
      this.#options.logger.warn(
        warning('Failed to get the progress of etcd watches', { changesNoResult: 'a read waits for the progress, or else fails' }),
        { error: messageOf(error) },
      )
    } finally {
      this.#marking = false
    }
    if (!this.#markAgain) return
    this.#markAgain = false
    this.requestProgress()
  }
}

/** Returns the prefix up to its second slash. The root of "/registry/pods/" is "/registry/". */
export function rootOf(prefix: string): string {
  const at = prefix.indexOf('/', 1)
  return at < 0 ? prefix : prefix.slice(0, at + 1)
}
