/** Reads the files that flags name, so that every component decodes them alike and reports the same errors. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { fileErrorText } from '../../base/node/system-errors.js'
import { readTextFile } from '../../base/node/text-file.js'
import type { Flags } from './flags.js'

/** Returns the text of the file that a flag names, or undefined if the flag is empty. Throws as `readFlagPath` does. */
export function readFlagFile(flags: Flags, flag: string, resolvePath: (path: string) => string): string | undefined {
  const file = flags.string(flag)
  return file === '' ? undefined : readFlagPath(flag, resolvePath(file))
}

/** Returns the text of the file at a resolved path that came from `flag`. Throws a QuorateError with `code` if it cannot be read. */
export function readFlagPath(flag: string, path: string, code = 'FileUnreadable'): string {
  try {
    return readTextFile(path)
  } catch (error) {
    // Encoding and size errors already name the path and a next step.
    if (error instanceof QuorateError) throw new QuorateError(code, `--${flag}: ${error.message}`, { cause: error, remedy: error.remedy })
    throw new QuorateError(code, `--${flag}: ${fileErrorText(error, path)}`, {
      cause: error,
      remedy: 'Check that the path names a file and that this user can read it.',
    })
  }
}

/** Reads a file as `readFlagPath` does and passes its text to `parse`. A parse error also gets the flag's name and `code`. */
export function parseFlagPath<T>(flag: string, path: string, parse: (text: string) => T, code = 'FileUnreadable'): T {
  const text = readFlagPath(flag, path, code)
  try {
    return parse(text)
  } catch (error) {
    throw new QuorateError(code, `--${flag}: ${messageOf(error)}`, { cause: error, remedy: 'Correct the file and try again.' })
  }
}
