/** Files that flags name. */
import { QuorateError } from '../../base/errors.js'
import { readTextFile } from '../../base/node/text-file.js'
import type { Flags } from './flags.js'

/** undefined when the flag was not given. */
export function readFlagFile(flags: Flags, name: string, resolvePath: (path: string) => string): string | undefined {
  const file = flags.string(name)
  return file === '' ? undefined : readFile(resolvePath(file), name)
}

export function readFile(file: string, flag: string): string {
  try {
    return readTextFile(file)
  } catch (error) {
    throw new QuorateError('FileUnreadable', `--${flag}: ${(error as Error).message}`, { cause: error })
  }
}
