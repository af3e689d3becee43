/** Picks the line that explains a log. A failure needs a symptom in that log: an exit, or errors that last to its end. */
import { bounded } from '../../logs/facts.js'
import { levelOf } from '../../logs/kinds.js'
import type { TimedLine } from '../../reads/logs.js'
import { explainErrors } from './explain-errors.js'
import { explainExit, nearLines } from './explain-exit.js'
import type { Explained } from './explained.js'
import type { Writer } from './matches.js'
import { isFatal, isUnitFailure, showsWork } from '../../logs/milestones.js'

export interface LogContext {
  readonly writer?: Writer
  /** It is true if the program is known to have exited, even if its log does not show that. */
  readonly hasExited?: boolean
  /** The time at which the log was taken. Defaults to that of its last line. */
  readonly endMs?: number | undefined
}

/** The number of last lines that count. It bounds the work on a long log. */
export const linesMax = 2_000
/** A run that has lasted this long has overcome the error that ended the run before. */
const survivedMs = 60_000

/** Returns undefined if the log shows no problem. */
export function explainLog(log: readonly TimedLine[], { writer, hasExited = false, endMs }: LogContext = {}): Explained | undefined {
  const lines = log.slice(-linesMax)
  const exitAt = lines.findLastIndex(({ text }) => isFatal(text) || isUnitFailure(text))
  const after = lines.slice(exitAt + 1)
  const errors = (): Explained | undefined => explainErrors(after, writer, endMs ?? after.at(-1)?.ms ?? 0)
  if (exitAt < 0) return hasExited ? explainExit(lines, writer) : errors()

  const startAt = startOfRun(lines, exitAt)
  if (hasExited || !hasSurvived(after)) return explainExit(lines.slice(startAt, exitAt + 1 + nearLines), writer)
  const exit = explainExit(lines.slice(startAt, exitAt + 1), writer)
  const current = errors()
  return current?.state === 'failing' || !exit ? current : { ...exit, state: 'past' }
}

function hasSurvived(lines: readonly TimedLine[]): boolean {
  const times = lines.flatMap(({ ms }) => ms || [])
  const isLong = lines.length > nearLines && (times.at(-1) ?? 0) - (times[0] ?? 0) > survivedMs
  return isLong || lines.some(({ text }) => showsWork(text))
}

/** Returns the position after the exit of the run before. systemd reports one exit in several lines. */
function startOfRun(lines: readonly TimedLine[], exitAt: number): number {
  const isOwn = ({ text }: TimedLine): boolean => isFatal(text) || (!isUnitFailure(text) && levelOf(bounded(text)) !== undefined)
  const lastOwnAt = lines.slice(0, exitAt + 1).findLastIndex(isOwn)
  return lines.slice(0, Math.max(lastOwnAt, 0)).findLastIndex(({ text }) => isUnitFailure(text)) + 1
}
