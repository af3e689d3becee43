/** A private temporary directory for large files. */
import { accessSync, constants, mkdtempSync, statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { remove } from '../../../base/node/files.js'

const remedy = 'Set TMPDIR (TEMP on Windows) to a writable directory with enough free space.'

/** Calls `use` with a directory that only this user can read, and removes it afterward, even if the process exits first. */
export async function withScratchDirectory<T>(
  neededBytes: number,
  use: (dir: string) => Promise<T>,
  parent: string = scratchParent(),
): Promise<T> {
  const dir = createDirectory(parent, neededBytes)
  const cleanUp = (): void => remove(dir)
  process.on('exit', cleanUp)
  try {
    return await use(dir)
  } finally {
    process.off('exit', cleanUp)
    cleanUp()
  }
}

/** /tmp is often small or in memory, whereas /var/tmp is on a disk. */
function scratchParent(): string {
  if (process.env.TMPDIR || process.platform !== 'linux') return tmpdir()
  try {
    accessSync('/var/tmp', constants.W_OK)
    return '/var/tmp'
  } catch {
    return tmpdir()
  }
}

/** The space is checked first, because a running member may need the same disk. */
function createDirectory(parent: string, neededBytes: number): string {
  const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`
  try {
    const { bavail, bsize } = statfsSync(parent)
    if (bavail * bsize < neededBytes) throw new Error(`it has ${mebibytes(bavail * bsize)} free, and needs ${mebibytes(neededBytes)}`)
    return mkdtempSync(join(parent, 'quorate-snapshot-test-'))
  } catch (cause) {
    throw new QuorateError('FileUnwritable', `cannot use ${parent} for temporary files: ${messageOf(cause)}`, { remedy, cause })
  }
}
