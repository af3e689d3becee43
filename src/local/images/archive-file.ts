/** Provides an archive as an uncompressed file, which several nodes can read. */
import { randomUUID } from 'node:crypto'
import { createReadStream, createWriteStream, statSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { remove } from '../../base/node/files.js'

const gzipMagic = Buffer.from([0x1f, 0x8b])

/** "-" is standard input. Only a pipe or a compressed file needs a copy, which is in `directory` until `use` has finished. */
export async function withArchiveFile<T>(source: string, directory: string, use: (path: string) => Promise<T>): Promise<T> {
  // On macOS, all readers of /dev/fd/N would share one position.
  const isPipe = source === '-' || source.startsWith('/dev/') || !statSync(source).isFile()
  if (!isPipe && !gzipMagic.equals(await buffer(createReadStream(source, { start: 0, end: 1 })))) return use(source)
  return withTemporaryArchive(directory, async (copy) => {
    const input = source === '-' ? process.stdin : createReadStream(source)
    const output = createWriteStream(copy, { mode: 0o600 })
    await (isPipe ? pipeline(input, output) : pipeline(input, createGunzip(), output))
    return isPipe ? withArchiveFile(copy, directory, use) : use(copy)
  })
}

/** Passes `use` the path of a file that does not exist yet, and removes that file afterward. */
export async function withTemporaryArchive<T>(directory: string, use: (path: string) => Promise<T>): Promise<T> {
  const archive = join(directory, `load-${randomUUID()}.tar`)
  try {
    return await use(archive)
  } finally {
    remove(archive)
  }
}
