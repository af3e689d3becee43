/** Reads the text files that users write: configuration, manifests, tokens, certificates and keys. */
import { closeSync, openSync, readSync } from 'node:fs'
import { decodeText } from '../decode-text.js'
import { messageOf, QuorateError } from '../errors.js'

const defaultMaxBytes = 64 * 2 ** 20
const chunkBytes = 2 ** 16

/**
 * Returns the text of a file as `decode` decodes it.
 * Throws the file system's error, or QuorateError BadEncoding or FileTooLarge.
 */
export function readTextFile(path: string, maxBytes = defaultMaxBytes, decode = decodeText): string {
  const descriptor = openSync(path, 'r')
  try {
    return readText(descriptor, path, maxBytes, decode)
  } finally {
    closeSync(descriptor)
  }
}

/** Works as `readTextFile` does, but returns undefined for a missing file and throws only QuorateError. */
export function readTextFileIfPresent(path: string): string | undefined {
  try {
    return readTextFile(path)
  } catch (error) {
    if (error instanceof QuorateError) throw error
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined
    throw new QuorateError('FileUnreadable', `${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
}

/** Works as `readTextFile` does, on standard input. */
export function readStandardInput(maxBytes = defaultMaxBytes, decode = decodeText): string {
  return readText(0, 'standard input', maxBytes, decode)
}

/** Counts bytes while it reads, because a pipe or a device has no size. */
function readText(descriptor: number, source: string, maxBytes: number, decode: typeof decodeText): string {
  const buffer = Buffer.allocUnsafe(chunkBytes)
  const chunks: Buffer[] = []
  for (let total = 0; total <= maxBytes; ) {
    const count = readSync(descriptor, buffer)
    if (count === 0) return decode(Buffer.concat(chunks.splice(0)), source)
    chunks.push(Buffer.from(buffer.subarray(0, count)))
    total += count
  }
  throw new QuorateError('FileTooLarge', `${source}: the file is larger than ${maxBytes / 2 ** 20} MiB`, {
    remedy: 'Check that the path points to the right file.',
  })
}
