/** Tar, gzip and zip files: no path leaves the archive, and compressing a tar file changes none of its entries. */
import assert from 'node:assert/strict'
import { gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { QuorateError } from '../../../../src/base/errors.js'
import { zipOf } from '../../../../src/copy/read/testdata/archives.js'
import { archiveFormatOf, archiveTree } from '../../../../src/copy/read/trees/archive.js'
import { tarEntries } from '../../../../src/copy/read/trees/archive-formats.js'
import { ArchiveLimits } from '../../../../src/copy/read/trees/archive-limits.js'
import { wholeFile } from '../../../../src/copy/read/trees/tree.js'
import { tarHeader, tarPadding } from '../../../../src/local/images/tar.js'
import { concatenated, oneOf } from '../arbitraries.js'
import { withTarChecksums } from '../tar-checksums.js'
import { attemptAsync, type Target } from '../target.js'

async function list(input: Buffer) {
  const format = archiveFormatOf(input)
  if (!format) return []
  const assertWithinLimits = new ArchiveLimits('input').open(input.length, 0)
  const entries: object[] = []
  for await (const entry of archiveTree(format, { input, source: 'input', assertWithinLimits }).entries()) {
    assert.ok(entry.path.startsWith('/') && !entry.path.split('/').includes('..'), `the path ${entry.path} leaves the archive`)
    const content = entry.is === 'file' ? (await entry.read(() => wholeFile)).bytes : undefined
    entries.push({ is: entry.is, path: entry.path, content })
  }
  return entries
}

/** `type` is the header's letter, such as 0 for a file, 1 for a hard link, L for a long name and x for PAX records. */
function tarEntry(path: string, type: string, content: string): Buffer {
  const header = Buffer.from(tarHeader({ path, ...('12'.includes(type) && { target: '../a' }) }, content.length))
  header.write(type, 156)
  return Buffer.concat([header, Buffer.from(content), tarPadding(content.length)])
}

const path = oneOf('a a/b.yaml ./c ../d /e .git/f g/')
const content = fc.constantFrom('', 'kind: Pod\n', '../long\0', '13 path=../b\n', '10 size=3\n')
const tarFile = concatenated(
  fc.tuple(path, oneOf('0 0 0 1 2 3 5 7 K L S g x'), content).map((parts) => tarEntry(...parts)),
  3,
).map((entries) => withTarChecksums(Buffer.concat([entries, Buffer.alloc(1_024)])))
const zipFile = fc.dictionary(path, content, { maxKeys: 3 }).map((files) => zipOf(files))

export const target: Target = {
  async run(bytes) {
    const input = withTarChecksums(bytes)
    const entries = await attemptAsync(QuorateError, () => list(input))
    if (archiveFormatOf(input) === tarEntries) assert.deepEqual(await attemptAsync(QuorateError, () => list(gzipSync(input))), entries)
  },
  valid: fc.oneof(
    tarFile,
    zipFile,
    fc.oneof(tarFile, content).map((each) => gzipSync(each)),
  ),
  findings: { 'a size that is no number': Buffer.concat([tarEntry('a', '0', '').fill(0xde, 124, 125), Buffer.alloc(1_024)]) },
}
