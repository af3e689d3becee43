import type { NodeFiles } from '../machine/node-files.js'
import { ownMember } from './own-member.js'

/** etcd takes the place of a whole file of its log before it writes to it; where there is none it ends. */
const logFileBytes = 64 * 2 ** 20

/** Why the member of this machine cannot write, in words; undefined: its disk has room, or there is no member here. */
export function ownDiskFault(files: NodeFiles): string | undefined {
  const directory = ownMember(files)?.flag('data-dir')
  if (directory === undefined) return undefined
  const freeBytes = files.freeBytes(directory)
  if (freeBytes >= logFileBytes) return undefined
  return `the disk that holds ${directory} is full (${Math.floor(freeBytes / 2 ** 20)} MiB free). Free up space, then run "quorate restart-components".`
}
