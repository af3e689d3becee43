/** The body of a write-ahead log entry: a line of JSON that describes the batch, then its records (record.ts). */
import type { WriteBatch } from '../../engine/backend.js'
import type { LeaseId } from '../../store.js'
import { entryHeadBytes, entryTailBytes } from './log-file.js'
import { recordBytes, writeRecord } from './record.js'
import { check, FormatError } from './version.js'

export interface LoggedBatch {
  readonly head: Head
  /** The records, one after the other. */
  readonly records: Buffer
}

interface Head {
  /** Revision and length of each record, in the order of their bytes. */
  readonly records: readonly (readonly [revision: number, bytes: number])[]
  /** The TTL of each lease in seconds, or null for a lease that has ended. */
  readonly leases?: readonly (readonly [LeaseId, number | null])[]
  readonly compacted?: number
  readonly remove?: readonly number[]
}

/** An entry for the log, with room for its head and tail, and the batch that is in it. */
export function encodeBatch({ records, leases, compacted, remove }: WriteBatch): { entry: Buffer; batch: LoggedBatch } {
  const head: Head = {
    records: records.map(({ revision, events }) => [revision, recordBytes(events)]),
    leases: leases.size > 0 ? [...leases].map(([id, ttlSeconds]) => [id, ttlSeconds ?? null]) : undefined,
    compacted,
    remove,
  }
  const line = `${JSON.stringify(head)}\n`
  const recordsAt = entryHeadBytes + line.length
  const entry = Buffer.allocUnsafe(head.records.reduce((size, record) => size + record[1], recordsAt + entryTailBytes))
  entry.write(line, entryHeadBytes, 'latin1')
  let at = recordsAt
  for (const { revision, events } of records) at = writeRecord(revision, events, entry, at)
  return { entry, batch: { head, records: entry.subarray(recordsAt, at) } }
}

/** Throws FormatError. The records themselves are verified when they are decoded. */
export function decodeBatch(body: Buffer): LoggedBatch {
  const headEnd = body.indexOf('\n')
  const head = parseJson(body.toString('latin1', 0, headEnd))
  check(isHead(head), 'an entry has an invalid header')
  const records = body.subarray(headEnd + 1)
  check(
    head.records.reduce((size, record) => size + record[1], 0) === records.length,
    'the size of an entry does not match the size of its records',
  )
  return { head, records }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new FormatError('an entry does not start with a line of JSON')
  }
}

function isHead(value: unknown): value is Head {
  const { records, leases = [], compacted = 0, remove = [] } = (value ?? {}) as Record<string, unknown>
  return (
    isList(records, (record) => isList(record, isWhole) && record.length === 2) &&
    isList(
      leases,
      (lease) => Array.isArray(lease) && typeof lease[0] === 'string' && (lease[1] === null || typeof lease[1] === 'number'),
    ) &&
    isWhole(compacted) &&
    isList(remove, isWhole)
  )
}

function isList(value: unknown, isItem: (item: unknown) => boolean): value is unknown[] {
  return Array.isArray(value) && value.every(isItem)
}

function isWhole(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0
}
