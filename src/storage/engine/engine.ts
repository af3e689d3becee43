/**
 * The storage engine implements etcd's MVCC model on a Backend that only stores records.
 *
 * A write is evaluated against all earlier writes and gets its revision as soon as it is requested. Its response waits until its record is
 * durable. Writes that arrive while the backend is busy share the next batch (group commit). Reads see the last durable revision, never a
 * pending one.
 */
import { assert, messageOf } from '../../base/errors.js'
import type { Clock } from '../../base/clock.js'
import { TransientMap } from '../../base/transient-map.js'
import {
  type Batch,
  type Change,
  CompactedError,
  type CommitResult,
  type Entry,
  FutureRevisionError,
  type LeaseId,
  type RangeOptions,
  type RangeResult,
  type ReadOptions,
  type Store,
  type StoreEvent,
  StoreUnavailableError,
} from '../store.js'
import type { Backend, RevisionRecord, Snapshot, WriteBatch } from './backend.js'
import { type KeyRange, keyBytesOf, keyTextOf, prefixRange, singleKey } from './key-bytes.js'
import { KeyIndex, type KeyItem, visibleAt } from './key-index.js'
import { Leases } from './leases.js'
import { Removals } from './removals.js'
import { type Subscription, WatchHub } from './watch-hub.js'

/** One operation of a transaction. Keys are byte strings. */
type Operation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array; readonly lease?: LeaseId }
  | { readonly type: 'delete'; readonly key: string }

/** A transaction sees its own writes and all pending writes. All keys are byte strings, including those in entries. */
export interface Transaction {
  get(key: string): Entry | undefined
  range(range: KeyRange): Entry[]
  /** Throws if the lease does not exist, so check it before the first write. */
  put(key: string, value: Uint8Array, lease?: LeaseId): void
  /** Returns false if the key did not exist. */
  delete(key: string): boolean
  /** The revision of the transaction's writes, or the revision that it read if it wrote nothing. */
  readonly revision: number
}

export interface EngineOptions {
  /** Puts are rejected while the backend's records take more bytes than this. Defaults to 0, no limit. */
  readonly quotaBytes?: number
}

/** A put was rejected because the store is over its quota. The message starts with etcd's, which clients recognize. */
export class NoSpaceError extends Error {
  override readonly name = 'NoSpaceError'
  constructor(quotaBytes: number) {
    super(
      `etcdserver: mvcc: database space exceeded: the store is over its quota of ${quotaBytes} bytes. ` +
        'Delete objects and run "quorate etcd defrag", or raise the quota (--quota-backend-bytes or ETCD_QUOTA_BACKEND_BYTES).',
    )
  }
}

