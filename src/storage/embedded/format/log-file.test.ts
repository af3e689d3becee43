import { expect, it } from 'vitest'
import { decodeLogHeader, encodeLogHeader, entriesAt, entryHeadBytes, frameEntry, markAt, scanLog, tagOf } from './log-file.js'

const storeId = '00112233445566778899aabbccddeeff'
const header = { storeId, index: 1, mark: 2 ** 40 }

function entry(sequence, body = Buffer.from('body')) {
  const bytes = Buffer.concat([Buffer.alloc(entryHeadBytes), body, Buffer.alloc(4)])
  frameEntry(bytes, tagOf(storeId), sequence)
  return bytes
}

/** Returns a copy in which the byte at this position has another value. */
const damaged = (bytes, at) => Buffer.from(bytes).fill(bytes[at] ^ 1, at, at + 1)

it('has the bytes that stored logs have', () => {
  const bytes = encodeLogHeader(header)
  expect(bytes.toString('latin1', 0, 8)).toBe('QUOR-WAL')
  expect(decodeLogHeader(bytes)).toEqual(header)
  expect(entry(5).toString('hex')).toBe('8091a2b3401400000000000000000004fffffffb83da9d77626f64798091a2b3')
})

it.each([
  ['is empty', (bytes) => bytes.subarray(0, 0)],
  ['truncated', (bytes) => bytes.subarray(0, -1)],
  ['checksum', (bytes) => damaged(bytes, markAt + 7)],
])('rejects a header with the reason "%s"', (reason, change) => {
  expect(() => decodeLogHeader(change(encodeLogHeader(header)))).toThrow(reason)
})

const zeros = Buffer.alloc(64)

it.each([
  ['entries up to the given one', [entry(9), entry(10), entry(11)], '11'],
  ['an entry in the body of another', [entry(11, entry(12))], '11'],
  ['a sequence number that is no integer', [entry(11.5)], ''],
  ['a damaged body', [damaged(entry(11), entryHeadBytes), entry(12)], '12 11!'],
  ['a damaged length', [damaged(entry(11), 12), entry(12)], '12 11!'],
  ['a damaged inverted length', [damaged(entry(11, Buffer.of()), 16), entry(12)], '12 11!'],
  ['a damaged sequence number', [entry(11).fill(entry(12).subarray(4, 12), 4, 12)], '12!'],
  ['a body that was cut off', [entry(11).subarray(0, -5), zeros], '11~'],
  ['a damaged body with a part of its tail', [damaged(entry(11), entryHeadBytes).subarray(0, -3), zeros], '11!'],
  ['a file that ends after the body', [entry(11).subarray(0, -4)], '11'],
  ['a file that ends after the head of an empty entry', [entry(11, Buffer.of()).subarray(0, -4)], '11'],
  ['a file that ends in the body', [entry(11).subarray(0, -5)], '11~'],
  ['a file that ends after the sequence number', [entry(11).subarray(0, 12)], '11~'],
  ['a file that ends in the sequence number', [entry(11).subarray(0, 11)], ''],
])('scans %s', (_, parts, expected) => {
  const { entries, broken } = scanLog(Buffer.concat([Buffer.alloc(entriesAt), ...parts]), storeId, 10)
  const found = [...entries.map(({ sequence }) => sequence), ...broken.map(({ sequence, isCutOff }) => sequence + (isCutOff ? '~' : '!'))]
  expect(found.join(' ')).toBe(expected)
})
