/** bbolt files (etcd snapshots): a file is read to its end or rejected, and it cannot yield more entries than it has room for. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { QuorateError } from '../../../../src/base/errors.js'
import { BoltFile } from '../../../../src/storage/etcd/snapshot/bolt-file.js'
import { attempt, type Target } from '../target.js'

/** The smallest page size, so that a file fits in the fuzzer's 4 KiB. */
const pageBytes = 512
const elementBytes = 16
/** The reader rejects shorter files without parsing them. */
const fileBytesMin = 4096

/** Little-endian 32-bit words. */
const words = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer)
const pageHead = (kind: number, count: number) => words(0, 0, kind + count * 2 ** 16, 0)
const meta = (transaction: number) =>
  Buffer.concat([pageHead(4, 0), words(0xed0cdaed, 2, pageBytes, 0, 2, 0, 0, 0, 0, 0, 0, 0, transaction)])
const branch = (children: readonly number[]) =>
  Buffer.concat([pageHead(1, children.length), ...children.map((page) => words(0, 0, page, 0))])

function leaf(flags: number, key: string, value: Uint8Array): Buffer {
  return Buffer.concat([pageHead(2, 1), words(flags, elementBytes, key.length, value.length), Buffer.from(key), value])
}

/** A file whose bucket "key" has this value: the number of its root page, or zero and an inline page. Pages start at 3. */
function file(bucket: Buffer, ...pages: Buffer[]): Buffer {
  return Buffer.concat([meta(0), meta(1), leaf(1, 'key', bucket), ...pages].map((page) => Buffer.concat([page], pageBytes)))
}

function readAll(path: string, entriesMax: number): void {
  const bolt = new BoltFile(path)
  try {
    let count = 0
    for (const _ of bolt.entries('key')) assert.ok(++count <= entriesMax, 'the reader visits a page more than once')
  } finally {
    bolt.close()
  }
}

const data = fc.tuple(fc.string(), fc.uint8Array()).map(([key, value]) => leaf(0, key, value))

export const target: Target = {
  run(bytes) {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-fuzz-'))
    try {
      const padded = Buffer.concat([bytes], Math.max(bytes.length, fileBytesMin))
      writeFileSync(join(folder, 'db'), padded)
      attempt(QuorateError, () => readAll(join(folder, 'db'), padded.length / elementBytes))
    } finally {
      rmSync(folder, { recursive: true })
    }
  },
  valid: fc.oneof(
    data.map((page) => file(Buffer.concat([words(0, 0, 0, 0), page]))),
    fc.tuple(data, data).map((pages) => file(words(3, 0, 0, 0), branch([4, 5]), ...pages)),
  ),
  findings: {
    'a bucket without a header': file(words(3)),
    'more elements than a page holds': file(words(3, 0, 0, 0), pageHead(2, 999)),
    'a page with many parents': file(words(3, 0, 0, 0), branch(Array(30).fill(4)), branch(Array(30).fill(5)), leaf(0, 'a', words(1))),
  },
}
