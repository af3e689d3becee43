/** Removes the empty directories and cgroups that a node's pods leave behind. Any that are in use or not empty stay. */
import { readdirSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { removeSubtree } from '../../../base/node/cgroup-removal.js'
import { restoreRootControllers } from '../../../kubelet/machine/root-controllers.js'
import type { NodeFiles } from '../../machine/node-files.js'

const cgroupRoot = '/sys/fs/cgroup'
/** The names that the kubelet's two cgroup drivers use. */
const podCgroups = ['kubepods', 'kubepods.slice']

/** List each directory before its parent. */
export function removeIfEmpty(files: NodeFiles, directories: readonly string[]): void {
  for (const directory of directories) removed(files.locate(directory))
}

/** Removes the pod cgroups from the cgroup v2 hierarchy and from each v1 hierarchy. */
export function removePodCgroups(files: NodeFiles): void {
  const root = files.locate(cgroupRoot)
  for (const hierarchy of [root, ...directoriesIn(root)]) for (const group of podCgroups) removeSubtree(join(hierarchy, group))
  restoreRootControllers(files.locate('/'))
}

function directoriesIn(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [join(path, entry.name)] : []))
  } catch {
    return []
  }
}

function removed(path: string): void {
  try {
    rmdirSync(path)
  } catch {
    // The directory is not empty, is a mount point or does not exist.
  }
}
