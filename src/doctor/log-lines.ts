/** Selects the line of a log that explains a failure, and the lines to show as evidence. */
import { stripVTControlCharacters } from 'node:util'
import { errorPattern } from './error-patterns.js'
import { logQuote, type Quote } from './evidence.js'
import { entriesOf, isTrouble } from './log-entries.js'
import { clipped } from './text.js'

const shownMax = 5
/** Matches the klog header or timestamp at the start of a line. */
const head = /^(?:[EFIW]\d{4} \S+ +\d+ \S+\] |\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z|[+-]\d\d:?\d\d)? +)/

/** Returns the last error line, if any. The last is best, because the cause of an exception is printed after the exception. */
export function errorLine(lines: readonly string[]): string | undefined {
  const at = errorLineIndex(lines)
  const line = lines[at]
  if (line === undefined) return undefined
  // Some errors have only a location on the first line, and the message on the next.
  const next = line.trimEnd().endsWith(':') ? ` ${lines[at + 1]?.trim() ?? ''}` : ''
  return clipped(`${messageOfLine(line)}${next}`)
}

/** Returns the last lines, or the lines from the error onward if a stack trace follows it. */
export function shownLines(lines: readonly string[]): readonly Quote[] {
  const last = Math.max(0, lines.length - shownMax)
  const telling = errorLineIndex(lines)
  const from = telling < 0 ? last : Math.min(last, telling)
  return lines.slice(from, from + shownMax).map(logQuote)
}

/** Frames of a stack trace, and details of an error, are indented. */
export const isErrorLine = (line: string): boolean => /^\S/.test(line) && errorPattern.test(line)

/** Returns whether a line of a working container is an error or a warning of its own, rather than noise. */
export const isTroubleLine = (line: string): boolean => entriesOf([line]).some(isTrouble)

/** Returns a line without its colors, its time and, if it is JSON, its other fields. */
export const messageOfLine = (line: string): string => textOf(stripVTControlCharacters(line).replace(head, ''))

const errorLineIndex = (lines: readonly string[]) => lines.findLastIndex(isErrorLine)

/** Extracts the message and the error from a JSON line. */
function textOf(line: string): string {
  if (!line.startsWith('{')) return line
  try {
    const { msg, message = msg, err, error = err } = JSON.parse(line) as Readonly<Record<string, unknown>>
    const parts = [message, error].filter((part): part is string => typeof part === 'string' && part !== '')
    return parts.length > 0 ? parts.join(': ') : line
  } catch {
    return line
  }
}
