import { readFileSync } from 'node:fs'
import { decodeText } from '../base/decode-text.js'
import { messageOf, QuorateError } from '../base/errors.js'

/** Returns the text of a file that a user may have saved with any editor, or undefined if the file does not exist. */
export function readTextIfPresent(path: string): string | undefined {
  let bytes: Buffer
  try {
    bytes = readFileSync(path)
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw new QuorateError('FileUnreadable', `${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
  return decodeText(bytes, path)
}
