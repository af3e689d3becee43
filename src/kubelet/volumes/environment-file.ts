import { type FileHandle, open, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.js'
import { openInside } from './sub-path/sub-path.js'

const bytesMax = 2 ** 20

/** Reads the file of a fileKeyRef from a volume that containers can change at any time. Returns undefined if it does not exist. */
export async function readEnvironmentFile(volume: string, path: string): Promise<string | undefined> {
  let found: FileHandle | undefined
  try {
    // Other systems run pods only as host processes, which can follow any link themselves.
    if (process.platform !== 'linux') return await readSmallFile(join(volume, path))
    found = await openInside(await realpath(volume), path, { create: false })
    return await readSmallFile(`/proc/self/fd/${found.fd}`)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw new Error(`cannot read the environment file "${path}": ${messageOf(error)}`, { cause: error })
  } finally {
    await found?.close()
  }
}

async function readSmallFile(path: string): Promise<string> {
  // The check comes first, because opening a FIFO or a device can block.
  const found = await stat(path)
  if (!found.isFile() || found.size > bytesMax) throw new Error('it must be a regular file of at most 1 MiB')
  const file = await open(path)
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(found.size), 0, found.size, 0)
    return buffer.toString('utf8', 0, bytesRead)
  } finally {
    await file.close()
  }
}
