import type { NodeFiles } from '../machine/node-files.js'
import { ownMember } from './own-member.js'

/** etcd preallocates each WAL file, and exits if the disk has no space for one. */
const logFileBytes = 64 * 2 ** 20

/** Returns a message if the local member's disk is full, or undefined if it has space or the host has no member. */
export function localDiskError(files: NodeFiles): string | undefined {
  const directory = ownMember(files)?.flag('data-dir')
  if (directory === undefined) return undefined
  const freeBytes = files.freeBytes(directory)
  if (freeBytes >= logFileBytes) return undefined
  return `the disk that holds ${directory} is full (${Math.floor(freeBytes / 2 ** 20)} MiB free). Free up space, then run "quorate restart-components".`
}
