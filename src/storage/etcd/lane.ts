import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { type Batch, CompactedError, type Entry, FutureRevisionError, type StoreEvent, StoreUnavailableError } from '../store.js'
import type { RpcError, Stream } from '../../base/node/grpc/channel.js'
import { warning } from '../../base/warning.js'
import type { Endpoints } from './endpoints.js'
import { keyBytes, keyText, rangeEnd } from './keys.js'
import * as rpc from './rpc.js'
import type { Subscriber } from './subscriber.js'

export interface LaneOptions {
  readonly root: string
  readonly from: number
  readonly endpoints: Endpoints
  readonly clock: Clock
  readonly logger: Logger
  /** Reads a key as of a revision, linearizably. */
  get(key: string, at: number): Promise<Entry | undefined>
  /** Called after the lane's position has advanced. */
  onAdvance(lane: Lane): void
  /** Called after the lane has failed permanently and has notified its subscribers. */
  onEnd(): void
}

const retryMsMin = 50
const retryMsMax = 1_000
const ringBatchesMax = 8_192
const ringBytesMax = 16 * 2 ** 20

/** One etcd watch of a root prefix, with a buffer of recent events. It resumes when its stream ends. See watch-lanes.ts. */
export class Lane {
  readonly root: string
  /** Writing this key advances every lane of the root. It sorts just after the root's keys, and its NUL byte prevents collisions. */
  readonly markKey: string
  readonly #options: LaneOptions
  readonly #subscribers = new Map<string, Set<Subscriber>>()
  #ring: { readonly batch: Batch; readonly bytes: number }[] = []
  #ringBytes = 0
  /** Everything from this revision on, up to `position`, is in the ring. */
  #ringFrom: number
  #wanted = 0
  #stream: Stream | undefined
  #cancelRetry: Cancel | undefined
  #failures = 0
  #stopped = false
  #fragments: ReturnType<typeof rpc.event.decode>[] = []
  #lastEvent: StoreEvent | undefined
  /** Every event up to this revision has been seen. */
  position: number

  constructor(options: LaneOptions) {
    this.#options = options
    this.root = options.root
    this.markKey = `${rangeEnd(options.root).toString('latin1')}\0`
    this.position = options.from - 1
    this.#ringFrom = options.from
  }

  get idle(): boolean {
    return this.#subscribers.size === 0
  }

  get behind(): boolean {
    return this.position < this.#wanted
  }

  /** Returns whether the lane can serve a watch that starts at `from` without missing events. */
  reaches(from: number): boolean {
    return !this.#stopped && from >= this.#ringFrom
  }

  start(): void {
    void this.#open()
  }

  stop(): void {
    this.#stopped = true
    this.#cancelRetry?.()
    this.#stream?.close()
    this.#stream = undefined
  }

  fail(error: Error): void {
    this.stop()
    for (const subscriber of this.removeAll()) subscriber.fail(error)
  }

  add(subscriber: Subscriber): void {
    const { prefix, next } = subscriber
    subscriber.lane = this
    subscriber.behind = false
    const same = this.#subscribers.get(prefix)
    if (same) same.add(subscriber)
    else this.#subscribers.set(prefix, new Set([subscriber]))
    for (const { batch } of this.#ring) {
      if (subscriber.behind) return
      const own = batch.revision >= next ? filterByPrefix(prefix, batch) : undefined
      if (own) subscriber.offer(own)
    }
    // Report the position now, because there may be no later progress request.
    if (subscriber.next <= this.position) subscriber.offer({ revision: this.position, events: [] })
  }

  remove(subscriber: Subscriber): void {
    const same = this.#subscribers.get(subscriber.prefix)
    same?.delete(subscriber)
    if (same?.size === 0) this.#subscribers.delete(subscriber.prefix)
    // The subscriber has received all events up to the lane's position, unless it was dropped for being slow.
    if (!subscriber.behind) subscriber.next = Math.max(subscriber.next, this.position + 1)
    subscriber.lane = undefined
  }

  removeAll(): Subscriber[] {
    const all = [...this.#subscribers.values()].flatMap((same) => [...same])
    for (const subscriber of all) this.remove(subscriber)
    return all
  }

  /**
   * Reports progress to the subscribers of `prefix`, or to all. If the lane has not reached `revision` yet, it returns false, and reports
   * to all subscribers when it does.
   */
  progressTo(revision: number, prefix?: string): boolean {
    if (this.position < revision) {
      this.#wanted = Math.max(this.#wanted, revision)
      return false
    }
    this.#notifyProgress(prefix)
    return true
  }

  #notifyProgress(prefix?: string): void {
    const batch: Batch = { revision: this.position, events: [] }
    for (const same of prefix === undefined ? this.#subscribers.values() : [this.#subscribers.get(prefix) ?? []])
      for (const subscriber of same) if (subscriber.next <= this.position) subscriber.offer(batch)
  }

  async #open(): Promise<void> {
    this.#fragments = []
    try {
      if (this.#lastEvent && !(await this.#isInHistory(this.#lastEvent))) {
        this.fail(new StoreUnavailableError(`the etcd history changed at or before revision ${this.position}`))
        return this.#options.onEnd()
      }
      const stream = await this.#options.endpoints.stream(
        rpc.methods.watch,
        // A member that has lost its leader must end the stream instead of falling silent.
        { hasleader: 'true' },
        { message: (bytes) => this.#receive(bytes), end: (error) => this.#ended(error) },
      )
      if (this.#stopped) return stream.close()
      this.#stream = stream
      const create = {
        key: this.root === '' ? Buffer.from([0]) : keyBytes(this.root),
        rangeEnd: this.root === '' ? Buffer.from([0]) : Buffer.concat([keyBytes(this.markKey), Buffer.from([0])]),
        startRevision: this.position + 1,
        fragment: true,
      }
      stream.send(rpc.watchRequest.encode({ create }))
    } catch (error) {
      this.#ended(error as RpcError)
    }
  }

  /** After a restore from a snapshot etcd reuses revisions for other writes, and a watch that resumed would skip those. */
  async #isInHistory(event: StoreEvent): Promise<boolean> {
    try {
      const entry = await this.#options.get(event.key, event.revision)
      if (event.type === 'delete') return entry === undefined
      return entry?.revision === event.revision && Buffer.compare(entry.value, event.value) === 0
    } catch (error) {
      // The watch itself reports a compaction that affects it.
      if (error instanceof CompactedError) return true
      if (error instanceof FutureRevisionError) return false
      throw error
    }
  }

