/**
 * Decides whether the log of a ready container shows a failure, an observation or nothing. Healthy applications log errors too, so errors
 * are a failure only if they take the place of the container's work, or have a second sign of harm. A rollout alone is no such sign.
 */
import { retry, unreachable } from '../../error-patterns.js'
import { errorSignature } from '../../error-signature.js'
import { isError, isRoutine, isTrouble, type LogEntry, levelOf } from '../../log-entries.js'
import { grouped } from '../../workloads.js'
import { denialsIn } from './access-denial.js'

export interface LogVerdict {
  readonly isFailure: boolean
  /** The entries that decide, oldest first. */
  readonly errors: readonly LogEntry[]
  /** The reason, as a line of evidence. */
  readonly why: string
  /** Marks a reason that names a dependency which is missing or down. */
  readonly isDependencyLost?: true
}

/** The facts around a log. Most cost a request, so they are read only if the log leaves the verdict open. */
export interface LogSurroundings {
  readonly nowMs: number
  readonly startedMs: number
  /** Returns the last entries with their times. */
  timed(): Promise<readonly LogEntry[]>
  /** Returns the first few entries from a time onward. */
  since(ms: number): Promise<readonly LogEntry[]>
  /** The last entries of the other replicas. */
  readonly replicas: readonly { readonly isOlderRevision: boolean; readonly entries: readonly LogEntry[] }[]
  /** Returns when the last pod became ready whose start could have ended the errors, or 0. */
  settledMs(errors: readonly LogEntry[]): number
  /** Returns the time of the change that is most likely related to the errors, or 0. */
  changedMs(errors: readonly LogEntry[]): Promise<number>
  /** Describes a dependency in the errors that is really missing or down. */
  lostDependency(errors: readonly LogEntry[]): Promise<string | undefined>
  /** Describes a recent restart, failing probe or failing client. */
  harm(): Promise<string | undefined>
}

const errorsMin = 3
const recentEntries = 10
/** A client retries for a moment when its server restarts. */
const lastingMs = 5_000
/** A controller can retry this rarely. */
const retryMs = 17 * 60_000
/** A start or a fix takes up to this long to reach all clients. */
const settlingMs = 60_000
/** Readiness is recorded in whole seconds, and takes a moment to reach the Service. */
const spreadMs = 2_000
/** A client that waits for its server pauses between its attempts. */
const pauseMs = 500
const earlierMs = 60 * 60_000
/** The shares of errors that count with a second sign, as failed work, and whatever else the log says. */
const shares = { notable: 0.1, high: 0.25, dominant: 0.8 }

const failure = (errors: readonly LogEntry[], why: string): LogVerdict => ({ isFailure: true, errors, why })
const observation = (errors: readonly LogEntry[], why: string): LogVerdict => ({ isFailure: false, errors, why })
const isSuccess = ({ kind }: LogEntry): boolean => kind === 'success'
const firstMs = (entries: readonly LogEntry[]): number => entries[0]?.ms ?? 0
const lastMs = (entries: readonly LogEntry[]): number => entries.at(-1)?.ms ?? 0
const spanOf = (entries: readonly LogEntry[]): number => lastMs(entries) - firstMs(entries)

/** Returns the verdict on the last entries of a log, which need no times, or undefined if they show nothing of note. */
export async function logVerdict(tail: readonly LogEntry[], around: LogSurroundings): Promise<LogVerdict | undefined> {
  const ending = tail.slice(tail.findLastIndex((entry) => isRoutine(entry) && !/exit|shut|stop|abort|halt/i.test(entry.text)) + 1)
  const fatal = ending.slice(-errorsMin).filter(({ kind }) => kind === 'fatal')
  if (fatal.length > 0) return failure(fatal, 'the log ends in a fatal error')
  const troubles = tail.filter(isTrouble)
  const isOpen = tail.slice(-recentEntries).some(isTrouble) && (troubles.length > 1 || tail.every(isError))
  const timed = isOpen ? await around.timed() : []
  const verdict = timed.some(isTrouble) && (await troubleVerdict(timed, around))
  if (verdict) return verdict
  if (troubles.length >= errorsMin) return observation(troubles, 'other entries have followed the errors')
  const noise = tail.filter((entry) => !isRoutine(entry) && !isTrouble(entry))
  return noise.length < errorsMin ? undefined : observation(noise, 'the errors are about clients or telemetry, or were handled')
}

