import { parseMountInfo } from '../../../base/mount-info.js'

/** Returns the mount points under a directory, deepest first, from the contents of /proc/self/mountinfo. */
export function mountsUnder(mountinfo: string, directory: string): string[] {
  return parseMountInfo(mountinfo)
    .map(({ path }) => path)
    .filter((path) => path.startsWith(`${directory}/`))
    .toSorted((a, b) => b.split('/').length - a.split('/').length)
}
