import { existsSync } from 'node:fs'
import { QuorateError } from '../errors.js'

/**
 * Guards an output file whose name the user did not choose. Throws QuorateError FileExists unless it is missing or an earlier output of the
 * same command. `isEarlierOutput` may throw for a file that it cannot parse.
 */
export function checkDefaultOutput(path: string, isEarlierOutput: () => boolean, remedy: string): void {
  let cause: unknown
  try {
    if (!existsSync(path) || isEarlierOutput()) return
  } catch (error) {
    cause = error
  }
  throw new QuorateError('FileExists', `cannot write ${path}: it exists, and has contents that this command did not write`, {
    remedy,
    cause,
  })
}
