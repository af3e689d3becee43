/** Removes a cluster's directory so that an interrupted command leaves either all of the cluster's files or no cluster. */
import { basename, dirname, join } from 'node:path'
import { renameSync } from '../../base/node/busy-files.js'
import { remove } from '../../base/node/files.js'
import { entriesOf } from './entries.js'
import { checkNoMounts, mountPaths } from './foreign-files.js'
import { type ClusterPaths, clustersDirectory } from './paths.js'

const prefix = '.deleted.'

export function discardDirectory({ dir }: ClusterPaths, mounts: readonly string[] = mountPaths()): void {
  const discarded = join(dirname(dir), prefix + basename(dir))
  for (const each of [dir, discarded]) checkNoMounts(each, mounts)
  remove(discarded)
  try {
    renameSync(dir, discarded)
  } catch {
    // Windows cannot rename a directory in which a file is open.
    remove(dir)
  }
  remove(discarded)
}

/** Removes the files that interrupted deletions left. Their clusters are no longer listed, so the user cannot be expected to name them. */
export function removeDiscarded(home: string, mounts: readonly string[] = mountPaths()): void {
  const dir = clustersDirectory(home)
  for (const name of entriesOf(dir).filter((each) => each.startsWith(prefix))) {
    try {
      checkNoMounts(join(dir, name), mounts)
      remove(join(dir, name))
    } catch {
      // The files of one cluster must not block a command for another. Deleting that cluster by its name reports the error.
    }
  }
}
