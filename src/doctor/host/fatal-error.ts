/** Explains a store that refuses to start, for example because its data is damaged or has a newer format. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

export interface FatalError {
  readonly message: string
  /** The recovery steps that the process printed; may be empty. */
  readonly remedy: string
}

const tailBytes = 16_384
/** The prefix with which the command prints the error that ends it. */
const fatalPrefix = 'quorate: '
/** LMDB prints this text without a line break, so the store's own error continues its line. */
const lmdbWriteError = /^Write error: .*? size \d+/gm
const klogLine = /^[EFIW]\d{4} /

/** Returns the error that a process's log ends with. An error that log lines follow belongs to an earlier run. */
export function fatalErrorIn(logFile: string): FatalError | undefined {
  const lines = tailOf(logFile).replace(lmdbWriteError, '').split('\n')
  const at = lines.findLastIndex((line) => line.startsWith(fatalPrefix))
  const [first, ...rest] = at < 0 ? [] : lines.slice(at)
  if (first === undefined || rest.some((line) => klogLine.test(line))) return undefined
  return { message: first.slice(fatalPrefix.length), remedy: rest.join(' ').trim() }
}

/** Returns '' if the file cannot be read: the finding then lacks only its explanation. */
function tailOf(file: string): string {
  let descriptor: number | undefined
  try {
    descriptor = openSync(file, 'r')
    const bytes = Buffer.alloc(tailBytes)
    const length = readSync(descriptor, bytes, 0, tailBytes, Math.max(0, fstatSync(descriptor).size - tailBytes))
    return bytes.toString('utf8', 0, length)
  } catch {
    return ''
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}
