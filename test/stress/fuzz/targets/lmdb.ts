/**
 * The embedded store's data file: a damaged file is rejected, or it reads as the same records.
 * A whole file is too large for the fuzzer, so an input is a list of changes to a stored one: three bytes of position and a new byte.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import fc from 'fast-check'
import { readDataFile } from '../../../../src/storage/embedded/format/data-file.js'
import { bufferSource, type Commit, readCommits } from '../../../../src/storage/embedded/format/lmdb-file.js'
import { attempt, rejected, repository, type Target } from '../target.js'

const original = gunzipSync(readFileSync(join(repository, 'test/system/testdata/home-format-2/store/data.mdb.gz')))

function read(file: Buffer) {
  const source = bufferSource(file)
  const { state, records } = readDataFile(source, readCommits(source).at(-1) as Commit)
  return { applied: state.applied, digest: state.digest, count: records.length }
}

const expected = read(original)
const { pageBytes } = readCommits(bufferSource(original))[0] as Commit

function change([page, offset, byte]: [number, number, number]): Buffer {
  const bytes = Buffer.of(0, 0, 0, byte)
  bytes.writeUIntBE(page * pageBytes + offset, 0, 3)
  return bytes
}

/** Most structure is in the two meta pages, and at the start and the end of the other pages. */
const page = fc.oneof(fc.nat(1), fc.noBias(fc.nat(original.length / pageBytes - 1)))
const offset = fc.oneof(fc.nat(170), fc.integer({ min: pageBytes - 200, max: pageBytes - 1 }))

export const target: Target = {
  run(bytes) {
    const file = Buffer.from(original)
    for (let at = 0; at + 4 <= bytes.length; at += 4) file[bytes.readUIntBE(at, 3) % file.length] = bytes.readUInt8(at + 3)
    const actual = attempt(/^(Newer)?FormatError/, () => read(file))
    // A changed transaction number can select the previous commit. The write-ahead log reveals that, and this reader cannot.
    if (actual !== rejected && actual.applied === expected.applied) assert.deepEqual(actual, expected)
  },
  valid: fc.tuple(page, offset, fc.nat(255)).map(change),
}
