/** Finds the decisive line of one plain log, and explains it if it can: as a known message of a component, or as a kind of failure. */
import { failureKindOf } from '../../errors/kinds/classify.js'
import type { Circumstances, FailureKind } from '../../errors/kinds/failure-kind.js'
import { endsInCrash, statesCrash } from '../../logs/crashes.js'
import { digestOf } from '../../logs/digest.js'
import { type ErrorLine, errorLinesOf, errorWeight } from '../../logs/error-lines.js'
import { factOf, isFailedCall } from '../../logs/facts.js'
import { errorSignature } from '../../logs/signature.js'
import { wrappersOf } from '../../logs/traces.js'
import type { TimedLine } from '../../reads/logs.js'
import { isAddon } from '../../errors/components/component.js'
import { explainLog } from '../../errors/components/explain-log.js'
import type { Explained } from '../../errors/components/explained.js'
import { type Match, matchesIn } from '../../errors/components/matches.js'
import { isGeneral } from '../../errors/components/messages.js'
import { isNoise } from '../../logs/noise.js'
import { isAboutUnit, isUnitFailure } from '../../logs/milestones.js'
import { type Course, courseOf, isFailure, isOneAttempt, isPassing, type Nature } from './course.js'
import type { SavedStream } from './saved-texts.js'

export interface Reading extends Omit<Explained, 'state'> {
  readonly course: Course
  /** The explanation of a line that is no known message of a component. */
  readonly kind?: FailureKind | undefined
  /** It compares the decisive lines of different programs. */
  readonly weight: number
}

/** The lines on each side of an error that can add its path or address. */
const nearbyLines = 5
/** A known cause comes before any line that only its words have ranked. */
const causeWeight = 20
/** A known effect ranks as an error that the doctor can explain. */
const effectWeight = 8
/** A summary ranks below any error that names a reason. */
const summaryWeight = errorWeight
/** The error of a program that has exited comes before those of the programs around it. */
const exitBonus = 2
/** A heavier line has the level of an error, or names a reason. */
const reasonWeight = errorWeight + 1
const fewLines = 10
const timeOfDay = /\d\d:\d\d:\d\d[\d.,]*/g

/** `endMs` is the time at which the log was taken. Returns undefined if the log shows no problem. */
export function readingOf(stream: SavedStream, endMs: number | undefined): Reading | undefined {
  const explained = explainLog(stream.lines, { writer: stream.writer, endMs })
  const hasExited = explained?.state === 'exited' && stream.lines.some(({ text }) => isUnitFailure(text))
  const ranked = rankedReading(stream, hasExited || endsInCrash(stream.lines))
  const known = explained?.match && knownReading(stream, explained, explained.match)
  if (!known?.match) return ranked && isOwnError(ranked) ? ranked : (lastWords(explained) ?? ranked)
  if (!ranked) return known
  const reason = reasonBehind(stream, known.match)
  if (reason) return { ...reason, course: isFailure(known.course) ? known.course : reason.course }
  return isOutranked(stream, known, known.match, ranked) ? ranked : known
}

const isOwnError = ({ line }: Reading): boolean => !isAboutUnit(line.text) && !isNoise(line.text)

/** Returns a current error that the table does not have, if the known message is too vague to come before it. */
function reasonBehind(stream: SavedStream, { row, lines }: Match): Reading | undefined {
  if (!row.isSummary && row.is !== 'warning') return undefined
  const other = rankedReading({ ...stream, lines: stream.lines.filter((line) => !lines.includes(line)) }, false)
  return other && !other.match && other.course !== 'past' && other.weight > reasonWeight && isOwnError(other) ? other : undefined
}

/** A service can exit with a last line that has no word of an error. */
function lastWords(explained: Explained | undefined): Reading | undefined {
  return explained?.state === 'exited'
    ? { course: 'exited', line: explained.line, isCertain: false, others: [], weight: summaryWeight + exitBonus }
    : undefined
}

const isSpecific = (kind: FailureKind | undefined): boolean => kind !== undefined && !kind.isGeneral

const namesCause = ({ row }: Match): boolean => row.is === 'cause' || row.is === 'exit'

/** Everything in a journal runs on the host, so it has no pod whose settings could be wrong. */
function circumstancesOf({ writer, program, distribution }: SavedStream): Circumstances {
  if (writer === undefined && program === undefined) return { writer: 'unknown', distribution }
  return { writer: writer === 'application' && program === undefined ? 'application' : 'component', distribution }
}

/** Matches a line of klog, or a request to the Kubernetes API. */
const kubernetesClient = /^[EFIW]\d{4} |\/apis?\/\w|kube/i

/** Returns whether there is evidence that the row's advice is meant for this program. The rows for any program describe a host. */
function fitsWriter(stream: SavedStream, match: Match): boolean {
  if (circumstancesOf(stream).writer === 'component') return true
  return match.row.from !== undefined && !match.row.isWrapper && (namesCause(match) || kubernetesClient.test(match.line.text))
}

