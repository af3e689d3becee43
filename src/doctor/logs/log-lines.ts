/** Selects the line of a log that explains a failure, and the lines to show as evidence. */
import { logQuote, type Quote } from './evidence.js'
import { withoutFraming } from './log-framing.js'
import { digestOf } from './digest.js'
import { isTrouble } from './entries.js'
import { errorLinesOf, errorWeight } from './error-lines.js'
import { bounded, factOf } from './facts.js'
import { levelOf } from './kinds.js'
import { errorPattern } from './phrases.js'
import { reasonOf } from './reason.js'
import { clipped, withoutCredentials } from '../objects/text.js'

const shownMax = 5
/** Matches the last words of a program that has already logged its reason. */
const summary = /exiting|aborting|shutting down|to start|still could not|fetch failed|^Caused by: \S+$/i

/** Returns the most decisive error line, if any. */
export function errorLine(lines: readonly string[]): string | undefined {
  const at = errorLineIndex(lines)
  const line = lines[at]
  if (line === undefined) return undefined
  // Add the next line if this one has only the location of the error.
  const next = line.trimEnd().endsWith(':') ? ` ${lines[at + 1]?.trim() ?? ''}` : ''
  return clipped(withoutCredentials(bounded(`${withoutFraming(line)}${next}`)))
}

/** Returns the error with which a run of a container ended. A summary such as "aborting" gives way to the reason before it. */
export function exitMessage(lines: readonly string[]): string | undefined {
  const isReason = (line: string): boolean => factOf(line) !== undefined && !/info|warning/.test(levelOf(line) ?? '')
  const last = lines[errorLineIndex(lines)]
  if (last === undefined) return lines.slice(-1).filter(isReason).map(briefMessage)[0]
  const candidates = summary.test(last) ? lines.slice(Math.max(0, errorLineIndex(lines) - shownMax)) : []
  const reason = candidates.findLast((line) => isReason(line) && /^\S|\[cause\]/.test(line))
  return briefMessage(reason ?? errorLine(lines) ?? '')
}

/** Returns the reason in a line for a headline, without credentials. */
export const briefMessage = (line: string): string => reasonOf(withoutCredentials(bounded(withoutFraming(line))))

/** Returns the last lines, or the lines from the error onward if a stack trace follows it. */
export function shownLines(lines: readonly string[]): readonly Quote[] {
  const last = Math.max(0, lines.length - shownMax)
  const errorAt = errorLineIndex(lines)
  const from = errorAt < 0 ? last : Math.min(last, errorAt)
  return lines.slice(from, from + shownMax).map(logQuote)
}

/** Returns whether a line reports an error. It skips indented lines, which are frames of a stack trace or details. */
export const isErrorLine = (line: string): boolean => /^\S/.test(line) && errorPattern.test(line)

/** Returns whether a line of a working container is an error or a warning of its own, rather than noise. */
export const isTroubleLine = (line: string): boolean => digestOf([{ ms: 0, text: line }]).entries.some(isTrouble)

/** Returns the position of the most decisive error, or -1. */
function errorLineIndex(lines: readonly string[]): number {
  const errors = errorLinesOf(lines.map((text) => ({ ms: 0, text })))
  return errors.find(({ at, weight }) => weight >= errorWeight || isErrorLine(lines[at] ?? ''))?.at ?? lines.findLastIndex(isErrorLine)
}
