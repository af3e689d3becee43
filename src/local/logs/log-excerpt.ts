/** Selects the lines of a process's log that explain a failure. An error quotes them, because the log may be deleted with its cluster. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

const tailBytes = 65_536
const causeLines = 15
const errorLines = 40
const errorPrefix = 'quorate: '
/** Empty lines, informational log entries and stack frames. */
const routine = /^\s*$|^I\d{4} |^\s+at /

/** Returns the end of a log from the offset `from` on, or from its start if the log has been rotated. */
export function readLogEnd(file: string, from: number): string {
  try {
    const log = openSync(file, 'r')
    try {
      const { size } = fstatSync(log)
      const start = Math.max(from > size ? 0 : from, size - tailBytes)
      const bytes = Buffer.alloc(size - start)
      readSync(log, bytes, 0, bytes.length, start)
      return bytes.toString('utf8')
    } finally {
      closeSync(log)
    }
  } catch {
    return ''
  }
}

/** Returns a log's warnings and errors, and the output of other programs. */
export function problemLines(log: string): string[] {
  return log.split('\n').filter((line) => !routine.test(line))
}

/** Returns the error that a process exited with, and the problems before it: the error may only report that a child process failed. */
export function exitCause(log: string): string {
  const lines = problemLines(log)
  const at = lines.findLastIndex((line) => line.startsWith(errorPrefix))
  if (at < 0) return lines.slice(-causeLines).join('\n')
  const error = lines
    .slice(at, at + errorLines)
    .join('\n')
    .slice(errorPrefix.length)
  return error + quotedLines('Before that, it logged', lines.slice(0, at).slice(-causeLines))
}

/** Returns a paragraph to append to a message, or '' if there are no lines. */
export function quotedLines(heading: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `\n${heading}:${lines.map((line) => `\n  ${line}`).join('')}`
}
