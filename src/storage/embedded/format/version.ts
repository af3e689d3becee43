/** The version of the on-disk format, and the errors that its parsers throw. docs/hosts/etcd.md lists the versions. */

/** The format that this release writes. */
export const formatVersion = 2

/** The bytes are not valid. The message says what is wrong and where; the caller adds the file name. */
export class FormatError extends Error {
  override readonly name = 'FormatError'
}

/** The bytes declare a format that this release does not know. */
export class NewerFormatError extends Error {
  override readonly name = 'NewerFormatError'
  constructor(readonly version: number) {
    super(`format version ${version} is newer than version ${formatVersion}`)
  }
}

/** Throws FormatError unless the condition holds. */
export function check(condition: unknown, problem: string): asserts condition {
  if (!condition) throw new FormatError(problem)
}