function isOutranked(stream: SavedStream, known: Reading, match: Match, ranked: Reading): boolean {
  if (known.course === 'past') return ranked.course !== 'past' || !namesCause(match)
  // The rows for any program say less than a kind does.
  if (isSpecific(ranked.kind) && (!fitsWriter(stream, match) || (isGeneral(match.id) && !namesCause(match)))) return true
  if (!namesCause(match) && ranked.course === 'exited' && known.course !== 'exited') return true
  if (namesCause(match) || match.lines.some(({ text }) => text.trim() === ranked.line.text)) return false
  if (isFailure(known.course) && !isFailure(ranked.course)) return false
  return ranked.kind !== undefined && !ranked.kind.canPass
}

function knownReading(stream: SavedStream, explained: Explained, match: Match): Reading {
  const { state, ...rest } = explained
  const course = state === 'failing' ? courseOfMessage(stream, match, explained.others) : state
  return { ...rest, course, isCertain: rest.isCertain && course !== 'logged', weight: state === 'past' ? 0 : weightOf(match) }
}

function weightOf(match: Match): number {
  if (namesCause(match)) return causeWeight
  return match.row.isSummary || match.row.is === 'warning' ? summaryWeight : effectWeight
}

/** Returns the course of a known message that lasts to the end of the log. */
function courseOfMessage(stream: SavedStream, match: Match, others: readonly Match[]): Course {
  const occurrences = [match, ...others].flatMap(({ lines }) => lines)
  const isComponent = circumstancesOf(stream).writer === 'component'
  // Pods often start before the network does.
  const isInPod = !isComponent || isAddon(stream.writer)
  if (isInPod && !namesCause(match) && isOneAttempt(stream.lines, occurrences)) return 'logged'
  const canBeWait = !namesCause(match) || (match.row.blames !== undefined && match.row.repeats === undefined)
  if (canBeWait && isPassing(stream.lines, occurrences)) return 'logged'
  if (match.row.is === 'warning' || occurrences.every(({ text }) => isAboutTelemetry(text))) return 'logged'
  // Only the table knows which messages show that a component does not work.
  if (isComponent && (match.row.from !== undefined || namesCause(match))) return 'failing'
  return courseOf(stream.lines, occurrences, namesCause(match) ? 'lasting' : 'passing')
}

const isAboutTelemetry = (text: string): boolean => digestOf([{ ms: 0, text }]).entries[0]?.kind === 'telemetry'

function rankedReading(stream: SavedStream, hasCrashed: boolean): Reading | undefined {
  const { lines, writer } = stream
  const circumstances = circumstancesOf(stream)
  // A log repeats its messages, with other times.
  const explained = new Map<string, boolean>()
  const errors = errorLinesOf(lines, (text) => {
    const message = text.replace(timeOfDay, '')
    if (!explained.has(message)) explained.set(message, isSpecific(failureKindOf(text, circumstances)))
    return explained.get(message) === true
  })
  const [best] = errors
  // In a longer log, a routine line with the word of an error is not worth showing.
  if (!best || (best.isFaint && lines.length > fewLines)) return undefined

  const found = kindOfError(stream, best)
  const match = isSpecific(found) ? undefined : matchesIn([best], writer)[0]
  const kind = match ? undefined : found
  const signature = errorSignature(best.text)
  const isSame = ({ text }: ErrorLine): boolean => errorSignature(text) === signature
  const occurrences = errors.filter(isSame).flatMap(({ at }) => lines[at] ?? [])
  const nature = best.isTolerated ? 'unknown' : natureOf(stream, kind, occurrences)
  const own = hasCrashed && !isNoise(best.text) ? 'exited' : courseOf(lines, occurrences, nature)
  const explainsCrash = own === 'logged' && stream.isNextToCrash && (kind !== undefined || best.weight >= errorWeight)
  const course = explainsCrash ? 'failing' : own
  // Another line than the crash's own may have nothing to do with it.
  const isCertain = hasCrashed && !kind && !match && statesCrash(best.text)
  return { course, match, kind, line: best, isCertain, others: [], weight: best.weight + (course === 'exited' ? exitBonus : 0) }
}

/** The innermost exception can lack words that one of its wrappers has. */
function kindOfError(stream: SavedStream, { text, at }: ErrorLine): FailureKind | undefined {
  if (isNoise(text)) return undefined
  const nearby = stream.lines.slice(Math.max(0, at - nearbyLines), at + nearbyLines + 1).map((line) => line.text)
  const kinds = [text, ...wrappersOf(stream.lines, at)].map((each) => failureKindOf(each, { ...circumstancesOf(stream), nearby }))
  return kinds.find(isSpecific) ?? kinds[0]
}

function natureOf(stream: SavedStream, kind: FailureKind | undefined, occurrences: readonly TimedLine[]): Nature {
  if (!kind || kind.isGeneral) return 'unknown'
  if (isFailedCall(factOf(occurrences[0]?.text ?? '')) && isOneAttempt(stream.lines, occurrences)) return 'unknown'
  // Working components log errors of every kind, and some do so all the time.
  if (circumstancesOf(stream).writer === 'component' && stream.lines.length > fewLines) return 'unknown'
  return kind.canPass ? 'passing' : 'lasting'
}
