/**
 * Encodes the record of a revision. Each event has a type, key, revisions, lease and value, with all lengths in its header. Keys are byte
 * strings (engine/key-bytes.ts), written as latin1.
 * A CRC-32 follows the last event. It is seeded with the revision, so it also covers the record's key in the database.
 */
import { crc32 } from 'node:zlib'
import type { StoreEvent } from '../../store.js'
import { check, FormatError } from './version.js'

const put = 1
const deletion = 2
/** type, key length, create revision, version, lease length, value length */
const headBytes = 1 + 4 + 8 + 8 + 1 + 4
const checksumBytes = 4
const empty = new Uint8Array(0)
const ofDeletion = { createRevision: 0, version: 0, lease: '', value: empty }

export function recordBytes(events: readonly StoreEvent[]): number {
  let size = 4 + checksumBytes
  for (const event of events)
    size += headBytes + event.key.length + (event.type === 'put' ? event.value.length + (event.lease?.length ?? 0) : 0)
  return size
}

/** Writes `recordBytes` bytes at `from`; returns where they end. */
export function writeRecord(revision: number, events: readonly StoreEvent[], bytes: Buffer, from: number): number {
  const numbers = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  numbers.setUint32(from, events.length)
  let at = from + 4
  for (const event of events) {
    const { createRevision, version, lease = '', value } = event.type === 'put' ? event : ofDeletion
    numbers.setUint8(at, event.type === 'put' ? put : deletion)
    numbers.setUint32(at + 1, event.key.length)
    numbers.setFloat64(at + 5, createRevision)
    numbers.setFloat64(at + 13, version)
    numbers.setUint8(at + 21, lease.length)
    numbers.setUint32(at + 22, value.length)
    at += headBytes
    at += bytes.write(event.key + lease, at, 'latin1')
    bytes.set(value, at)
    at += value.length
  }
  numbers.setUint32(at, crc32(bytes.subarray(from, at), revision >>> 0))
  return at + checksumBytes
}

/** Converts a record of format 1, which has no checksum. */
export function withChecksum(record: Buffer, revision: number): Buffer {
  const bytes = Buffer.allocUnsafe(record.length + checksumBytes)
  bytes.set(record)
  bytes.writeUInt32BE(crc32(record, revision >>> 0), record.length)
  return bytes
}

/** Returns the checksum that is stored in a record. */
export function checksumOf(record: Buffer): number {
  return record.readUInt32BE(record.length - checksumBytes)
}

/**
 * Verifies and decodes a record, or throws FormatError. Events that `wants` rejects are omitted, which saves copying their values.
 * `withValues: false` leaves the values empty.
 */
export function decodeRecord(
  bytes: Buffer,
  revision: number,
  options: { wants?: (key: string) => boolean; withValues?: boolean } = {},
): StoreEvent[] {
  const { wants, withValues = true } = options
  const size = bytes.length - checksumBytes
  if (size < 4 || crc32(bytes.subarray(0, size), revision >>> 0) !== bytes.readUInt32BE(size))
    throw damaged(bytes, revision, 'does not match its checksum')
  const events: StoreEvent[] = []
  const count = bytes.readUInt32BE(0)
  let at = 4
  for (let i = 0; i < count; i++) {
    if (at + headBytes > size) throw damaged(bytes, revision, 'is truncated')
    const type = bytes.readUInt8(at)
    const createRevision = bytes.readDoubleBE(at + 5)
    const version = bytes.readDoubleBE(at + 13)
    const keyAt = at + headBytes
    const leaseAt = keyAt + bytes.readUInt32BE(at + 1)
    const valueAt = leaseAt + bytes.readUInt8(at + 21)
    const end = valueAt + bytes.readUInt32BE(at + 22)
    const isPut = type === put && isCount(createRevision, revision) && isCount(version, revision)
    if (end > size || !(isPut || (type === deletion && end === leaseAt))) throw damaged(bytes, revision, 'is malformed')
    const key = bytes.toString('latin1', keyAt, leaseAt)
    if (!wants || wants(key)) {
      if (isPut) {
        // Copy the value, because LMDB's buffer is valid only until its transaction ends.
        const value = withValues ? new Uint8Array(bytes.subarray(valueAt, end)) : empty
        const lease = bytes.toString('latin1', leaseAt, valueAt)
        events.push({ type: 'put', key, value, revision, createRevision, version, ...(lease ? { lease } : {}) })
      } else events.push({ type: 'delete', key, revision })
    }
    at = end
  }
  if (count === 0 || at !== size) throw damaged(bytes, revision, 'is malformed')
  return events
}

/** Throws FormatError unless a number can be a revision. */
export function checkRevision(revision: number): void {
  check(isCount(revision, Number.MAX_SAFE_INTEGER), 'a record has an invalid revision')
}

function isCount(value: number, max: number): boolean {
  return Number.isInteger(value) && value >= 1 && value <= max
}

const shownKeyBytesMax = 300

/** Names the record's first key. The key may be damaged itself, so only printable characters are shown. */
function damaged(bytes: Buffer, revision: number, problem: string): FormatError {
  const keyAt = 4 + headBytes
  const keyBytes = bytes.length > keyAt ? bytes.readUInt32BE(5) : 0
  // With a wrong length the "key" would reach into the value, which may be a Secret.
  const isPlausible = keyBytes > 0 && keyAt + keyBytes + bytes.readUInt32BE(26) <= bytes.length
  const key = bytes.toString('latin1', keyAt, keyAt + Math.min(keyBytes, shownKeyBytesMax)).replace(/[^ -~]/g, '?')
  return new FormatError(`the record of ${isPlausible ? `key ${key} at ` : ''}revision ${revision} ${problem}`)
}
