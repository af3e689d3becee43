/** Explains a store that refuses to start, for example because its data is damaged or has a newer format. */
import { readLogEnd } from '../../local/logs/log-excerpt.js'

export interface FatalError {
  readonly message: string
  /** The recovery steps that the process printed; may be empty. */
  readonly remedy: string
}

/** The prefix with which the command prints the error that ends it. */
const fatalPrefix = 'quorate: '
/** LMDB prints this text without a line break, so the store's own error continues its line. */
const lmdbWriteError = /^Write error: .*? size \d+/gm
const klogLine = /^[EFIW]\d{4} /

/** Returns the error that a process's log ends with. An error that log lines follow belongs to an earlier run. */
export function fatalErrorIn(logFile: string): FatalError | undefined {
  const lines = readLogEnd(logFile, 0).replace(lmdbWriteError, '').split('\n')
  const at = lines.findLastIndex((line) => line.startsWith(fatalPrefix))
  const [first, ...rest] = at < 0 ? [] : lines.slice(at)
  if (first === undefined || rest.some((line) => klogLine.test(line))) return undefined
  return { message: first.slice(fatalPrefix.length), remedy: rest.join(' ').trim() }
}
