/** Finds the files of an uncompressed tar archive on disk. */
import { createReadStream, readSync, statSync } from 'node:fs'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { blockSize } from './tar.js'

export interface TarEntry {
  readonly offset: number
  readonly size: number
}

export interface TarListing {
  /** If a path repeats, its last file counts. */
  readonly entries: ReadonlyMap<string, TarEntry>
  /** The offset at which more files can be appended. */
  readonly end: number
}

const chunkBytes = 2 ** 20

/** Returns undefined unless the file is a complete archive. */
export async function listTar(archive: string): Promise<TarListing | undefined> {
  const { extract } = await import('tar-stream')
  const entries = new Map<string, TarEntry>()
  let end = 0
  const reader = extract()
  reader.on('entry', ({ name, size }, content, next) => {
    const offset = content.offset + blockSize
    entries.set(name.replace(/^\.\//, ''), { offset, size })
    end = offset + Math.ceil(size / blockSize) * blockSize
    content.on('end', next).on('error', next).resume()
  })
  try {
    await pipeline(createReadStream(archive, { highWaterMark: chunkBytes }), reader as unknown as Writable)
  } catch {
    return undefined
  }
  // The library accepts a file that is cut off between two entries.
  return statSync(archive).size > end ? { entries, end } : undefined
}

export function readEntry(file: number, { offset, size }: TarEntry): Buffer {
  const content = Buffer.alloc(size)
  return content.subarray(0, readSync(file, content, 0, size, offset))
}
