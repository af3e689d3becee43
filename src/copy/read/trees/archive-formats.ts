/** Streams the entries of tar, gzip and zip files. The libraries load on first use, because most inputs are not archives. */
import { createReadStream, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { pipeline, Readable, type Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import zlib from 'node:zlib'
import type { Entry as ZipEntry, ZipFile } from 'yauzl'
import { messageOf, QuorateError } from '../../../base/errors.js'

export interface Archive {
  /** The path of a regular file, or its bytes. */
  readonly input: string | Buffer
  readonly source: string
  /** Throws if the archive may not expand to that many bytes and entries. */
  readonly assertWithinLimits: (bytes: number, entries?: number) => void
}

export interface Entry {
  readonly name: string
  /** The size that the archive declares, or 0 if it declares none. */
  readonly size: number
  readonly isFile: boolean
  readonly isDirectory?: boolean
  /** The target of a link. It is relative to the link's directory, unless it starts with a slash. */
  readonly target?: string | undefined
  readonly open: () => AsyncIterable<Buffer>
}

interface PlacedEntry extends Entry {
  /** The position of the content in the uncompressed archive. */
  readonly offset: number
}

/** The archive as a whole is unusable. */
export class ArchiveError extends QuorateError {
  /** The name of the archive, which can be inside another. */
  readonly archive: string

  constructor(archive: string, message: string, remedy: string) {
    super('BadSource', message, { remedy })
    this.archive = archive
  }
}

export const extractRemedy = 'If you trust the file, extract it and pass the directory.'

const tarBlockBytes = 512
/** The last record of a zip file ends with the length of the comment that follows it. */
const zipEndBytes = 22
const linkMaxBytes = 4096
const chunkBytes = 2 ** 18
/** A pipeline destroys its last stream with any error, so the reader of that stream reports it. */
const leaveErrorToReader = (): void => undefined

/** Returns whether the bytes start with a tar header. */
export function isTar(head: Buffer): boolean {
  return ['ustar\u000000', 'ustar  \0'].includes(head.toString('latin1', 257, 265))
}

function streamOf({ input }: Pick<Archive, 'input'>): Readable {
  return typeof input === 'string' ? createReadStream(input, { highWaterMark: chunkBytes }) : Readable.from(input)
}

/** Yields the entries of a compressed tar file, or else the compressed file itself without a name. */
export async function* gzipEntries(archive: Archive): AsyncGenerator<Entry> {
  async function* open(): AsyncGenerator<Buffer> {
    let total = 0
    for await (const chunk of pipeline(streamOf(archive), zlib.createGunzip({ chunkSize: chunkBytes }), leaveErrorToReader)) {
      total += chunk.length
      archive.assertWithinLimits(total)
      yield chunk
    }
  }

  let head = Buffer.alloc(0)
  for await (const chunk of open()) {
    head = Buffer.concat([head, chunk])
    if (head.length >= tarBlockBytes) break
  }
  if (isTar(head)) yield* tarEntries(archive, Readable.from(open()))
  else yield { name: '', size: 0, isFile: true, open }
}

/** Yields the entries of a tar file. */
export async function* tarEntries(archive: Pick<Archive, 'input'>, stream?: Readable): AsyncGenerator<PlacedEntry> {
  const { extract } = await import('tar-stream')
  const entries = extract()
  const input = stream ?? streamOf(archive)
  let readBytes = 0
  input.on('data', (chunk: Buffer) => {
    readBytes += chunk.length
  })
  pipeline(input, entries as unknown as Writable, leaveErrorToReader)

  let endOfEntries = 0
  for await (const entry of entries) {
    const { name, type, linkname } = entry.header
    // The library would wait forever for the content of a directory that declares a size, or of an entry whose size is no number.
    const isDirectory = type === 'directory'
    const size = isDirectory ? 0 : entry.header.size
    if (!Number.isSafeInteger(size)) throw new Error(`the size of ${name} is invalid`)
    const offset = entry.offset + tarBlockBytes
    endOfEntries = offset + size
    // A hard link names another entry.
    const target = type === 'link' ? posix.relative(posix.dirname(`/${name}`), `/${linkname}`) : linkname || undefined
    const open = (): AsyncIterable<Buffer> => (isDirectory ? Readable.from([]) : (entry as AsyncIterable<Buffer>))
    yield { name, offset, size, isFile: type === 'file', isDirectory, target, open }
    entry.resume()
  }
  // Require the empty block at the end, because the library accepts a file that is cut off between two entries.
  if (readBytes < endOfEntries + tarBlockBytes) throw new Error('the end of the archive is missing')
}

/** Yields the entries of a zip file. */
export async function* zipEntries({ input, source, assertWithinLimits }: Archive): AsyncGenerator<Entry> {
  const zip = await openZip(input)
  try {
    assertWithinLimits(0, zip.entryCount)
    for await (const entry of zip.eachEntry()) {
      if (entry.isEncrypted())
        throw new ArchiveError(source, `${source} is encrypted`, 'Extract it with its password, and pass the directory.')
      if (!entry.canDecodeFileData())
        throw new ArchiveError(source, `${source} uses a compression method other than Deflate`, extractRemedy)
      const { fileName: name, uncompressedSize: size, externalFileAttributes } = entry
      // The highest four bits are the file type of Unix.
      const isLink = externalFileAttributes >>> 28 === 0o12
      const isDirectory = name.endsWith('/')
      const open = (): AsyncIterable<Buffer> => verifiedChunks(zip, entry)
      const target = isLink && size <= linkMaxBytes ? await text(open()) : undefined
      yield { name, size, isFile: !isLink && !isDirectory, isDirectory, target, open }
    }
  } finally {
    zip.close()
  }
}

/** bsdtar pads the zip that it writes to a pipe with zeros, which the library rejects. */
async function openZip(input: string | Buffer): Promise<ZipFile> {
  const { openPromise, fromBufferPromise } = await import('yauzl')
  try {
    return await (typeof input === 'string' ? openPromise(input) : fromBufferPromise(input))
  } catch (error) {
    if (!messageOf(error).startsWith('Invalid comment length')) throw error
    const bytes = typeof input === 'string' ? readFileSync(input) : input
    const commentAt = bytes.lastIndexOf('PK\x05\x06') + zipEndBytes
    return fromBufferPromise(bytes.subarray(0, commentAt + bytes.readUInt16LE(commentAt - 2)))
  }
}

/** Verifies the checksum of an entry, because the library verifies only its size. */
async function* verifiedChunks(zip: ZipFile, entry: ZipEntry): AsyncGenerator<Buffer> {
  let checksum = 0
  for await (const chunk of await zip.openReadStreamPromise(entry)) {
    checksum = zlib.crc32(chunk, checksum)
    yield chunk
  }
  if (checksum !== entry.crc32) throw new Error(`the checksum of ${entry.fileName} is wrong`)
}
