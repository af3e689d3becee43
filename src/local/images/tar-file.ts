/** Finds the files of an uncompressed tar archive on disk. */
import { readSync } from 'node:fs'
import { tarEntries } from '../../copy/read/trees/archive-formats.js'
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

/** Returns undefined unless the file is a complete archive. */
export async function listTar(archive: string): Promise<TarListing | undefined> {
  const entries = new Map<string, TarEntry>()
  let end = 0
  try {
    for await (const { name, offset, size } of tarEntries({ input: archive })) {
      entries.set(name.replace(/^\.\//, ''), { offset, size })
      end = offset + Math.ceil(size / blockSize) * blockSize
    }
  } catch {
    return undefined
  }
  return { entries, end }
}

export function readEntry(file: number, { offset, size }: TarEntry): Buffer {
  const content = Buffer.alloc(size)
  return content.subarray(0, readSync(file, content, 0, size, offset))
}
