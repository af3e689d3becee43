import { constants } from 'node:fs'
import { chmod, chown, type FileHandle, lchown, lstat, open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { pathOnly } from '../sub-path/sub-path.js'

/**
 * Applies fsGroup. The group owns the volume's files and gets read or read-write access, and setgid makes new files inherit it.
 * `OnRootMismatch` skips a volume whose root already matches (KEP-695).
 */
export interface Ownership {
  readonly fsGroup: number
  readonly policy: 'Always' | 'OnRootMismatch'
  readonly readOnly: boolean
}

const readWrite = 0o660
const readOnlyMode = 0o440
const execute = 0o110
const setgid = 0o2000
const sameOwner = -1
/** Each level holds a descriptor. No path within PATH_MAX is deeper. */
const depthMax = 2_048

export async function setOwnership(directory: string, ownership: Ownership): Promise<void> {
  if (ownership.policy === 'OnRootMismatch' && (await rootMatches(directory, ownership))) return
  await changeBelow(directory, ownership, 0)
}

async function rootMatches(directory: string, { fsGroup, readOnly }: Ownership): Promise<boolean> {
  const { gid, mode } = await lstat(directory)
  const wanted = (readOnly ? readOnlyMode : readWrite) | execute
  return gid === fsGroup && (mode & wanted) === wanted && (mode & setgid) !== 0
}

/**
 * Changes the root last, so that a matching root proves that the whole tree is done.
 *
 * A running container can replace any entry with a link to a file of the host, so each entry is opened without following links and then
 * reached through its descriptor. Only Linux can do that, but elsewhere pods are processes with the kubelet's own permissions.
 */
async function changeBelow(path: string, ownership: Ownership, depth: number): Promise<void> {
  if (depth > depthMax) throw new Error(`cannot apply fsGroup: the volume has more than ${depthMax} levels of directories`)
  let handle: FileHandle | undefined
  try {
    if (process.platform === 'linux') handle = await open(path, pathOnly | constants.O_NOFOLLOW)
    const opened = handle ? `/proc/self/fd/${handle.fd}` : path
    const found = await (handle?.stat() ?? lstat(path))
    if (found.isSymbolicLink()) return await lchown(path, sameOwner, ownership.fsGroup)
    if (found.isDirectory()) for (const name of await readdir(opened)) await changeBelow(join(opened, name), ownership, depth + 1)
    await chown(opened, sameOwner, ownership.fsGroup)
    const mask = (ownership.readOnly ? readOnlyMode : readWrite) | (found.isDirectory() ? setgid | execute : 0)
    const mode = found.mode & 0o7777
    if ((mode | mask) !== mode || found.gid !== ownership.fsGroup) await chmod(opened, mode | mask)
  } catch (error) {
    // A container may also delete the entry.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  } finally {
    await handle?.close()
  }
}
