/** Batches and records of the embedded store: an accepted record round-trips. The target repairs the checksums after a mutation. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { decodeBatch, encodeBatch } from '../../../../src/storage/embedded/format/batch.js'
import { entryHeadBytes, entryTailBytes } from '../../../../src/storage/embedded/format/log-file.js'
import { decodeRecord, recordBytes, withChecksum, writeRecord } from '../../../../src/storage/embedded/format/record.js'
import { FormatError } from '../../../../src/storage/embedded/format/version.js'
import type { StoreEvent } from '../../../../src/storage/store.js'
import { oneOf } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

function checkRecord(record: Buffer, revision: number): void {
  const events = attempt(FormatError, () => decodeRecord(withChecksum(record.subarray(0, -4), revision), revision))
  if (events === rejected) return
  const written = Buffer.alloc(recordBytes(events))
  assert.equal(writeRecord(revision, events, written, 0), record.length)
  assert.deepEqual(decodeRecord(written, revision), events)
}

const revision = 100
const key = oneOf('/registry/pods/a /b')
const event: fc.Arbitrary<StoreEvent> = fc.oneof(
  key.map((name) => ({ type: 'delete' as const, key: name, revision })),
  fc
    .record({ key, value: fc.uint8Array(), version: fc.integer({ min: 1, max: 9 }), lease: fc.constantFrom(undefined, '-7') })
    .map((fields) => ({ ...fields, type: 'put' as const, revision, createRevision: 2 })),
)
const batch = fc.record({
  records: fc.array(fc.record({ revision: fc.constant(revision), events: fc.array(event, { minLength: 1, maxLength: 2 }) }), {
    maxLength: 2,
  }),
  leases: fc.array(fc.tuple(oneOf('7 8'), fc.constantFrom(undefined, 60)), { maxLength: 2 }).map((entries) => new Map(entries)),
  compacted: fc.constantFrom(undefined, 50),
  remove: fc.constantFrom(undefined, [3, 4]),
})

export const target: Target = {
  run(bytes) {
    const decoded = attempt(FormatError, () => decodeBatch(bytes))
    if (decoded === rejected) return checkRecord(bytes.subarray(bytes.indexOf('\n') + 1), revision)
    let at = 0
    for (const [each, length] of decoded.head.records) checkRecord(decoded.records.subarray(at, (at += length)), each)
  },
  valid: batch.map((each) => encodeBatch(each).entry.subarray(entryHeadBytes, -entryTailBytes)),
}
