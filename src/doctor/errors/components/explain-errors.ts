/** Explains the log of a program that still runs. Only an error that lasts to the end of the log is a symptom. */
import { digestOf } from '../../logs/digest.js'
import { isError } from '../../logs/entries.js'
import type { TimedLine } from '../../reads/logs.js'
import { type Explained, firstOf, repeatsMin } from './explained.js'
import { type Match, matchesIn, type Writer } from './matches.js'
import { endsWithWait } from './messages.js'
import { isProgress } from '../../logs/milestones.js'

/** Components retry at least once a minute. */
const currentMs = 120_000
/** The length of an excerpt. In a longer log without times, this many last lines are current. */
const excerptLines = 50
/** The shares of an excerpt from which known warnings and unknown errors show a failure. */
const shareMin = { warnings: 1 / 4, errors: 1 / 2 }

/** `endMs` is the time at which the log was taken. */
export function explainErrors(log: readonly TimedLine[], writer: Writer, endMs: number): Explained | undefined {
  const progressAt = log.findLastIndex(({ text }) => isProgress(text))
  const afterWait = new Set(log.slice(progressAt + 1))
  const current = new Set(log.filter(({ ms }, at) => (ms ? endMs - ms < currentMs : log.length - at <= excerptLines)))
  const excerpt = Math.min(log.length, excerptLines)
  const matches = matchesIn(log, writer)
  const unresolved = matches.filter(({ id, row, lines }) => row.lasts || !endsWithWait(id) || lines.some((line) => afterWait.has(line)))

  const isSymptom = ({ id, row, lines: all }: Match): boolean => {
    if (row.lasts) return true
    const lines = endsWithWait(id) ? all.filter((line) => afterWait.has(line)) : all
    if (row.is === 'hint' || !lines.some((line) => current.has(line))) return false
    if (row.is === 'warning') return lines.filter((line) => current.has(line)).length >= excerpt * shareMin.warnings
    return row.is === 'cause' || lines.length >= (row.repeats ?? repeatsMin) || log.length <= excerptLines
  }
  const symptoms = unresolved.filter(isSymptom)
  const symptom = firstOf(symptoms, 'cause', 'effect', 'warning')
  if (symptom) {
    const isCertain = symptom.row.is === 'cause'
    const match = isCertain ? symptom : (firstOf(unresolved, 'cause', 'hint') ?? symptom)
    return { state: 'failing', match, line: match.line, isCertain, others: symptoms.filter((each) => each !== match) }
  }

  const { entries } = digestOf(log.filter((line) => current.has(line) && afterWait.has(line)).slice(-excerptLines))
  const errors = entries.filter(isError)
  const last = errors.at(-1)
  if (last && (entries.at(-1)?.kind === 'fatal' || errors.length >= excerpt * shareMin.errors))
    return { state: 'failing', line: last, isCertain: false, others: [] }

  const past = firstOf(unresolved, 'cause', 'effect')
  const line = past?.line ?? last
  return line && { state: 'past', match: past, line, isCertain: false, others: [] }
}
