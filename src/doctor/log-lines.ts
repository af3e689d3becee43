/** Selects the line of a log that explains a failure, and the lines to show as evidence. */
import { logQuote, type Quote } from './evidence.js'
import { clipped } from './text.js'

const shownMax = 5
const errorPattern =
  /error|fatal|panic|exception|fail|invalid|unknown|unrecognized|denied|refused|cannot|can't|could not|unable|unbound|no such|not (?:found|set|defined|exist|permitted|allowed)|required|missing|read-only|out of memory|no space|timed out|timeout|unreachable/i
/** Matches the klog header or timestamp at the start of a line. */
const head = /^(?:[EFIW]\d{4} \S+ +\d+ \S+\] |\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z|[+-]\d\d:?\d\d)? +)/

/** Returns the last error line, if any. The last is best, because the cause of an exception is printed after the exception. */
export function errorLine(lines: readonly string[]): string | undefined {
  const at = errorLineIndex(lines)
  const line = lines[at]
  if (line === undefined) return undefined
  // Some errors have only a location on the first line, and the message on the next.
  const next = line.trimEnd().endsWith(':') ? ` ${lines[at + 1]?.trim() ?? ''}` : ''
  return clipped(`${textOf(line.replace(head, ''))}${next}`)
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

const levelPattern = (levels: string, klog: string): RegExp =>
  new RegExp(String.raw`^${klog}\d{4} |\b(?:${levels.toUpperCase()})\b|(?:(?:level|lvl|severity)\W+|[[\t])(?:${levels})\b`)
const lowLevel = levelPattern('info|inf|debug|dbg|trace|notice', 'I')
const warningLevel = levelPattern('warning|warn|wrn', 'W')
/** Matches a count of zero, a setting such as "timeout=30s", and a successful request in an access log. */
const harmless = /(?:errors?|fail\w*)"?[=:] ?(?:0\b|null|<?nil|false|"")|\b0 (?:error|fail)|timeout"?[=:] ?"?\d+[a-z]*(?![\w.])|" [23]\d\d /
const serverError = /(?:" |status\W+|code\W+|HTTP\S* )5\d\d\b/

/** A pod that works has no failure to explain, so a line of its log must be more clearly an error. */
export const isFailureLine = (line: string): boolean => isTroubleLine(line) && !warningLevel.test(line)

/** Also accepts warnings. */
export function isTroubleLine(line: string): boolean {
  return serverError.test(line) || (isErrorLine(line) && !lowLevel.test(line) && !harmless.test(line))
}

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
