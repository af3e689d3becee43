/** Reads the text files that users write: configuration, manifests, tokens, certificates and keys. */
import { isAscii } from 'node:buffer'
import { closeSync, openSync, readSync } from 'node:fs'
import { decodeText, encodingOf } from '../decode-text.js'
import { messageOf, QuorateError } from '../errors.js'
import type { MemoryBudget } from '../input-budget.js'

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

/** Returns a function that reserves the memory for a text, and then decodes it. */
export function decodeWithin(memory: MemoryBudget, decode = decodeText): typeof decodeText {
  return (bytes, source) => {
    memory.reserve(decodingBytes(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)))
    return decode(bytes, source)
  }
}

/** V8 needs two bytes for every character of a text that has one beyond Latin-1. Converting line ends makes a second copy. */
function decodingBytes(bytes: Buffer): number {
  const byteOrderMarkBytes = 3
  const lastLatin1Lead = 0xc3
  const rest = bytes.subarray(byteOrderMarkBytes)
  const isWidened = encodingOf(bytes) === 'utf-8' && !isAscii(rest) && rest.some((byte) => byte > lastLatin1Lead)
  return bytes.length * (isWidened ? 2 : 1) * (bytes.includes('\r') ? 2 : 1)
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