export class Engine implements Store {
  readonly quotaBytes: number
  readonly #backend: Backend
  readonly #clock: Clock
  readonly #index = new KeyIndex()
  readonly #leases: Leases
  readonly #hub: WatchHub
  readonly #removals: Removals
  /** The last assigned revision and the last durable revision. A store starts at revision 1, as in etcd. */
  #revision = 1
  #durable = 1
  #compacted = 0
  #pending: { records: RevisionRecord[]; leases: Map<LeaseId, number | undefined>; waiting: Waiting[] } = {
    records: [],
    leases: new Map(),
    waiting: [],
  }
  /** Records that have a revision but are not durable yet. */
  readonly #unsettled = new TransientMap<number, RevisionRecord>()
  #writing = false
  #deferred = false
  #failure: StoreUnavailableError | undefined
  #closed = false

  constructor(backend: Backend, clock: Clock, { quotaBytes = 0 }: EngineOptions = {}) {
    this.quotaBytes = quotaBytes
    this.#backend = backend
    this.#clock = clock
    this.#leases = new Leases(clock, (id) => {
      // A failed write has already stopped the engine, and every later call reports the error.
      this.#endLease(id).catch(() => undefined)
    })
    this.#hub = new WatchHub({
      visibleRevision: () => this.#durable,
      compactedRevision: () => this.#compacted,
      read: (from, to, wants, visit) => backend.history(from, to, wants, visit),
    })
    this.#removals = new Removals(clock, async (remove) => {
      await this.#write({ records: [], leases: new Map(), compacted: this.#compacted, remove })
      // A backend that fell behind would merge the steps.
      await backend.applyAll?.()
    })
    this.#recover()
  }

  get clock(): Clock {
    return this.#clock
  }

  get durableRevision(): number {
    return this.#durable
  }

  get compactedRevision(): number {
    return this.#compacted
  }

  get leases(): Leases {
    return this.#leases
  }

  /** True while puts are rejected (etcd's NOSPACE alarm). Reads, deletions and compaction still work. */
  get isOverQuota(): boolean {
    return this.quotaBytes > 0 && this.#backend.sizeBytes() > this.quotaBytes
  }

  async get(key: string, options: ReadOptions = {}): Promise<Entry | undefined> {
    const at = this.#readAt(options.at)
    const item = this.#index.find(keyBytesOf(key))
    const revision = item ? visibleAt(item, at) : 0
    return item && revision > 0 ? this.#entry(item.key, revision) : undefined
  }

  async range(prefix: string, options: RangeOptions = {}): Promise<RangeResult> {
    const range = prefixRange(keyBytesOf(prefix))
    const after = options.after === undefined ? undefined : `${keyBytesOf(options.after)}\0`
    return this.readRange(after !== undefined && after > range.start ? { ...range, start: after } : range, options)
  }

  /** Reads a range of byte strings for the etcd API. `keysOnly` leaves the values empty. */
  readRange(range: KeyRange, options: { at?: number; limit?: number; keysOnly?: boolean; byteKeys?: boolean } = {}): RangeResult {
    const at = this.#readAt(options.at)
    const limit = options.limit ?? Number.POSITIVE_INFINITY
    const entries: Entry[] = []
    let count = 0
    // Past the limit, only the count matters. For the latest revision, the index can count whole blocks.
    const canCountBlocks = at === this.#revision
    this.#index.scan(range, at, (item, revision) => {
      count++
      if (entries.length < limit) {
        entries.push(this.#entry(item.key, revision, options))
        return true
      }
      return !canCountBlocks
    })
    if (canCountBlocks && entries.length === limit) count = this.#index.count(range)
    return { entries, revision: at, more: count > entries.length, count }
  }

  async commit(change: Change): Promise<CommitResult> {
    this.#assertOpen()
    const key = keyBytesOf(change.key)
    const item = this.#index.find(key)
    const exists = item !== undefined && item.version > 0
    const expected =
      change.expect === 'any'
        ? change.value !== undefined || exists
        : change.expect === 'absent'
          ? !exists
          : exists && item.revision === change.expect
    const before = exists ? item.revision : 0
    if (!expected) {
      await this.#settled()
      return { ok: false, current: before ? this.#entryIfStored(key, before) : undefined, revision: this.#durable }
    }
    if (change.value && this.isOverQuota) throw new NoSpaceError(this.quotaBytes)
    if (change.value && change.lease !== undefined && !this.#leases.has(change.lease)) throw new Error('requested lease not found')
    const operation: Operation =
      change.value === undefined ? { type: 'delete', key } : { type: 'put', key, value: change.value, lease: change.lease }
    const event = this.#applyOperations([operation])[0] as StoreEvent
    await this.#flushed()
    return { ok: true, revision: event.revision }
  }

  /** Applies the operations at one new, pending revision. */
  #applyOperations(operations: readonly Operation[]): readonly StoreEvent[] {
    const revision = ++this.#revision
    const events = operations.map((operation) => this.#eventOf(operation, revision))
    this.#index.apply(revision, events)
    this.#record({ revision, events })
    return events
  }

  /**
   * Runs `work` synchronously against the latest state, and resolves with its result when that state is durable. All writes share one
   * revision. `work` may write each key once, and must not throw after its first write.
   */
  async atomically<T>(work: (transaction: Transaction) => T): Promise<T> {
    this.#assertOpen()
    const events: StoreEvent[] = []
    const revision = this.#revision + 1
    const apply = (operation: Operation) => {
      const event = this.#eventOf(operation, revision)
      this.#index.apply(revision, [event])
      this.#unsettled.set(revision, { revision, events })
      events.push(event)
    }
    const entries = (range: KeyRange) => {
      const found: Entry[] = []
      this.#index.scan(range, revision, (item, at) => found.push(this.#entry(item.key, at, { byteKeys: true })) > 0)
      return found
    }
    const result = work({
      get: (key) => entries(singleKey(key))[0],
      range: entries,
      put: (key, value, lease) => {
        assert(lease === undefined || this.#leases.has(lease), 'a lease must be checked before the first write')
        apply({ type: 'put', key, value, ...(lease === undefined ? {} : { lease }) })
      },
      delete: (key) => {
        const exists = this.peek(key) !== undefined
        if (exists) apply({ type: 'delete', key })
        return exists
      },
      get revision() {
        return events.length > 0 ? revision : revision - 1
      },
    })
    if (events.length === 0) {
      await this.#settled()
      return result
    }
    this.#revision = revision
    this.#index.share(revision, events.length)
    this.#record({ revision, events })
    await this.#flushed()
    return result
  }

  /** Returns the state of a key with all pending writes applied. */
  peek(key: string): Readonly<KeyItem> | undefined {
    const item = this.#index.find(key)
    return item && item.version > 0 ? item : undefined
  }

  /** Returns the keys of a range as byte strings, with all pending writes applied. */
  keysIn(range: KeyRange): string[] {
    const keys: string[] = []
    this.#index.scan(range, this.#revision, (item) => keys.push(item.key) > 0)
    return keys
  }

  async *watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncIterable<Batch> {
    const { signal } = options
    const subscription = this.subscribe(prefix, options.from)
    try {
      while (!signal.aborted) {
        for (const batch of subscription.take()) yield batch
        if (!subscription.readable) await readableOrAborted(subscription, signal)
      }
    } finally {
      subscription.close()
    }
  }

  /** A pull-based form of `watch`, for servers that forward many watches. */
  subscribe(prefix: string, from: number): Subscription {
    return this.subscribeRange(prefixRange(keyBytesOf(prefix)), from)
  }

  /** Subscribes to a range of byte strings. With `byteKeys`, the keys of the events stay byte strings. */
  subscribeRange(range: KeyRange, from: number, options: { byteKeys?: boolean } = {}): Subscription {
    this.#assertOpen()
    return this.#hub.subscribe({ ...range, byteKeys: options.byteKeys ?? false }, from)
  }

  /** Returns a consistent copy of the durable data, or undefined if the backend does not support snapshots. */
  async snapshot(): Promise<Snapshot | undefined> {
    this.#assertOpen()
    return this.#backend.snapshot?.()
  }

  async revision(): Promise<number> {
    this.#assertOpen()
    return this.#durable
  }

  async requestProgress(prefix?: string): Promise<void> {
    this.#assertOpen()
    this.#hub.progress(prefix && keyBytesOf(prefix))
  }

  /** Resolves when the compacted revision is durable. A long history is then removed in the background, as in etcd. */
  async compact(revision: number): Promise<void> {
    this.#assertOpen()
    if (revision > this.#durable) throw new FutureRevisionError(this.#durable)
    await this.#settled()
    // This check follows the wait, during which another compaction can pass this revision.
    if (revision <= this.#compacted) throw new CompactedError(this.#compacted)
    this.#compacted = revision
    await this.#removals.add(this.#index.compact(revision))
  }

  /** Resolves when all compacted history has been removed. */
  compactionFinished(): Promise<void> {
    return this.#removals.finished()
  }

  async grantLease(ttlSeconds: number, id: LeaseId = newLeaseId()): Promise<LeaseId> {
    this.#assertOpen()
    this.#leases.start(id, ttlSeconds)
    this.#pending.leases.set(id, ttlSeconds)
    await this.#flushed()
    return id
  }

  async revokeLease(id: LeaseId): Promise<void> {
    this.#assertOpen()
    if (!this.#leases.has(id)) throw new Error('requested lease not found')
    await this.#endLease(id)
  }

  async ping(): Promise<void> {
    this.#assertOpen()
  }

  async sizeBytes(): Promise<number> {
    return this.#backend.sizeBytes()
  }

  /** The size of the data file, free space included. */
  fileBytes(): number {
    return this.#backend.fileBytes?.() ?? this.#backend.sizeBytes()
  }

  /** Returns the space that compaction has freed to the file system. */
  async defragment(): Promise<void> {
    this.#assertOpen()
    await this.compactionFinished()
    await this.#backend.defragment?.()
  }

  async close(): Promise<void> {
    if (this.#closed) return
    await this.#removals.stop()
    await this.#settled().catch(() => undefined)
    this.#closed = true
    this.#leases.close()
    this.#hub.fail(new StoreUnavailableError('the store was closed'))
    await this.#backend.close()
  }

  #recover(): void {
    const { compacted, leases, records } = this.#backend.recover()
    this.#compacted = compacted
    for (const [id, ttlSeconds] of leases) this.#leases.start(id, ttlSeconds)
    for (const { revision, events } of records) {
      if (leases.size > 0)
        for (const event of events)
          this.#leases.move(event.key, this.peek(event.key)?.lease, event.type === 'put' ? event.lease : undefined)
      this.#index.apply(revision, events)
      this.#revision = Math.max(this.#revision, revision)
    }
    this.#revision = Math.max(this.#revision, compacted)
    this.#durable = this.#revision
  }

  #eventOf(operation: Operation, revision: number): StoreEvent {
    const { key } = operation
    const old = this.#index.find(key)
    const live = old !== undefined && old.version > 0 ? old : undefined
    if (operation.type === 'delete') {
      this.#leases.move(key, live?.lease, undefined)
      return { type: 'delete', key, revision }
    }
    this.#leases.move(key, live?.lease, operation.lease)
    return {
      type: 'put',
      key,
      value: operation.value,
      revision,
      createRevision: live?.createRevision ?? revision,
      version: (live?.version ?? 0) + 1,
      ...(operation.lease === undefined ? {} : { lease: operation.lease }),
    }
  }

  async #endLease(id: LeaseId): Promise<void> {
    this.#assertOpen()
    const keys = this.#leases.end(id)
    this.#pending.leases.set(id, undefined)
    const operations = keys.filter((key) => this.peek(key) !== undefined).map((key) => ({ type: 'delete' as const, key }))
    if (operations.length > 0) this.#applyOperations(operations)
    await this.#flushed()
  }

  #record(record: RevisionRecord): void {
    this.#unsettled.set(record.revision, record)
    this.#pending.records.push(record)
  }

  /** Resolves when everything pending now is durable. */
  #flushed(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#pending.waiting.push({ resolve, reject })
      this.#schedule()
    })
  }

  /** Like #flushed, but resolves immediately if nothing is pending. */
  #settled(): Promise<void> {
    if (this.#pending.records.length === 0 && this.#pending.leases.size === 0 && !this.#writing) return Promise.resolve()
    return this.#flushed()
  }

  #schedule(): void {
    if (this.#writing || this.#deferred) return
    this.#deferred = true
    this.#backend.defer(() => {
      this.#deferred = false
      this.#flush()
    })
  }

  #flush(): void {
    if (this.#writing) return
    const { records, leases, waiting } = this.#pending
    this.#pending = { records: [], leases: new Map(), waiting: [] }
    const done = (error?: unknown) => {
      if (error === undefined) this.#publish(records)
      for (const each of waiting) {
        if (error === undefined) each.resolve()
        else each.reject(this.#failure as Error)
      }
    }
    if (records.length === 0 && leases.size === 0) return done()
    this.#write({ records, leases }).then(
      () => done(),
      (error: unknown) => done(error),
    )
  }

  #publish(records: readonly RevisionRecord[]): void {
    const last = records[records.length - 1]
    if (!last) return
    this.#durable = last.revision
    for (const { revision } of records) this.#unsettled.take(revision)
    this.#hub.publish(records)
  }

  /** Writes one batch at a time. A failure stops the engine, because the state on disk is unknown and continuing could lose writes. */
  async #write(batch: WriteBatch): Promise<void> {
    while (this.#writing) await this.#flushed()
    this.#writing = true
    try {
      if (this.#failure) throw this.#failure
      const written = this.#backend.write(batch)
      if (written) await written
    } catch (error) {
      this.#failure ??= new StoreUnavailableError(`the store cannot write: ${messageOf(error)}`, { unknownOutcome: true, cause: error })
      this.#hub.fail(this.#failure)
      throw this.#failure
    } finally {
      this.#writing = false
      if (this.#pending.waiting.length > 0) this.#schedule()
    }
  }

  #readAt(at: number | undefined): number {
    this.#assertOpen()
    if (at === undefined) return this.#durable
    if (at > this.#durable) throw new FutureRevisionError(this.#durable)
    if (at < this.#compacted) throw new CompactedError(this.#compacted)
    return at
  }

  #entry(key: string, revision: number, form: { keysOnly?: boolean; byteKeys?: boolean } = {}): Entry {
    const entry = this.#entryIfStored(key, revision, form)
    assert(entry, 'a record in the index must be pending or stored in the backend')
    return entry
  }

  /** Returns undefined if a concurrent compaction has removed the record. */
  #entryIfStored(key: string, revision: number, form: { keysOnly?: boolean; byteKeys?: boolean } = {}): Entry | undefined {
    const pending = this.#unsettled.size > 0 ? this.#unsettled.get(revision)?.events.find((each) => each.key === key) : undefined
    const event = pending?.type === 'put' ? pending : this.#backend.read(revision, key)
    if (!event) return undefined
    const { createRevision, version, lease } = event
    const value = form.keysOnly ? new Uint8Array(0) : event.value
    const entry = { key: form.byteKeys ? key : keyTextOf(key), value, revision, createRevision, version }
    return lease === undefined ? entry : { ...entry, lease }
  }

  #assertOpen(): void {
    if (this.#failure) throw this.#failure
    if (this.#closed) throw new StoreUnavailableError('the store was closed')
  }
}

interface Waiting {
  resolve(): void
  reject(error: Error): void
}

function readableOrAborted(subscription: Subscription, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      subscription.onReadable = undefined
      signal.removeEventListener('abort', done)
      resolve()
    }
    subscription.onReadable = done
    signal.addEventListener('abort', done, { once: true })
    if (signal.aborted || subscription.readable) done()
  })
}

/** Returns a positive 63-bit ID, as etcd does. */
function newLeaseId(): LeaseId {
  const parts = globalThis.crypto.getRandomValues(new Uint32Array(2))
  return String((BigInt((parts[0] ?? 0) & 0x7fffffff) << 32n) | BigInt(parts[1] ?? 0) || 1n)
}
