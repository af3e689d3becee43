/**
 * The watch cache of one resource, which serves its reads and watches. It lists and watches the store, and holds the serialized objects in
 * key order along with a ring buffer of recent events.
 *
 * It guarantees that:
 * - Readers see revisions in increasing order.
 * - A consistent read includes every write that was acknowledged before the read began.
 * - A watch receives every event or ends with 410 Expired.
 * - No reader waits for a stopped cache. It gets a CacheStoppedError instead.
 *
 * A watch from an old revision can also get 410 Expired, after which the client must relist.
 */
import { expired, serviceUnavailable, StatusError, timeout } from '../../api/status.js'
import { type KubeObject, parseApiVersion, type UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { lazily } from '../../base/lazily.js'
import type { Logger } from '../../base/logger.js'
import { scaled } from '../../base/timeout-scale.js'
import { TransientMap } from '../../base/transient-map.js'
import { UnreadableValueError } from '../../storage/encryption/transformer.js'
import {
  type Batch,
  CompactedError,
  FutureRevisionError,
  type RangeResult,
  type Store,
  StoreUnavailableError,
} from '../../storage/store.js'
import { type Cell, cellOfObject, decodeStored, encodeForStore, peekObject, type Layout, objectOf, withRevision } from './cell.js'
import { CellMemory } from './cell-memory.js'
import { CellSlabs } from './cell-slabs.js'
import { CacheEvent, framesOf, initialFrames } from './events.js'
import type { Freshness } from './freshness.js'
import { type CachedPage, pageBefore, type PageRequest } from './snapshot.js'
import { SortedCells } from './sorted-cells.js'
import { Watcher, type WatcherOptions } from './watcher.js'
import { Watchers } from './watchers.js'
import { retried, warning } from '../../base/warning.js'

/** The number of recent events from which a watch can resume without the store. The ring is trimmed in steps of `ringSlice`. */
const ringEvents = 1024
const ringSlice = 256
/** Limits the total size of the objects in the ring, which matters for large objects that change often. */
const ringBytesMax = 16 * 2 ** 20
/** Limits the adopted writes that await their events. Beyond it, events are parsed like those from other servers. */
const adoptedMax = 1024
const bookmarkIntervalMs = 60_000
/** How long a reader waits for the cache to reach a revision. The value matches upstream's. */
const reachTimeoutMs = 3_000

/** All caches in the process share one allocator, because they share the garbage collector. */
const memory = new CellMemory()

export interface CacherOptions {
  readonly store: Store
  readonly freshness: Freshness
  /** The key prefix in the store, such as "/registry/pods/". */
  readonly prefix: string
  readonly layout: Layout
  readonly kind: { readonly kind: string; readonly apiVersion: string }
  /** Updates a listed object to the current storage form. Returns undefined if it needs no change. */
  readonly normalize?: (object: UnknownObject, value: Uint8Array) => UnknownObject | undefined
  readonly clock: Clock
  readonly logger: Logger
  /** Runs a function after the pending work, so that several events can share one write to each watcher. */
  readonly defer: (fn: () => void) => void
}

export interface Written {
  readonly object: UnknownObject
  readonly old?: UnknownObject | undefined
  readonly bytes: Uint8Array
}

export type ChangeHandler = (key: string, object: UnknownObject | undefined, old: UnknownObject | undefined) => void

/** An error that retrying alone cannot fix, such as a failed decryption or conversion. */
type PersistentError = StatusError | UnreadableValueError

/** The cache stopped before it could serve a read, because its CRD changed or the server is shutting down. */
export class CacheStoppedError extends StatusError {
  constructor(kind: string) {
    super(serviceUnavailable(`the watch cache for ${kind} has stopped, please try again`, 1).status)
  }
}

export class Cacher {
  readonly layout: Layout
  readonly #options: CacherOptions
  readonly #cells = new SortedCells()
  readonly #slabs = new CellSlabs(memory, this.#cells)
  readonly #watchers = new Watchers()
  readonly #handlers = new Set<ChangeHandler>()
  readonly #abort = new AbortController()
  readonly #waiting: { revision: number; resolve(): void; reject(error: Error): void }[] = []
  #ring: CacheEvent[] = []
  #ringBytes = 0
  /** Every event after this revision is in the ring. */
  #ringFrom = 0
  #undelivered: CacheEvent[] = []
  #deferred = false
  #revision = 0
  #ready: Promise<void> | undefined
  #resolveReady: () => void = () => undefined
  #rejectReady: (error: PersistentError) => void = () => undefined
  /** The error that keeps the cache behind a healthy store, such as an unreachable conversion webhook. */
  #persistentError: PersistentError | undefined
  /** Is false after the store's watch is lost, until the cache has been compared with the store, which may have been restored. */
  #isVerified = false
  /** Ends the wait before the next attempt to reach the store. */
  #retryNow: AbortController | undefined
  /** The highest revision that the store lost in a restore. */
  #lostUpTo = 0
  #cancelBookmarks: Cancel | undefined
  #startAt: number | undefined
  /** The revision of this server's first write before the cache started. */
  #writtenFrom: number | undefined
  /** The template for bookmarks. Upstream sends an empty object of the kind, including the fields that Go always serializes. */
  readonly #blank = lazily(() => {
    const { kind, apiVersion } = this.#options.kind
    return kindCodec({ ...parseApiVersion(apiVersion), kind })?.decode({ metadata: {} })
  })
  /** The adopted writes by revision. Each is removed when its event arrives. */
  readonly #adopted = new TransientMap<number, Written>()

  constructor(options: CacherOptions) {
    this.#options = options
    this.layout = options.layout
  }

  /**
   * Starts the cache on first use and resolves after the initial list. It rejects if an object cannot be decrypted or converted, and the
   * next call tries again. The cache starts at `from` or at this server's first write, whichever is earlier, so that clients can watch from
   * there.
   */
  ready(from?: number): Promise<void> {
    if (!this.#ready) {
      const wanted = [from, this.#writtenFrom].filter((revision) => revision !== undefined)
      this.#startAt = wanted.length > 0 ? Math.min(...wanted) : undefined
      this.#ready = new Promise((resolve, reject) => {
        this.#resolveReady = resolve
        this.#rejectReady = reject
      })
      // Not every caller awaits the promise.
      this.#ready.catch(() => undefined)
      if (this.#abort.signal.aborted) this.#rejectReaders()
      else {
        void this.#run()
        this.#scheduleBookmarks()
      }
    }
    return this.#ready
  }

  get started(): boolean {
    return this.#ready !== undefined
  }

  get size(): number {
    return this.#cells.size
  }

  get bytes(): number {
    return this.#cells.bytes
  }

  get shardedWatcherCount(): number {
    return this.#watchers.shardedCount
  }

  get watcherCount(): number {
    return this.#watchers.count
  }

  /** The revision of the latest event or progress notification. */
  get revision(): number {
    return this.#revision
  }

  get(key: string): Cell | undefined {
    return this.#cells.get(key)
  }

  /** Returns a page of the current state. */
  page(request: PageRequest): CachedPage {
    return pageBefore(this.#cells, [], request)
  }

  /** Returns a page of the state at a revision, or undefined if the cache cannot be sure of that state. */
  pageAt(revision: number, request: PageRequest): CachedPage | undefined {
    if (!this.#isVerified || revision < this.#ringFrom || revision > this.#revision) return undefined
    const undone = this.#ring.slice(this.#ring.findLastIndex((event) => event.revision <= revision) + 1)
    return pageBefore(this.#cells, undone, request)
  }

  /** Waits until the cache includes every write acknowledged before this call. */
  async fresh(): Promise<void> {
    await this.ready()
    const revision = await this.#options.freshness.revision()
    if (this.#isVerified && this.#revision >= revision) return
    this.#retryNow?.abort()
    await this.#options.store.requestProgress(this.#options.prefix)
    if (!this.#isVerified || this.#revision < revision) await this.#waitFor(revision, scaled(reachTimeoutMs))
  }

  /** Waits until the cache reaches a revision. Throws Timeout (ResourceVersionTooLarge) after `timeoutMs`. */
  async reach(revision: number, timeoutMs = scaled(reachTimeoutMs)): Promise<void> {
    await this.ready(revision)
    if (this.#revision < revision) await this.#waitFor(revision, timeoutMs)
  }

  /** Throws 410 Expired for a revision that the store had before it was restored. Other writes will reuse that revision. */
  assertNotLost(revision: number): void {
    if (revision > this.#revision && revision <= this.#lostUpTo)
      throw expired(
        `resource version ${revision} is no longer valid because the store was restored to an earlier state (current version: ${this.#revision})`,
      )
  }

  #waitFor(revision: number, timeoutMs: number): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      const waiter = {
        revision,
        resolve: () => {
          cancel()
          resolve()
        },
        reject: (error: Error) => {
          cancel()
          reject(error)
        },
      }
      const cancel = this.#options.clock.timer(timeoutMs, () => {
        this.#waiting.splice(this.#waiting.indexOf(waiter), 1)
        reject(this.#persistentError ?? tooLargeRevision(revision, this.#revision))
      })
      this.#waiting.push(waiter)
      if (this.#abort.signal.aborted) this.#rejectReaders()
    })
  }

  /**
   * Starts a watch. Without `from`, it first sends the current state as ADDED events, followed by a bookmark if `initialEnd` is set
   * (KEP-3157). Throws 410 Expired if `from` is older than the ring.
   */
  watch(options: WatcherOptions, { from, initialEnd }: { from?: number; initialEnd?: boolean }): Watcher {
    this.#deliver()
    if (from !== undefined && from < this.#ringFrom) throw expired(`too old resource version: ${from} (${this.#ringFrom})`)
    const watcher = new Watcher(options)
    const { filter, sink, form } = options
    let hasEvents: boolean
    if (from === undefined) {
      const cells = this.#cells.select(filter)
      const bookmark = initialEnd ? this.#bookmark({ 'k8s.io/initial-events-end': 'true' }) : undefined
      hasEvents = cells.length > 0 || bookmark !== undefined
      watcher.writeLazily(initialFrames(cells, bookmark, form))
    } else {
      const events = this.#ring.filter((event) => event.revision > from && event.typeFor(filter))
      hasEvents = events.length > 0
      watcher.writeLazily(framesOf(events, filter, form))
    }
    sink.onClose(this.#watchers.add(watcher, { filter, form: hasEvents ? (form.later ?? form) : form }))
    // The request found this cache just before a change to its CRD replaced it.
    if (this.#abort.signal.aborted) watcher.end()
    return watcher
  }

  /** Returns a stored value as the cache holds it. */
  bytesOf(value: Uint8Array, revision: number): Uint8Array {
    return withRevision(this.layout, value, revision, (size) => this.#slabs.allocate(size))
  }

  /**
   * Takes ownership of an object that this server just wrote, so that its event needs no parsing or encoding. The caller must not modify
   * `written` afterward.
   */
  adopt(key: string, revision: number, written: Written): void {
    if (!this.#ready) this.#noteEarlyWrite(revision)
    const cell = this.#cells.get(key)
    if (cell?.revision === revision) cell.parsed ??= new WeakRef(written.object)
    else if (this.#ready && this.#revision < revision) {
      if (this.#adopted.size >= adoptedMax) this.#adopted.takeAll()
      this.#adopted.set(revision, written)
    }
  }

  #noteEarlyWrite(revision: number): void {
    const first = this.#writtenFrom
    // Do not replay more events than the ring can hold.
    if (first === undefined || revision - first > ringEvents) this.#writtenFrom = revision
  }

  /** Calls `handler` with parsed objects for every future change. Returns a function that unsubscribes. */
  onChange(handler: ChangeHandler): () => void {
    this.#handlers.add(handler)
    return () => this.#handlers.delete(handler)
  }

  objects<T extends KubeObject>(namespace = ''): T[] {
    if (this.#cells.size === 0) return []
    return this.#cells.range(namespace ? `${namespace}/` : '').map((cell) => objectOf<T>(cell))
  }

  /** Ends all watches at an event boundary, so that clients can resume on any API server. */
  endWatches(): void {
    this.#deliver()
    this.#watchers.endAll()
  }

  stop(): void {
    this.#abort.abort()
    this.#retryNow?.abort()
    this.#cancelBookmarks?.()
    this.endWatches()
    this.#rejectReaders()
  }

  #rejectReaders(): void {
    if (!this.started) return
    const error = new CacheStoppedError(this.#options.kind.kind)
    this.#rejectReady(error)
    for (const waiter of this.#waiting.splice(0)) waiter.reject(error)
  }

  /** Follows the store. After a lost connection it resumes from the store's history; when that is impossible it relists. */
  async #run(): Promise<void> {
    const { store, prefix, clock, logger } = this.#options
    const { signal } = this.#abort
    let canResume = false
    for (let failures = 0; !signal.aborted; ) {
      try {
        if (!canResume || !(await this.#matchesStore())) {
          const { entries, revision } = await this.#firstRange()
          if (signal.aborted) return
          this.#replace(
            entries.map(({ key, value, revision: at }) => this.#listedCell(key, value, at)),
            revision,
          )
        }
        if (failures > 0) this.#requestProgressAgain()
        canResume = true
        failures = 0
        this.#persistentError = undefined
        this.#isVerified = true
        this.#wakeReaders()
        this.#resolveReady()
        for await (const batch of store.watch(prefix, { from: this.#revision + 1, signal })) this.#processBatch(batch)
      } catch (error) {
        if (signal.aborted) return
        if (error instanceof StatusError || error instanceof UnreadableValueError) {
          this.#persistentError = error
          if (this.#revision === 0) return this.#giveUp(error)
        }
        this.#adopted.takeAll()
        const isOutage = error instanceof StoreUnavailableError
        if (isOutage) this.#isVerified = false
        // An event that cannot be read would fail again, even after its object is gone.
        else canResume = false
        logger.warn(warning('The watch on the store ended; retrying', retried), { prefix, error: messageOf(error) })
        this.#retryNow = isOutage ? new AbortController() : undefined
        await clock.sleep(Math.min(50 * 2 ** failures++, 2_000), this.#retryNow?.signal ?? signal).catch(() => undefined)
        this.#retryNow = undefined
      }
    }
  }

  /** Whether the store still has the cached state at the cached revision, so that its history continues from there. */
  async #matchesStore(): Promise<boolean> {
    const { store, prefix } = this.#options
    try {
      const { entries } = await store.range(prefix, { at: this.#revision })
      return entries.length === this.#cells.size && entries.every(({ key, value, revision }) => this.#holds(key, value, revision))
    } catch (error) {
      if (error instanceof CompactedError || error instanceof FutureRevisionError) return false
      throw error
    }
  }

  #holds(storeKey: string, value: Uint8Array, revision: number): boolean {
    const cell = this.#cells.get(storeKey.slice(this.#options.prefix.length))
    if (cell?.revision !== revision) return false
    if (isSameBytes(cell.bytes, withRevision(this.layout, value, revision))) return true
    return isSameBytes(cell.bytes, this.#listedCell(storeKey, value, revision).cell.bytes)
  }

  /** Readers may have asked for progress while no watch was open. The round trip lets the new watch reach the store first. */
  #requestProgressAgain(): void {
    const { store, freshness } = this.#options
    freshness
      .revision()
      .then(() => store.requestProgress())
      // The watch fails too, and its retry asks again.
      .catch(() => undefined)
  }

  #giveUp(error: PersistentError): void {
    this.#ready = undefined
    this.#cancelBookmarks?.()
    this.#rejectReady(error)
  }

  #firstRange(): Promise<RangeResult> {
    const { store, prefix } = this.#options
    const at = this.#startAt
    this.#startAt = undefined
    if (at === undefined) return store.range(prefix)
    // Fall back to the current state if that revision is compacted or in the future.
    return store.range(prefix, { at }).catch((error: unknown) => {
      if (error instanceof CompactedError || error instanceof FutureRevisionError) return store.range(prefix)
      throw error
    })
  }

  #cell(storeKey: string, value: Uint8Array, revision: number): { cell: Cell; object: UnknownObject; old?: UnknownObject | undefined } {
    const key = storeKey.slice(this.#options.prefix.length)
    const { object, old, bytes }: Written = this.#adopted.take(revision) ?? {
      object: decodeStored(value, revision),
      bytes: this.bytesOf(value, revision),
    }
    return { cell: cellOfObject(this.layout, key, bytes, revision, object), object, old }
  }

  #listedCell(storeKey: string, value: Uint8Array, revision: number): { cell: Cell; object: UnknownObject } {
    const found = this.#cell(storeKey, value, revision)
    const object = this.#options.normalize?.(found.object, value)
    return object ? this.#cell(storeKey, encodeForStore(object), revision) : found
  }

  /**
   * Replaces the cached state. A list does not show the changes since the previous state, so watches end with 410 and cannot resume
   * from before it. Change handlers only mirror the state, so they get the difference.
   */
  #replace(found: readonly { cell: Cell; object: UnknownObject }[], revision: number): void {
    this.#deliver()
    const before = new Map(this.#cells.range('').map((cell) => [cell.key, cell]))
    this.#cells.replace(found.map(({ cell }) => cell))
    const previous = this.#revision
    if (revision < previous) this.#lostUpTo = Math.max(this.#lostUpTo, previous)
    this.#revision = revision
    this.#ring = []
    this.#ringBytes = 0
    this.#ringFrom = revision
    this.#watchers.failAll(expired(`too old resource version: ${previous} (${revision})`))
    if (this.#handlers.size === 0) return
    for (const { cell, object } of found) {
      const old = before.get(cell.key)
      before.delete(cell.key)
      if (!old || !isSameBytes(old.bytes, cell.bytes)) this.#notify(cell.key, object, old && peekObject(old))
    }
    for (const old of before.values()) this.#notify(old.key, undefined, peekObject(old))
  }

  #processBatch(batch: Batch): void {
    for (const event of batch.events) {
      if (event.type === 'put') {
        const { cell, object, old } = this.#cell(event.key, event.value, event.revision)
        this.#record(new CacheEvent(this.layout, event.revision, cell, this.#cells.set(cell)), object, old)
      } else {
        const old = this.#cells.delete(event.key.slice(this.#options.prefix.length))
        if (old) this.#record(new CacheEvent(this.layout, event.revision, undefined, old), undefined)
      }
    }
    this.#advance(batch.revision)
  }

  #record(event: CacheEvent, object: UnknownObject | undefined, old?: UnknownObject): void {
    this.#ring.push(event)
    this.#ringBytes += event.size
    if (this.#ring.length >= ringEvents + ringSlice || this.#ringBytes > ringBytesMax) this.#trimRing()
    // Watchers that start later get the event from the ring.
    if (this.#watchers.count > 0) this.#undelivered.push(event)
    if (this.#handlers.size > 0) this.#notify(event.key, object, event.old && (old ?? peekObject(event.old)))
    if (this.#deferred || this.#undelivered.length === 0) return
    this.#deferred = true
    this.#options.defer(() => {
      this.#deferred = false
      this.#deliver()
    })
  }

  /** Drops the oldest events in one batch. */
  #trimRing(): void {
    const bytesBefore = this.#ringBytes
    let gone = 0
    while (this.#ring.length - gone > ringEvents || this.#ringBytes > ringBytesMax / 2)
      this.#ringBytes -= (this.#ring[gone++] as CacheEvent).size
    this.#ringFrom = (this.#ring[gone - 1] as CacheEvent).revision
    this.#ring = this.#ring.slice(gone)
    // A replaced or deleted cell is in use until its event leaves the ring.
    this.#slabs.release(bytesBefore - this.#ringBytes, () => this.#cells.range('').concat(this.#ring.flatMap(({ old }) => old ?? [])))
  }

  #notify(key: string, object: UnknownObject | undefined, old: UnknownObject | undefined): void {
    for (const handler of this.#handlers) handler(key, object, old)
  }

  #deliver(): void {
    if (this.#undelivered.length === 0) return
    const events = this.#undelivered
    this.#undelivered = []
    this.#watchers.dispatch(events)
  }

  #advance(revision: number): void {
    if (revision <= this.#revision) return
    this.#revision = revision
    this.#wakeReaders()
  }

  #wakeReaders(): void {
    if (this.#waiting.length === 0) return
    const revision = this.#revision
    const reached = this.#waiting.filter((waiter) => waiter.revision <= revision)
    if (reached.length === 0) return
    this.#waiting.splice(0, this.#waiting.length, ...this.#waiting.filter((waiter) => waiter.revision > revision))
    for (const waiter of reached) waiter.resolve()
  }

  #scheduleBookmarks(): void {
    const { clock } = this.#options
    this.#cancelBookmarks = clock.timer(clock.roughly(bookmarkIntervalMs), () => {
      this.#deliver()
      this.#watchers.bookmark((form) => form.bookmark(this.#bookmark()))
      this.#cells.dropUnusedForms()
      this.#scheduleBookmarks()
    })
  }

  #bookmark(annotations?: Record<string, string>): UnknownObject {
    const { kind, apiVersion } = this.#options.kind
    return {
      ...this.#blank(),
      kind,
      apiVersion,
      metadata: { resourceVersion: String(this.#revision), ...(annotations ? { annotations } : {}) },
    }
  }
}

const isSameBytes = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0

/** Returns the retriable Timeout error for a resourceVersion that the cache has not reached. */
export function tooLargeRevision(wanted: number, current: number): StatusError {
  const { status } = timeout(`Too large resource version: ${wanted}, current: ${current}`, 1)
  return new StatusError({
    ...status,
    details: { ...status.details, causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }] },
  })
}
