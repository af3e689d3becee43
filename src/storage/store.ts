/**
 * A Store holds the cluster's data. It implements the part of etcd's data model that an API server needs. The whole store has one revision
 * counter, and every successful commit takes the next revision.
 *
 * Every driver guarantees that a successful commit is durable, that a read is linearizable unless it sets `at` or `serializable`, and that
 * a watch delivers revisions in order without skipping or repeating one. A commit that throws may still have been applied: see
 * `StoreUnavailableError.unknownOutcome`.
 */
export interface Store {
  /** Returns the entry, or undefined if the key does not exist. Throws CompactedError if revision `at` has been compacted. */
  get(key: string, options?: ReadOptions): Promise<Entry | undefined>
  /** Returns the entries whose keys start with `prefix`, sorted by the bytes of their keys. */
  range(prefix: string, options?: RangeOptions): Promise<RangeResult>
  /** Creates, replaces or deletes one key, but only if its current state matches `change.expect`. */
  commit(change: Change): Promise<CommitResult>
  /**
   * Yields the events of keys that start with `prefix`, in order, beginning at revision `from`. All events of one revision are in the same
   * batch. A batch without events reports progress: every event up to its revision has been delivered.
   *
   * The watch ends when the signal aborts. It throws CompactedError if `from` has been compacted, and StoreUnavailableError if the store
   * becomes unavailable.
   */
  watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncIterable<Batch>
  /**
   * Returns true if the value is stored in an outdated form, such as with an old encryption key. The caller should then rewrite it even if
   * it has not changed. A store that has only one form omits this method.
   */
  isStale?(key: string): Promise<boolean>
  /** Is set if `commit` rejects a value above the store's own size limit, with the error code RequestTooLarge. */
  readonly limitsSize?: boolean | undefined
  /** Returns whether that limit was raised only to make room for JSON, so that the API server must enforce the default. */
  readonly isRaisedForJson?: (() => Promise<boolean>) | undefined
  /** Returns the current revision, using a linearizable read. */
  revision(): Promise<number>
  /**
   * Requests a progress batch on every open watch, like etcd's WatchProgressRequest. It does not wait for the batches. With `prefix`, only
   * the watches of exactly that prefix need to get one.
   */
  requestProgress(prefix?: string): Promise<void>
  /** Discards the history before `revision`. */
  compact(revision: number): Promise<void>
  /** Creates a lease that expires after `ttlSeconds` and is not renewed. Keys committed with the lease are deleted when it expires. */
  grantLease(ttlSeconds: number): Promise<LeaseId>
  /** Revokes a lease and deletes its keys. */
  revokeLease(id: LeaseId): Promise<void>
  /** Checks the store's health. Rejects with the cause if a linearizable read does not complete in time. */
  ping(signal?: AbortSignal): Promise<void>
  /** Returns the size on disk in bytes, or 0 for an in-memory store. */
  sizeBytes(): Promise<number>
  close(): Promise<void>
}

/** A lease ID is a signed 64-bit integer in decimal. It is a string because a JavaScript number would lose digits. */
export type LeaseId = string

export interface Entry {
  readonly key: string
  readonly value: Uint8Array
  /** Holds the revision of the last change (etcd's mod_revision). */
  readonly revision: number
  readonly createRevision: number
  /** Starts at 1 when the key is created, and increases by 1 with each change. */
  readonly version: number
  readonly lease?: LeaseId
}

export interface ReadOptions {
  /** Reads the state at this revision. */
  readonly at?: number
  /** Lets any member respond, so the result may be stale. */
  readonly serializable?: boolean
}

export interface RangeOptions extends ReadOptions {
  /** Returns only the keys that sort after this one. */
  readonly after?: string
  /** Returns at most this many entries. */
  readonly limit?: number
}

export interface RangeResult {
  readonly entries: readonly Entry[]
  /** Holds the revision of the read: `at` if it was set, and otherwise the current revision. */
  readonly revision: number
  /** Is true if `limit` excluded some entries. */
  readonly more: boolean
  /** Counts all keys that match `prefix` and `after`, including the ones that `limit` excluded. */
  readonly count: number
}

export interface Change {
  readonly key: string
  /** Specifies the revision that the key must have. 'absent' requires that the key does not exist, and 'any' accepts any revision. */
  readonly expect: number | 'absent' | 'any'
  /** Holds the new value. Omit it to delete the key. */
  readonly value?: Uint8Array
  readonly lease?: LeaseId
}

export type CommitResult =
  | { readonly ok: true; readonly revision: number }
  /**
   * The key did not match `expect`. `current` is its entry, or undefined if it does not exist. Deleting a key that does not exist also has
   * this result, even with 'any'.
   */
  | { readonly ok: false; readonly current: Entry | undefined; readonly revision: number }

export interface Batch {
  readonly revision: number
  readonly events: readonly StoreEvent[]
}

export type StoreEvent =
  | {
      readonly type: 'put'
      readonly key: string
      readonly value: Uint8Array
      readonly revision: number
      readonly createRevision: number
      readonly version: number
      readonly lease?: LeaseId
    }
  | { readonly type: 'delete'; readonly key: string; readonly revision: number }

/** The requested revision has been compacted, so the reader must relist. The API server reports this as 410 Expired. */
export class CompactedError extends Error {
  override readonly name = 'CompactedError'
  constructor(readonly compactedRevision: number) {
    super(`required revision has been compacted (compacted at ${compactedRevision})`)
  }
}

/** The requested revision is newer than the store's current revision. */
export class FutureRevisionError extends Error {
  override readonly name = 'FutureRevisionError'
  constructor(readonly currentRevision: number) {
    super(`required revision is a future revision (current is ${currentRevision})`)
  }
}

/** No member responded in time, or the quorum is lost. If `unknownOutcome` is true, the write may have been applied. */
export class StoreUnavailableError extends Error {
  override readonly name = 'StoreUnavailableError'
  readonly unknownOutcome: boolean
  constructor(message: string, options: { unknownOutcome?: boolean; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.unknownOutcome = options.unknownOutcome ?? false
  }
}
