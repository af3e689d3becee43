/** Keeps the removal of a cluster's or a node's directory away from the user's files. */
import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { parseMountInfo } from '../../base/mount-info.js'
import { readIfPresent } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import { entriesOf } from './entries.js'
import type { ClusterPaths } from './paths.js'

/** The leftovers of an interrupted first write, and of macOS's Finder. */
const leftover = /^\..+\.\d+\.new$|^\.DS_Store$/

/** Throws QuorateError FileExists if the directory has files, but none that even an unfinished or damaged cluster has. */
export function checkOwnDirectory(paths: ClusterPaths): void {
  if ([paths.state, paths.incompleteCopy, paths.pki, paths.store, paths.run, paths.node('')].some((path) => existsSync(path))) return
  if (entriesOf(paths.dir).every((name) => leftover.test(name))) return
  throw new QuorateError('FileExists', `${paths.dir} is not the directory of a Quorate cluster, so it was left unchanged`, {
    remedy: 'Choose another cluster name, or set QUORATE_HOME to a directory that only Quorate uses.',
  })
}

/** Returns the paths at which file systems are mounted. It finds them only on Linux. */
export function mountPaths(): string[] {
  return parseMountInfo(readIfPresent('/proc/self/mountinfo') ?? '').map(({ path }) => path)
}

/** Throws QuorateError FileUnwritable if a recursive removal would enter a mounted file system. */
export function checkNoMounts(directory: string, mounts: readonly string[] = mountPaths()): void {
  if (!existsSync(directory)) return
  // A removal does not follow the last part of the path if it is a symbolic link.
  const real = join(realpathSync(dirname(directory)), basename(directory))
  const mount = mounts.findLast((path) => `${path}/`.startsWith(`${real}/`))
  if (!mount) return
  throw new QuorateError('FileUnwritable', `cannot remove ${directory}: that would delete the files that are mounted at ${mount}`, {
    remedy: sh`Unmount them, and then run the command again: sudo umount ${mount}`,
  })
}
