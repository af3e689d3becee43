/**
 * A revision's record as bytes: each event as type, key, revisions, lease and value, all lengths before their bytes. Keys are
 * byte strings (engine/key-bytes.ts), written as latin1. The record's revision is its key in the database.
 */
import type { StoreEvent } from '../store.js'

const put = 1
const deletion = 2
/** type, key length, create revision, version, lease length, value length */
const headBytes = 1 + 4 + 8 + 8 + 1 + 4
const empty = new Uint8Array(0)
const ofDeletion = { createRevision: 0, version: 0, lease: '', value: empty }

export function recordBytes(events: readonly StoreEvent[]): number {
  let size = 4
  for (const event of events)
    size += headBytes + event.key.length + (event.type === 'put' ? event.value.length + (event.lease?.length ?? 0) : 0)
  return size
}

/** Writes `recordBytes` bytes at `from`; returns where they end. */
export function writeRecord(events: readonly StoreEvent[], bytes: Buffer, from: number): number {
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
  return at
}

/** `wants` saves the copying of values that nobody will look at: their events are left out. `withValues: false` leaves values empty. */
export function decodeRecord(
  bytes: Buffer,
  revision: number,
  options: { wants?: (key: string) => boolean; withValues?: boolean } = {},
): StoreEvent[] {
  const { wants, withValues = true } = options
  const events: StoreEvent[] = []
  const count = bytes.readUInt32BE(0)
  let at = 4
  for (let i = 0; i < count; i++) {
    const isPut = bytes.readUInt8(at) === put
    const keyLength = bytes.readUInt32BE(at + 1)
    const createRevision = bytes.readDoubleBE(at + 5)
    const version = bytes.readDoubleBE(at + 13)
    const leaseLength = bytes.readUInt8(at + 21)
    const valueLength = bytes.readUInt32BE(at + 22)
    at += headBytes
    const key = bytes.toString('latin1', at, at + keyLength)
    at += keyLength
    const lease = bytes.toString('latin1', at, at + leaseLength)
    at += leaseLength
    const end = at + valueLength
    if (!wants || wants(key)) {
      if (isPut) {
        // A copy: the database's own memory is only good until its transaction ends.
        const value = withValues ? new Uint8Array(bytes.subarray(at, end)) : empty
        events.push({ type: 'put', key, value, revision, createRevision, version, ...(lease ? { lease } : {}) })
      } else events.push({ type: 'delete', key, revision })
    }
    at = end
  }
  return events
}