async function troubleVerdict(log: readonly LogEntry[], around: LogSurroundings): Promise<LogVerdict | undefined> {
  const errors = log.filter(log.slice(-2 * recentEntries).filter(isError).length > 1 ? isError : isTrouble)
  const settledMs = around.settledMs(errors)
  const isOngoing = await continues(log, errors, settledMs + spreadMs, around)
  const isUnanswered = log.slice(-1).some(isTrouble) && around.nowMs - lastMs(errors) < retryMs
  const isCurrent = !isWorking(log) && (isOngoing || isUnanswered)
  const lost = isCurrent && errors.length > 1 && (await around.lostDependency(errors))
  if (lost) return { ...failure(errors, lost), isDependencyLost: true }
  const why = isOngoing ? await whyHarmful(log, errors, around) : await whyStuck(log, errors, settledMs, around)
  if (why) return failure(errors, why)
  if (errors.length < errorsMin) return undefined
  return observation(errors, isOngoing ? 'the errors have no second sign of harm' : 'the errors have stopped, or have only just begun')
}

/** Returns whether the log ends with successful work, and with nothing worse than warnings. */
export function isWorking(log: readonly LogEntry[]): boolean {
  const sinceTrouble = log.slice(Math.max(0, log.findIndex(isTrouble))).slice(-recentEntries)
  return sinceTrouble.some(isSuccess) && !sinceTrouble.some(isError)
}

/** Returns whether the errors have lasted since `fromMs`, and the next one is not long overdue. */
async function continues(log: readonly LogEntry[], all: readonly LogEntry[], fromMs: number, around: LogSurroundings): Promise<boolean> {
  const errors = all.filter(({ ms }) => ms > fromMs)
  if (errors.length < errorsMin) return false
  const latest = errors.slice(-recentEntries)
  // The work has recovered if far more successes have followed the errors than came between them.
  const successesAfter = (ms: number): number => log.filter((entry) => isSuccess(entry) && entry.ms > ms).length
  const following = successesAfter(lastMs(latest))
  if (following > errorsMin && following * 2 > successesAfter(firstMs(latest))) return false
  const gapMs = Math.max(...latest.map(({ ms }, at) => ms - (latest[at - 1]?.ms ?? ms)))
  if (Math.max(around.nowMs, lastMs(log)) - lastMs(errors) > Math.min(2 * gapMs + lastingMs, retryMs)) return false
  if (spanOf(errors) >= lastingMs) return true
  // The tail of a busy log covers only a moment.
  const before = await around.since(lastMs(errors) - 2 * lastingMs)
  return before.some((entry) => isTrouble(entry) && entry.ms > fromMs && entry.ms <= lastMs(errors) - lastingMs)
}

/** Explains why errors that continue are a failure. */
async function whyHarmful(log: readonly LogEntry[], errors: readonly LogEntry[], around: LogSurroundings): Promise<string | undefined> {
  const recent = log.slice(log.findIndex((entry) => entry === (errors.at(-recentEntries) ?? errors[0])))
  const count = Math.min(errors.length, recentEntries)
  const successes = recent.filter(isSuccess).length
  const share = count / (successes > 0 ? count + successes : recent.length)
  const counted = `${count} of the last ${recent.length} entries are errors, and ${successes} report a success`
  if (share < shares.notable) return undefined
  if (!errors.some(isError)) {
    if (successes > 0 || share < shares.high) return undefined
    return share >= shares.dominant && unreachable.test(mainError(errors)) ? counted : afterChange(errors, around)
  }
  const failed = recent.filter(({ kind }) => kind === 'failedWork' || kind === 'fatal').length
  if (share >= shares.dominant || (successes === 0 && share >= 0.5)) return counted
  if (failed >= errorsMin && (share * failed) / count >= shares.high) return counted
  const harm = await around.harm()
  if (harm) return harm
  if (share < shares.high && failed < errorsMin) return undefined
  if (successes > 0 && errors.every(({ text }) => retry.test(text))) return undefined
  const { isOld, whyNew } = await compared(log, errors, around)
  if (isOld) return undefined
  return whyNew ?? (successes === 0 && share >= shares.high ? counted : undefined)
}

/** A change that restarted the container proves nothing, because every error is new in a new log. */
async function afterChange(errors: readonly LogEntry[], around: LogSurroundings): Promise<string | undefined> {
  const changedMs = await around.changedMs(errors)
  if (changedMs <= around.startedMs + spreadMs || changedMs > firstMs(errors)) return undefined
  const before = await around.since(changedMs - settlingMs)
  return before.some((entry) => isTrouble(entry) && entry.ms < changedMs) ? undefined : 'the warnings began after a change'
}

