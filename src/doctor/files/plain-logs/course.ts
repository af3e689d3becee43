/** Decides whether an error that has not ended its program is a failure. Working programs log errors too, so that takes evidence. */
import { startOfPresent } from '../../logs/crashes.js'
import { bounded } from '../../logs/facts.js'
import { levelOf } from '../../logs/kinds.js'
import { errorPattern } from '../../logs/phrases.js'
import type { TimedLine } from '../../reads/logs.js'
import { repeatsMin } from '../../errors/components/explained.js'

/** "logged" means that the text does not show whether the error does harm, and "past" that the program kept working. */
export type Course = 'exited' | 'failing' | 'logged' | 'past'

/**
 * - `lasting`: only a change ends the error, as with a denied permission.
 * - `passing`: working programs also log the error, as they do with a refused connection.
 */
export type Nature = 'lasting' | 'passing' | 'unknown'

/** A text this short is a selection. That shows that an error worries someone, but not that it lasts. */
const selectionLines = 50
/** In a longer log, the error must occur this often in this many last lines. */
const end = { lines: 50, countMin: 10 }
const shutdown = /shut|stop|exit|clos|terminat|retr|wait/i

export const isFailure = (course: Course): boolean => course === 'exited' || course === 'failing'

/** The requests of one attempt fail within this time. */
const attemptMs = 3_000

function spanOf(lines: readonly TimedLine[]): number {
  const times = lines.map(({ ms }) => ms)
  return Math.max(...times) - Math.min(...times)
}

/** Returns whether a log of routine lines ends in one failed attempt. Many programs log nothing when the next one succeeds. */
export function isOneAttempt(log: readonly TimedLine[], occurrences: readonly TimedLine[]): boolean {
  const isBurst = occurrences.length < end.countMin && occurrences.every(({ ms }) => ms) && spanOf(occurrences) < attemptMs
  const firstAt = log.findIndex((line) => occurrences.includes(line))
  return isBurst && log.slice(0, firstAt).some(({ text }) => levelOf(bounded(text)) === 'info')
}

/** A program expects the errors that it logs as warnings or information. */
const isExpected = ({ text }: TimedLine): boolean => /info|warning/.test(levelOf(bounded(text)) ?? '')

const isRoutine = ({ text }: TimedLine): boolean => levelOf(bounded(text)) === 'info' && !shutdown.test(text)

/** Returns whether a few lines can be a short wait for another component: the program expects them, or continues after them. */
export function isPassing(log: readonly TimedLine[], occurrences: readonly TimedLine[]): boolean {
  const all = new Set(occurrences)
  const isAmongRoutine = log.some((line) => !all.has(line) && isRoutine(line))
  if (occurrences.every(isExpected)) return isAmongRoutine && occurrences.length < end.countMin && spanOf(occurrences) < attemptMs
  return occurrences.length < repeatsMin && log.slice(log.findLastIndex((line) => all.has(line)) + 1).some(isRoutine)
}

/** Returns whether a program without levels has kept printing other lines than errors, well after the line at a position. */
function printsOn(log: readonly TimedLine[], at: number): boolean {
  const errorMs = log[at]?.ms ?? 0
  const later = log.slice(at + 1).filter(({ ms }) => errorMs > 0 && ms - errorMs > attemptMs)
  return later.length >= repeatsMin && !later.some(({ text }) => errorPattern.test(bounded(text)) || shutdown.test(bounded(text)))
}

/** Returns whether the program expects an error, or logs routine work after its last occurrence. */
export function keepsRunningAfter(log: readonly TimedLine[], error: TimedLine): boolean {
  return isExpected(error) || log.slice(log.findLastIndex(({ text }) => error.text.startsWith(text.trim())) + 1).some(isRoutine)
}

/** `occurrences` are the lines of the log that have the error. */
export function courseOf(log: readonly TimedLine[], occurrences: readonly TimedLine[], nature: Nature): Course {
  const all = new Set(occurrences)
  const lastAt = log.findLastIndex((line) => all.has(line))
  if (lastAt < startOfPresent(log)) return 'past'

  const errors = new Set(occurrences.filter((line) => !isExpected(line)))
  const goesOn = log.slice(lastAt + 1).some(isRoutine) || printsOn(log, lastAt)
  if (nature === 'unknown' || errors.size === 0 || goesOn) return 'logged'
  const fillsEnd = log.slice(-end.lines).filter((line) => errors.has(line)).length >= end.countMin
  return fillsEnd || (nature === 'lasting' && log.length <= selectionLines) ? 'failing' : 'logged'
}
