/** Explains a run that has ended. Its fatal error decides, unless that is only the result of an earlier one. */
import { briefMessage } from '../../logs/log-lines.js'
import { digestOf } from '../../logs/digest.js'
import { isError } from '../../logs/entries.js'
import { bounded } from '../../logs/facts.js'
import { levelOf } from '../../logs/kinds.js'
import type { TimedLine } from '../../reads/logs.js'
import { type Explained, firstOf, repeatsMin } from './explained.js'
import { type Match, matchesIn, type Writer } from './matches.js'
import { isAboutUnit, isFatal, isHarmless, isVague } from '../../logs/milestones.js'

/** The details and the reason of a fatal error are at most this many lines away from it. */
export const nearLines = 10
/** A program that exits without a fatal error usually has an error in this many last lines. */
const lastWords = 3

export function explainExit(run: readonly TimedLine[], writer: Writer): Explained | undefined {
  const stated = run.filter(({ text }) => isFatal(text))
  const fatalLines = stated.length > 0 ? stated : lastError(run)
  const matches = matchesIn(run, writer, fatalLines)
  const known = (match: Match, isCertain: boolean): Explained => {
    return { state: 'exited', match, line: match.line, isCertain, others: matches.filter((each) => each !== match) }
  }
  const quoted = (line: TimedLine): Explained => ({ state: 'exited', line, isCertain: stated.length > 0, others: [] })

  const onFatal = matches.filter(({ lines }) => lines.some((line) => fatalLines.includes(line)))
  const named = onFatal.find(({ row }) => row.is === 'cause' || row.is === 'exit')
  if (named) return known(named, true)

  // A working component also logs known errors, so only a near one can explain a fatal error that states a reason of its own.
  const unknown = onFatal.length > 0 ? undefined : stated.findLast(({ text }) => !isVague(briefMessage(text)))
  if (unknown) {
    const isNear = (line: TimedLine): boolean => Math.abs(run.indexOf(unknown) - run.indexOf(line)) <= nearLines
    const near = matches.find(({ row, lines }) => row.is === 'cause' && (row.lasts || lines.some(isNear)))
    return near ? known(near, false) : quoted(unknown)
  }

  const cause = firstOf(matches, 'cause')
  if (cause) return known(cause, cause.row.lasts || cause.lines.length >= repeatsMin)
  const effect = firstOf(matches, 'hint', 'effect', 'warning')
  const last = fatalLines.at(-1)
  // Any error of the program says more than systemd's report of the exit.
  if (last && (!effect || effect.id === 'unitExited')) return quoted(last)
  return effect && known(effect, false)
}

/** Returns the last error, or else a last line without a level, in which a program prints the reason for its exit. */
function lastError(run: readonly TimedLine[]): readonly TimedLine[] {
  const last = run.filter(({ text }) => !isAboutUnit(text) && !isHarmless(text)).slice(-lastWords)
  const errors = last.filter((line) => digestOf([line]).entries.some(isError))
  return errors.length > 0 ? errors.slice(-1) : last.slice(-1).filter(({ text }) => levelOf(bounded(text)) === undefined)
}
