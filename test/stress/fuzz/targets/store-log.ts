/** Write-ahead log files of both formats: the scanners return only entries that were written, and replay never skips one. */
import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import fc from 'fast-check'
import * as log from '../../../../src/storage/embedded/format/log-file.js'
import { scanLogV1 } from '../../../../src/storage/embedded/format/log-file-v1.js'
import { planReplay } from '../../../../src/storage/embedded/format/replay.js'
import { FormatError, NewerFormatError } from '../../../../src/storage/embedded/format/version.js'
import { attempt, type Target } from '../target.js'

const storeId = '00112233445566778899aabbccddeeff'
const header = log.encodeLogHeader({ storeId, index: 0, mark: 0 })
const bodyOf = (sequence: number) => Buffer.from(`{"records":[],"compacted":${sequence}}\n`)

function entry(sequence: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(log.entryHeadBytes), bodyOf(sequence), Buffer.alloc(log.entryTailBytes)])
  log.frameEntry(bytes, log.tagOf(storeId), sequence)
  return bytes
}

function entryV1(sequence: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(16), bodyOf(sequence)])
  bytes.writeUInt32BE(bytes.length - 16, 0)
  bytes.writeDoubleBE(sequence, 8)
  bytes.writeUInt32BE(crc32(bytes.subarray(8)), 4)
  return bytes
}

const entries = fc
  .tuple(fc.constantFrom(entry, entryV1), fc.integer({ min: 1, max: 5 }), fc.nat(20))
  .map(([encode, length, padding]) => Buffer.concat([...Array.from({ length }, (_, index) => encode(index + 1)), Buffer.alloc(padding)]))

export const target: Target = {
  run(bytes) {
    attempt(NewerFormatError, () => attempt(FormatError, () => log.decodeLogHeader(Buffer.concat([bytes, header.subarray(bytes.length)]))))
    for (const contents of [log.scanLog(Buffer.concat([header, bytes]), storeId, 0), scanLogV1(bytes, 0)]) {
      const replayed = planReplay([contents], 0, 0).entries
      assert.deepEqual(
        replayed,
        replayed.map((_, index) => ({ file: 0, sequence: index + 1, body: bodyOf(index + 1) })),
      )
    }
  },
  valid: fc.oneof({ arbitrary: entries, weight: 9 }, { arbitrary: fc.constant(header.subarray(0, 48)), weight: 1 }),
}
