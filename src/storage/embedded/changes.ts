/**
 * Batches that are in the log and not yet in the database, merged: a revision that compaction has removed meanwhile never gets
 * there. As bytes for the log they are a line of JSON that says what is there, then the records (record.ts).
 */
import type { WriteBatch } from '../engine/backend.js'
import type { LeaseId } from '../store.js'
import { recordBytes, writeRecord } from './record.js'
import { logHeadBytes } from './write-ahead-log.js'

export interface LoggedBatch {
  readonly head: Head
  /** The records, one after the other. */
  readonly records: Buffer
}

interface Head {
  /** Revision and length of each record, in the order of their bytes. */
  readonly records: readonly (readonly [revision: number, bytes: number])[]
  /** Time to live in seconds; null: ended. */
  readonly leases?: readonly (readonly [LeaseId, number | null])[]
  readonly compacted?: number
  readonly remove?: readonly number[]
}

export class Changes {
  /** In order of their revisions. */
  readonly records = new Map<number, Buffer>()
  readonly leases = new Map<LeaseId, number | undefined>()
  readonly removed: number[] = []
  compacted: number | undefined
  /** The log's number of the last batch. */
  sequence = 0
  sizeBytes = 0

  add(sequence: number, { head, records }: LoggedBatch): void {
    let at = 0
    for (const [revision, length] of head.records) {
      this.records.set(revision, records.subarray(at, at + length))
      at += length
    }
    for (const [id, ttlSeconds] of head.leases ?? []) this.leases.set(id, ttlSeconds ?? undefined)
    for (const revision of head.remove ?? []) if (!this.records.delete(revision)) this.removed.push(revision)
    this.compacted = head.compacted ?? this.compacted
    this.sequence = sequence
    this.sizeBytes += records.length
  }
}

/** An entry for the log, with room for its head, and the batch that is in it. */
export function encodeBatch({ records, leases, compacted, remove }: WriteBatch): { entry: Buffer; batch: LoggedBatch } {
  const head: Head = {
    records: records.map(({ revision, events }) => [revision, recordBytes(events)]),
    leases: leases.size > 0 ? [...leases].map(([id, ttlSeconds]) => [id, ttlSeconds ?? null]) : undefined,
    compacted,
    remove,
  }
  const line = `${JSON.stringify(head)}\n`
  const recordsAt = logHeadBytes + line.length
  const entry = Buffer.allocUnsafe(head.records.reduce((size, record) => size + record[1], recordsAt))
  entry.write(line, logHeadBytes, 'latin1')
  let at = recordsAt
  for (const { events } of records) at = writeRecord(events, entry, at)
  return { entry, batch: { head, records: entry.subarray(recordsAt) } }
}

export function decodeBatch(body: Buffer): LoggedBatch {
  const headEnd = body.indexOf('\n')
  return { head: JSON.parse(body.toString('latin1', 0, headEnd)) as Head, records: body.subarray(headEnd + 1) }
}
