/** Merges the batches that are in the log but not yet in the database. A revision that is compacted in the meantime is never applied. */
import type { LeaseId } from '../store.js'
import type { LoggedBatch } from './format/batch.js'

export class Changes {
  /** The encoded records, in revision order. */
  readonly records = new Map<number, Buffer>()
  readonly leases = new Map<LeaseId, number | undefined>()
  readonly removed: number[] = []
  compacted: number | undefined
  /** The log sequence number of the last batch. */
  sequence = 0
  sizeBytes = 0

  add(sequence: number, { head, records }: LoggedBatch): void {
    let at = 0
    for (const [revision, length] of head.records) {
      this.records.set(revision, records.subarray(at, at + length))
      at += length
    }
    for (const [id, ttlSeconds] of head.leases ?? []) this.leases.set(id, ttlSeconds ?? undefined)
    for (const revision of head.remove ?? []) {
      this.sizeBytes -= this.records.get(revision)?.length ?? 0
      if (!this.records.delete(revision)) this.removed.push(revision)
    }
    this.compacted = head.compacted ?? this.compacted
    this.sequence = sequence
    this.sizeBytes += records.length
  }
}
