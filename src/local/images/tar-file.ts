/** Finds the files of an uncompressed tar archive on disk. It reads only their headers, whereas tar-stream would read every layer. */
import { readSync } from 'node:fs'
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

/** Returns undefined unless the file is a complete archive. It ignores extended headers, which the short paths of images do not need. */
export function listTar(file: number): TarListing | undefined {
  const entries = new Map<string, TarEntry>()
  let end = 0
  while (true) {
    const header = readEntry(file, { offset: end, size: blockSize })
    if (header.length < blockSize) return undefined
    if (header.every((byte) => byte === 0)) return { entries, end }
    const size = Number.parseInt(header.toString('latin1', 124, 136), 8)
    if (header.toString('latin1', 257, 262) !== 'ustar' || !(size >= 0)) return undefined
    const [path = ''] = header.toString('utf8', 0, 100).split('\0')
    entries.set(path.replace(/^\.\//, ''), { offset: end + blockSize, size })
    end += blockSize + Math.ceil(size / blockSize) * blockSize
  }
}

export function readEntry(file: number, { offset, size }: TarEntry): Buffer {
  const content = Buffer.alloc(size)
  return content.subarray(0, readSync(file, content, 0, size, offset))
}
