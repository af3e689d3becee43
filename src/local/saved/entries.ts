/** The entries of a saved cluster's tar archive. */
import { createReadStream, statSync } from 'node:fs'
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { type Entry, tarEntries } from '../../copy/read/trees/archive-formats.js'

export const manifestEntry = 'quorate-cluster.json'
/** It has the CRC-32 of all earlier entries' contents, in decimal. Unlike gzip's own, it remains if a browser decompresses the file. */
export const checksumEntry = 'checksum'

export function pieceEntry(part: string, number: number): string {
  return `${part}.${String(number).padStart(6, '0')}`
}

const chunkBytes = 2 ** 20
const gzipMagic = 0x1f8b

/** Yields the entries of a file that may be compressed. It reads the file once, so that it can be a pipe. */
export async function* entriesOfFile(path: string): AsyncGenerator<Entry> {
  const file = createReadStream(path, { highWaterMark: chunkBytes })
  try {
    const chunks = file[Symbol.asyncIterator]() as AsyncIterableIterator<Buffer>
    const head: Buffer = (await chunks.next()).value ?? Buffer.alloc(0)
    const raw = Readable.from(startingWith(head, chunks), { objectMode: false })
    const isCompressed = head.length > 1 && head.readUInt16BE() === gzipMagic
    // The reader of the last stream receives any error.
    yield* tarEntries({ input: path }, isCompressed ? pipeline(raw, createGunzip({ chunkSize: chunkBytes }), () => undefined) : raw)
  } finally {
    file.destroy()
  }
}

async function* startingWith(head: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield head
  yield* rest
}

/** Returns whether a regular file starts as a saved cluster does. */
export async function isSavedCluster(path: string): Promise<boolean> {
  try {
    if (statSync(path).isFile()) for await (const { name } of entriesOfFile(path)) return name === manifestEntry
  } catch {
    // The caller's own reader reports a file that is missing or is no archive.
  }
  return false
}