  #ended(error: RpcError | undefined): void {
    this.#stream = undefined
    if (this.#stopped) return
    const { clock, logger } = this.#options
    const retryMs = Math.min(retryMsMin * 2 ** Math.min(this.#failures++, 10), retryMsMax)
    if (this.#failures === 1)
      logger.info('An etcd watch ended; resuming', { root: this.root, from: this.position + 1, error: error ? messageOf(error) : '' })
    this.#cancelRetry = clock.timer(retryMs, () => void this.#open())
  }

  #receive(bytes: Buffer): void {
    if (this.#stopped) return
    const response = rpc.watchResponse.decode(bytes)
    if (response.canceled) {
      if (response.compactRevision > 0) {
        this.fail(new CompactedError(response.compactRevision))
        return this.#options.onEnd()
      }
      this.#options.logger.warn(warning('etcd canceled a watch', { changesNoResult: 'the watch is opened again at its last revision' }), {
        root: this.root,
        reason: response.cancelReason,
      })
      this.#stream?.close()
      return
    }
    if (response.events.length === 0 && !response.fragment) return
    this.#failures = 0
    for (const event of response.events) this.#fragments.push(event)
    // Wait for the remaining fragments, because the events of a revision are delivered together.
    if (response.fragment) return
    const events = this.#fragments
    this.#fragments = []
    this.#take(events)
    if (this.#wanted > 0 && this.position >= this.#wanted) {
      this.#wanted = 0
      this.#notifyProgress()
    }
    this.#options.onAdvance(this)
  }

  #take(found: readonly ReturnType<typeof rpc.event.decode>[]): void {
    for (let at = 0; at < found.length; ) {
      const revision = found[at]?.kv?.modRevision ?? 0
      const events: StoreEvent[] = []
      for (; at < found.length && (found[at]?.kv?.modRevision ?? 0) === revision; at++) {
        const event = eventOf(found[at] as ReturnType<typeof rpc.event.decode>)
        if (event.key !== this.markKey) events.push(event)
      }
      if (revision <= this.position) continue
      this.position = revision
      this.#lastEvent = events.at(-1) ?? this.#lastEvent
      const batch = { revision, events }
      this.#remember(batch)
      for (const [prefix, same] of this.#subscribers) {
        const own = filterByPrefix(prefix, batch)
        if (own) for (const subscriber of [...same]) if (revision >= subscriber.next) subscriber.offer(own)
      }
    }
  }

  #remember(batch: Batch): void {
    const bytes = batch.events.reduce((sum, event) => sum + 100 + (event.type === 'put' ? event.value.length : 0), 0)
    this.#ring.push({ batch, bytes })
    this.#ringBytes += bytes
    if (this.#ring.length <= ringBatchesMax && this.#ringBytes <= ringBytesMax) return
    // Drop half of the buffer at a time, because removing from the front of an array is slow.
    let kept = 0
    while (kept < this.#ring.length && (this.#ring.length - kept > ringBatchesMax / 2 || this.#ringBytes > ringBytesMax / 2)) {
      const oldest = this.#ring[kept++] as { batch: Batch; bytes: number }
      this.#ringBytes -= oldest.bytes
      this.#ringFrom = oldest.batch.revision + 1
    }
    this.#ring = this.#ring.slice(kept)
  }
}

function filterByPrefix(prefix: string, batch: Batch): Batch | undefined {
  const { events } = batch
  if (events.length === 1) return events[0]?.key.startsWith(prefix) ? batch : undefined
  const own = events.filter((event) => event.key.startsWith(prefix))
  return own.length > 0 ? { revision: batch.revision, events: own } : undefined
}

function eventOf({ type, kv }: ReturnType<typeof rpc.event.decode>): StoreEvent {
  const key = kv ? keyText(kv.key) : ''
  const revision = kv?.modRevision ?? 0
  if (type === rpc.eventType.delete) return { type: 'delete', key, revision }
  const put = {
    type: 'put' as const,
    key,
    value: new Uint8Array(kv?.value ?? []),
    revision,
    createRevision: kv?.createRevision ?? 0,
    version: kv?.version ?? 0,
  }
  return kv && kv.lease !== '0' ? { ...put, lease: kv.lease } : put
}
