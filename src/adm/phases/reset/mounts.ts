/** Finds and unmounts the pods' volumes. Emptying the kubelet's directory would delete the data on any volume that is still mounted. */
import { existsSync, realpathSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'
import { parseMountInfo } from '../../../base/mount-info.js'

/** The options of umount for kubeadm's unmountFlags. Every unmount is forced, and no path in the mount table is a symbolic link. */
const optionsOfFlags: ReadonlyMap<string, readonly string[]> = new Map([
  ['MNT_DETACH', ['-l']],
  ['MNT_FORCE', []],
  ['UMOUNT_NOFOLLOW', []],
])

/** Returns the mount points under a directory, deepest first, from the contents of /proc/self/mountinfo. */
export function mountsUnder(mountinfo: string, directory: string): string[] {
  // The directory is often a link to a larger disk, and the mount table has only resolved paths.
  const resolved = existsSync(directory) ? realpathSync(directory) : directory
  return parseMountInfo(mountinfo)
    .map(({ path }) => path)
    .filter((path) => path.startsWith(`${resolved}/`))
    .toSorted((a, b) => b.split('/').length - a.split('/').length)
}

/** Returns the options of umount. Throws QuorateError BadConfig for a flag that has none. */
export function umountOptions(unmountFlags: readonly string[] = []): string[] {
  const options = unmountFlags.flatMap((flag) => {
    const found = optionsOfFlags.get(flag)
    if (found) return found
    throw new QuorateError('BadConfig', `ResetConfiguration: unmountFlags has the unsupported value "${flag}". Nothing was changed`, {
      remedy: `Use only ${[...optionsOfFlags.keys()].join(', ')}.`,
    })
  })
  return ['-f', ...options]
}