/** Looks for the main error in the other replicas, and in the same log an hour ago or at its start. */
async function compared(
  log: readonly LogEntry[],
  errors: readonly LogEntry[],
  around: LogSurroundings,
): Promise<{ readonly isOld?: true; readonly whyNew?: string }> {
  const signature = errorSignature(mainError(errors))
  const isSame = (entry: LogEntry): boolean => isTrouble(entry) && errorSignature(entry.text) === signature
  // A window lacks the error only if it has enough work for the error to have occurred several times.
  const successesPerError = log.slice(log.findIndex(isSame)).filter(isSuccess).length / log.filter(isSame).length
  const isClean = (entries: readonly LogEntry[]): boolean =>
    !entries.some(isError) && entries.filter(isSuccess).length >= errorsMin * Math.max(1, successesPerError)
  const { replicas } = around
  if (replicas.some(({ isOlderRevision, entries }) => isOlderRevision && entries.some(isSame))) return { isOld: true }
  const clean = replicas.find(({ entries }) => isClean(entries))
  if (clean) return { whyNew: `${clean.isOlderRevision ? 'the previous revision' : 'another replica'} works without this error` }
  const earlier = await around.since(around.nowMs - earlierMs)
  const onsetMs = (earlier.find(isSame) ?? log.find(isSame))?.ms ?? 0
  if (onsetMs < around.nowMs - earlierMs / 2) return { isOld: true }
  return isClean(earlier.filter(({ ms }) => ms < onsetMs)) ? { whyNew: 'the container worked without this error earlier' } : {}
}

/** Explains why a log that has fallen silent after errors is a failure. Many programs log nothing when they recover. */
async function whyStuck(
  log: readonly LogEntry[],
  errors: readonly LogEntry[],
  settledMs: number,
  around: LogSurroundings,
): Promise<string | undefined> {
  const ending = log.slice(log.findLastIndex(isSuccess) + 1)
  const unanswered = ending.filter(isError)
  const isOnlyErrors = log.every(isTrouble)
  const isEnough = unanswered.length >= errorsMin || (isOnlyErrors && unanswered.some(({ text }) => levelOf(text)))
  const last = ending.findLast((entry) => isTrouble(entry) || !/retry|wait|sleep|back/i.test(entry.text))
  if (!isEnough || !last || !isTrouble(last) || around.nowMs - firstMs(errors) < lastingMs) return undefined
  if (!isOnlyErrors && lastMs(errors) > around.startedMs + settlingMs) return undefined
  if (hasWaited(errors, settledMs)) return undefined
  // The check access-denied knows whether RBAC still denies the request.
  if (denialsIn([last.text]).length > 0) return undefined
  const changedMs = await around.changedMs(errors)
  if (changedMs > firstMs(errors) + spreadMs && Math.abs(changedMs - lastMs(errors)) < 2 * settlingMs) return undefined
  return isOnlyErrors ? 'the log has nothing but errors' : 'the log ends with the errors from the start of the container'
}

/** Returns whether the errors look like a wait for a server that became ready at `settledMs`. */
function hasWaited(errors: readonly LogEntry[], settledMs: number): boolean {
  if (settledMs <= Math.max(0, lastMs(errors) - settlingMs)) return false
  if (spanOf(errors) > pauseMs) return true
  const isTransient = errors.some(({ text }) => unreachable.test(text) || /\b50[234]\b/.test(text))
  const isRepeated = grouped(errors, ({ text }) => errorSignature(text)).some(({ length }) => length >= errorsMin)
  return isTransient && (!isRepeated || settledMs > lastMs(errors))
}

/** Returns the latest line of the error that says most. A reason says more than a line of an access log, and a repeated error more than a stray one. */
export function mainError(errors: readonly LogEntry[]): string {
  const groups = grouped(errors.slice(-recentEntries).reverse(), ({ text }) => errorSignature(text))
  const weightOf = ([{ text }, ...repeats]: (typeof groups)[number]): number =>
    (/HTTP\/[\d.]+"(?!,)/.test(text) ? 0 : 4) + (repeats.length > 0 ? 2 : 0) + Number(unreachable.test(text))
  return groups.toSorted((a, b) => weightOf(b) - weightOf(a))[0]?.[0].text ?? ''
}
