import { chmod, lchown, lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'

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

export async function setOwnership(directory: string, ownership: Ownership): Promise<void> {
  if (ownership.policy === 'OnRootMismatch' && (await rootMatches(directory, ownership))) return
  await changeBelow(directory, ownership)
}

async function rootMatches(directory: string, { fsGroup, readOnly }: Ownership): Promise<boolean> {
  const { gid, mode } = await lstat(directory)
  const wanted = (readOnly ? readOnlyMode : readWrite) | execute
  return gid === fsGroup && (mode & wanted) === wanted && (mode & setgid) !== 0
}

/** Changes the root last, so that a matching root proves that the whole tree is done. */
async function changeBelow(path: string, ownership: Ownership): Promise<void> {
  const found = await lstat(path).catch(() => undefined)
  if (!found) return
  if (found.isDirectory()) for (const name of await readdir(path)) await changeBelow(join(path, name), ownership)
  await lchown(path, found.uid, ownership.fsGroup)
  if (found.isSymbolicLink()) return
  const mask = (ownership.readOnly ? readOnlyMode : readWrite) | (found.isDirectory() ? setgid | execute : 0)
  const mode = found.mode & 0o7777
  if ((mode | mask) !== mode || found.gid !== ownership.fsGroup) await chmod(path, mode | mask)
}
