import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { StoreEvent } from '../../store.js'
import { flip } from '../testdata/stores.js'
import { decodeBatch, encodeBatch } from './batch.js'
import { decodeLogHeader, encodeLogHeader, entriesAt, entryHeadBytes, entryTailBytes, scanLog, frameEntry, tagOf } from './log-file.js'
import { scanLogV1 } from './log-file-v1.js'
import { decodeRecord, recordBytes, withChecksum, writeRecord } from './record.js'
import { planReplay } from './replay.js'
import { FormatError } from './version.js'

const seeded = { seed: 22, numRuns: 300 }
const storeId = '00112233445566778899aabbccddeeff'
const anyBytes = fc.uint8Array({ maxLength: 200, size: 'max' }).map((bytes) => Buffer.from(bytes))

const record = fc.integer({ min: 1, max: 2 ** 50 }).chain((revision) => {
  const key = anyBytes.map((bytes) => bytes.toString('latin1'))
  const count = fc.integer({ min: 1, max: revision })
  const common = { key, revision: fc.constant(revision) }
  const put = { ...common, type: fc.constant('put' as const), value: fc.uint8Array(), createRevision: count, version: count }
  const event: fc.Arbitrary<StoreEvent> = fc.oneof(
    fc.record({ ...common, type: fc.constant('delete' as const) }),
    fc.record(put),
    fc.record({ ...put, lease: fc.bigInt().map((id) => String(BigInt.asIntN(64, id))) }),
  )
  return fc.record({ revision: fc.constant(revision), events: fc.array(event, { minLength: 1, maxLength: 4 }) })
})

function encode(revision: number, events: StoreEvent[]) {
  const bytes = Buffer.alloc(recordBytes(events))
  expect(writeRecord(revision, events, bytes, 0)).toBe(bytes.length)
  return bytes
}

function throwsOnlyFormatError(parse: () => unknown) {
  try {
    parse()
  } catch (error) {
    expect(error).toBeInstanceOf(FormatError)
  }
}

describe('records', () => {
  it('round-trip alone and in a batch', () =>
    fc.assert(
      fc.property(record, ({ revision, events }) => {
        expect(decodeRecord(encode(revision, events), revision)).toEqual(events)
        const { entry } = encodeBatch({ records: [{ revision, events }], leases: new Map([['7', undefined]]) })
        const { head, records } = decodeBatch(entry.subarray(entryHeadBytes, -entryTailBytes))
        expect([head.leases, decodeRecord(records, revision)]).toEqual([[['7', null]], events])
      }),
      seeded,
    ))

  it('are rejected with any bit flipped, cut short, or under another revision', () =>
    fc.assert(
      fc.property(record, fc.nat(), fc.nat(7), ({ revision, events }, at, bit) => {
        const bytes = encode(revision, events)
        expect(() => decodeRecord(bytes, revision + 1)).toThrow(FormatError)
        expect(() => decodeRecord(bytes.subarray(0, at % bytes.length), revision)).toThrow(FormatError)
        flip(bytes, at % bytes.length, bit)
        expect(() => decodeRecord(bytes, revision)).toThrow(FormatError)
      }),
      seeded,
    ))

  it('are checked for their structure even when the checksum matches', () =>
    fc.assert(
      fc.property(record, fc.nat(29), fc.nat(7), ({ revision, events }, at, bit) => {
        const bytes = encode(revision, events).subarray(0, -4)
        flip(bytes, at, bit)
        throwsOnlyFormatError(() => decodeRecord(withChecksum(bytes, revision), revision))
      }),
      seeded,
    ))
})

describe('log files', () => {
  const bodies = fc.array(
    anyBytes.map((bytes) => Buffer.concat([Buffer.from('{'), bytes])),
    { minLength: 1, maxLength: 8 },
  )
  const entriesOf = (list: Buffer[], first: number) =>
    Buffer.concat(
      list.map((body, index) => {
        const entry = Buffer.concat([Buffer.alloc(entryHeadBytes), body, Buffer.alloc(entryTailBytes)])
        frameEntry(entry, tagOf(storeId), first + index)
        return entry
      }),
    )
  const fileOf = (entries: Buffer) => Buffer.concat([encodeLogHeader({ storeId, index: 0, mark: 0 }), entries, Buffer.alloc(4_000)])
  const replay = (file: Buffer, applied: number, mark: number) => planReplay([scanLog(file, storeId, applied)], applied, mark)

  it('replay every acknowledged entry when a write over older entries is cut anywhere', () =>
    fc.assert(
      fc.property(bodies, bodies, fc.nat(), (older, newer, cut) => {
        const file = fileOf(entriesOf(older, 1))
        const whole = entriesOf(newer, 101)
        const acknowledged = entriesOf(newer.slice(0, -1), 101).length
        whole.copy(file, entriesAt, 0, acknowledged + (cut % (whole.length - acknowledged)))
        const { entries, lost } = replay(file, 100, 99 + newer.length)
        expect(lost).toBeUndefined()
        expect(entries.map(({ body }) => body)).toEqual(newer.slice(0, Math.max(entries.length, newer.length - 1)))
      }),
      seeded,
    ))

  it('never lose an acknowledged entry to a flipped bit without reporting it', () =>
    fc.assert(
      fc.property(bodies, fc.nat(), fc.nat(7), (list, at, bit) => {
        const written = entriesOf(list, 1)
        flip(written, at % written.length, bit)
        const { entries, lost } = replay(fileOf(written), 0, list.length)
        expect(lost ? list : entries.map(({ body }) => body)).toEqual(list)
        // After a power cut the mark may be too low. Intact later entries reveal the damage then.
        const withoutMark = replay(fileOf(written), 0, 0)
        expect(withoutMark.lost !== undefined || withoutMark.entries.length >= list.length - 1).toBe(true)
      }),
      { ...seeded, numRuns: 1_000 },
    ))

  it('are parsed from arbitrary bytes without any other error than FormatError', () =>
    fc.assert(
      fc.property(anyBytes, fc.nat(40), fc.json(), (bytes, kept, json) => {
        const file = fileOf(entriesOf([bytes], 1))
        scanLog(Buffer.concat([file.subarray(0, entriesAt + kept), bytes]), storeId, 0)
        scanLogV1(bytes, 0)
        throwsOnlyFormatError(() => decodeLogHeader(Buffer.concat([file.subarray(0, kept), bytes])))
        for (const body of [bytes, Buffer.from(`${json}\n`), Buffer.from(`{"records":${json}}\n`)])
          throwsOnlyFormatError(() => decodeBatch(body))
      }),
      seeded,
    ))
})
