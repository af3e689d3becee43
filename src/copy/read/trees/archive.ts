/** Recognizes an archive by its content, and bounds what it expands to. Nothing is written to disk, and no link is followed. */
import { statSync } from 'node:fs'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { InputTooLargeError } from '../../../base/input-budget.js'
import { type Archive, ArchiveError, type Entry, extractRemedy, gzipEntries, isTar, tarEntries, zipEntries } from './archive-formats.js'
import { readRange } from './directory.js'
import { streamedContent, type Tree, type TreeFile } from './tree.js'

const mebibyte = 2 ** 20
const entriesMax = 200_000
/** An archive can expand to a multiple of its size, which is kept within a range. */
const expansion = { factor: 200, minBytes: 256 * mebibyte, maxBytes: 16_384 * mebibyte }
const headBytes = 512

/** The first bytes of other formats, in hexadecimal. */
const otherFormats = Object.entries({
  'compressed with xz': /^fd377a585a00/,
  'compressed with bzip2': /^425a683.314159/,
  'compressed with zstd': /^28b52ffd/,
  'a 7z archive': /^377abcaf271c/,
  'a RAR archive': /^526172211a07/,
  'encrypted with OpenSSL': /^53616c7465645f5f/,
  'encrypted with age': /^6167652d656e6372797074696f6e2e6f72672f/,
  'encrypted with OpenPGP': /^(?:8c..04|84..03|85....03)/,
})

/** Returns the files of an archive, or undefined for any other content. `input` is the path of a regular file, or its bytes. */
export function archiveTree(input: string | Buffer, source: string): Tree | undefined {
  const isPath = typeof input === 'string'
  const entriesOf = formatOf(isPath ? readRange(input, 0, headBytes) : input, source)
  if (!entriesOf) return undefined

  const size = isPath ? statSync(input).size : input.length
  const maxBytes = Math.min(Math.max(size * expansion.factor, expansion.minBytes), expansion.maxBytes)
  const assertWithinLimits = (bytes: number, entries = 0): void => {
    if (bytes > maxBytes)
      throw new InputTooLargeError(`${source} expands to more than ${Math.floor(maxBytes / mebibyte)} MiB`, extractRemedy)
    if (entries > entriesMax)
      throw new InputTooLargeError(`${source} has more than ${entriesMax.toLocaleString('en-US')} entries`, extractRemedy)
  }
  const archive: Archive = { input, source, assertWithinLimits }
  return { isArchive: true, files: () => filesOf(entriesOf(archive), archive) }
}

function formatOf(head: Buffer, source: string): ((archive: Archive) => AsyncGenerator<Entry>) | undefined {
  const start = head.toString('hex', 0, 32)
  if (start.startsWith('1f8b')) return gzipEntries
  if (/^504b0[357]/.test(start)) return zipEntries
  if (isTar(head)) return tarEntries
  const [other] = otherFormats.find(([, pattern]) => pattern.test(start)) ?? []
  if (other) throw new ArchiveError(`${source} is ${other}, but Quorate reads only tar, gzip and zip`, extractRemedy)
  return undefined
}

async function* filesOf(entries: AsyncIterable<Entry>, archive: Archive): AsyncGenerator<TreeFile> {
  let count = 0
  let bytes = 0
  for await (const { name, size, isFile, open } of reportingDamage(entries, archive)) {
    count++
    bytes += size
    archive.assertWithinLimits(bytes, count)
    const parts = name.split('/').filter((part) => !['', '.', '..'].includes(part))
    // Skip hidden files, as in a directory. macOS adds one with binary attributes for each file.
    if (!isFile || parts.some((part) => part.startsWith('.'))) continue
    const path = `/${parts.join('/')}`
    const source = name === '' ? archive.source : archive.source + path
    yield { path, source, ...streamedContent(source, size, () => reportingDamage(open(), archive)) }
  }
}

async function* reportingDamage<T>(items: AsyncIterable<T>, { source }: Archive): AsyncGenerator<T> {
  try {
    yield* items
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new ArchiveError(`${source} is truncated or corrupt: ${messageOf(error)}`, 'Download or create the archive again.')
  }
}
