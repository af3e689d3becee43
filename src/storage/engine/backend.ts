import type { LeaseId, StoreEvent } from '../store.js'

/** Everything one revision changed, in the order of its operations. Keys are byte strings. */
export interface RevisionRecord {
  readonly revision: number
  readonly events: readonly StoreEvent[]
}

export type PutEvent = Extract<StoreEvent, { type: 'put' }>

/** Changes that must become durable atomically. */
export interface WriteBatch {
  readonly records: readonly RevisionRecord[]
  /** The TTL in seconds of each granted lease, or undefined for a lease that has ended. */
  readonly leases: ReadonlyMap<LeaseId, number | undefined>
  /** The new compacted revision. */
  readonly compacted?: number
  /** Records that compaction has made unreachable. */
  readonly remove?: readonly number[]
}

/** The contents of a backend when it is opened. */
export interface Recovered {
  readonly compacted: number
  readonly leases: ReadonlyMap<LeaseId, number>
  /** Every record in order of revision. Values may be left out (empty): the engine reads them by revision. */
  readonly records: Iterable<RevisionRecord>
}

/**
 * Stores the engine's records as an ordered log of revisions with gaps. The engine calls `write` only after the previous call has settled.
 * Reads see every settled write immediately.
 */
export interface Backend {
  /** Runs `fn` after the callbacks that are ready now, so that their commits share one write. */
  defer(fn: () => void): void
  /** Writes a batch atomically. Resolves when the batch is durable, or returns undefined if it already is. */
  write(batch: WriteBatch): Promise<void> | undefined
  /** Resolves when the work that follows the settled writes in the background has finished. */
  applyAll?(): Promise<void>
  /** Returns the event that put `key` at `revision`, or undefined if that record has been removed. */
  read(revision: number, key: string): PutEvent | undefined
  /**
   * Visits the records with from <= revision <= to in order, until `visit` returns false. Events whose key `wants` rejects may be skipped
   * without decoding.
   */
  history(from: number, to: number, wants: (key: string) => boolean, visit: (record: RevisionRecord) => boolean): void
  recover(): Recovered
  sizeBytes(): number
  /** A consistent copy of what is durable, for backups. */
  snapshot?(): Promise<Snapshot>
  /** The size of the data file, free space included. */
  fileBytes?(): number
  /** Returns free space to the file system. */
  defragment?(): Promise<void>
  close(): Promise<void>
}

export interface Snapshot {
  readonly sizeBytes: number
  /** Finishing or abandoning the iteration frees the snapshot. */
  readonly chunks: AsyncIterable<Uint8Array>
}
