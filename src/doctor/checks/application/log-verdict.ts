/**
 * Decides whether the log of a ready container shows a failure, an observation or nothing. Healthy applications log errors too, so errors
 * are a failure only if they continue and take the place of the container's work, or have a second sign of harm.
 */
import type { Mention } from '../../findings/check.js'
import { type Clause, clauseText, mentionsOf } from '../../findings/clause.js'
import { type Digest, hasRecovered, recurringTemplates } from '../../logs/digest.js'
import { isError, isRoutine, isSuccess, isTrouble, type LogEntry } from '../../logs/entries.js'
import { bounded, isFailedCall, isServerFault, isUnreachable } from '../../logs/facts.js'
import { levelOf, requestOf } from '../../logs/kinds.js'
import { notAuthorized, retry } from '../../logs/phrases.js'
import { errorSignature } from '../../logs/signature.js'
import { tailLines } from '../../reads/logs.js'
import { grouped } from '../../objects/workloads.js'
import { denialsIn } from '../../logs/access-denial.js'

export interface LogVerdict {
  readonly isFailure: boolean
  /** The entries that decide, oldest first. */
  readonly errors: readonly LogEntry[]
  /** The reason, as a line of evidence. */
  readonly why: string
  /** Marks a reason that names a dependency which is missing or down. */
  readonly isDependencyLost?: true
  readonly mentions?: readonly Mention[]
}

/** The facts around a log. Some cost a request, so they are read only if the log leaves the verdict open. */
export interface LogSurroundings {
  readonly nowMs: number
  readonly startedMs: number
  readonly replicas: readonly { readonly isOlderRevision: boolean; readonly entries: readonly LogEntry[] }[]
  /** Returns when the last pod became ready whose start could have ended the errors, or 0. */
  settledMs(errors: readonly LogEntry[]): number
  /** Returns the time of the change that is most likely related to the errors, or 0. */
  changedMs(errors: readonly LogEntry[]): Promise<number>
  /** Describes a dependency in the error that is really missing or down. */
  lostDependency(error: LogEntry): Promise<Clause | undefined>
  /** Describes a recent restart, failing probe or failing client. */
  harm(): string | undefined
}

type Entries = readonly LogEntry[]

const errorsMin = 3
const recentEntries = 10
/** Errors must last this long, because a client retries for a moment when its server restarts. */
const lastingMs = 5_000
/** A controller can retry this rarely. */
const retryMs = 17 * 60_000
/** Failed requests remain the last known state of a path for this long, if no other request arrives. */
const idleMs = 3 * 60_000
/** A start or a fix takes up to this long to reach all clients. */
const settlingMs = 60_000
/** The allowance for readiness, which is recorded in whole seconds and takes a moment to reach the Service. */
const spreadMs = 2_000
/** The shortest pause between the attempts of a client that waits for its server. */
const pauseMs = 500
const oldMs = 30 * 60_000
/** The shares of errors that count with a second sign, as failed work, and whatever else the log has. */
const shares = { notable: 0.1, high: 0.25, dominant: 0.8 }

const failure = (errors: Entries, why: string): LogVerdict => ({ isFailure: true, errors, why })
const firstMs = (entries: Entries): number => entries[0]?.ms ?? 0
const lastMs = (entries: Entries): number => entries.at(-1)?.ms ?? 0
const spanOf = (entries: Entries): number => lastMs(entries) - firstMs(entries)

/** Returns undefined if the log shows nothing of note. */
export async function logVerdict(digest: Digest, around: LogSurroundings): Promise<LogVerdict | undefined> {
  const log = digest.entries
  const ending = log.slice(log.findLastIndex((entry) => isRoutine(entry) && !/exit|shut|stop|abort|halt/i.test(entry.text)) + 1)
  const fatal = ending.slice(-errorsMin).filter(({ kind }) => kind === 'fatal')
  if (fatal.length > 0) return failure(fatal, 'the log ends in a fatal error')
  const lost = await lostDependency(digest, around)
  if (lost) return lost

  const tail = log.slice(-tailLines)
  const errors = log.filter(tail.filter(isError).length > 1 ? isError : isTrouble)
  const settledMs = errors.length > 0 ? around.settledMs(errors.slice(-recentEntries)) : 0
  const unsettled = errors.filter(({ ms }) => ms > settledMs + spreadMs)
  const isOngoing = continues(digest, unsettled, around.nowMs)
  const why = isOngoing ? await whyHarmful(log, errors, around) : await whyStuck(log, errors, settledMs, around)
  if (why) return failure(errors, why)
  const path = failingPath(log, Math.max(settledMs + spreadMs, around.nowMs - idleMs))
  if (path) return path
  const denied = deniedAtStart(digest, Math.max(settledMs, around.nowMs - retryMs))
  if (denied) return failure([denied], 'the container was denied access as it started, and shows no later work')

  if (isOngoing) return { isFailure: false, errors, why: 'the errors have no second sign of harm' }
  if (
    tail.filter(isTrouble).length >= errorsMin ||
    recurringTemplates(digest, around.nowMs).some(({ latest }) => isFailedCall(latest.fact))
  )
    return { isFailure: false, errors, why: 'the errors have stopped, or have only just begun' }
  const noise = tail.filter((entry) => !isRoutine(entry) && !isTrouble(entry))
  if (noise.length < errorsMin) return undefined
  return { isFailure: false, errors: noise, why: 'the errors are about clients or telemetry, or were handled' }
}

/** Returns a failure for an error whose dependency is still lost. Its rate does not matter, because it will occur again. */
async function lostDependency({ entries: log, templates, isPartial }: Digest, around: LogSurroundings): Promise<LogVerdict | undefined> {
  for (const { entries, latest } of templates.slice(-recentEntries).reverse()) {
    const end = log.indexOf(latest) + errorsMin
    const isRepeated = spanOf(entries) >= lastingMs ? entries.length >= errorsMin : entries.length >= recentEntries / 2
    const isUnanswered = end >= log.length && log.slice(-1).some(isTrouble) && (isPartial || log.filter(isTrouble).length > 1)
    const isOld = latest.ms > 0 && around.nowMs - latest.ms > retryMs
    if (isOld || !(isRepeated || isUnanswered) || hasRecovered(log, entries) || isOptional(log, entries)) continue
    const lost = await around.lostDependency(latest)
    const why = clauseText(lost)
    if (why) return { ...failure(entries, why), isDependencyLost: true, mentions: mentionsOf(lost) }
  }
  return undefined
}

const isStart = (entry: LogEntry): boolean =>
  isRoutine(entry) && /\b(?:started|listen(?:ing)?|ready|serving|running on)\b/i.test(entry.text) && !/metrics/i.test(entry.text)

/** Returns whether the container does without the dependency in these errors: it has started after them, or its work succeeds. */
function isOptional(log: Entries, errors: Entries): boolean {
  const last = log.findLastIndex((entry) => entry === errors.at(-1))
  if (log.slice(last, last + errorsMin).some(({ kind }) => kind === 'failedWork')) return false
  const successes = log.filter((entry) => isSuccess(entry) && entry.ms >= firstMs(errors)).length
  return log.slice(last).some(isStart) || errors.length < successes * shares.notable || isWorking(log.slice(0, last + errorsMin))
}

/** Returns whether the log ends with successful work, and with nothing worse than warnings. */
export function isWorking(log: Entries): boolean {
  const sinceTrouble = log.slice(Math.max(0, log.findIndex(isTrouble))).slice(-recentEntries)
  return sinceTrouble.some(isSuccess) && !sinceTrouble.some(isError)
}

/** Returns whether the errors have lasted, and the next one is not long overdue. */
function continues({ entries: log, isPartial }: Digest, errors: Entries, nowMs: number): boolean {
  const latest = errors.slice(-recentEntries)
  // A busy log covers only a moment, so errors that span all of it count as lasting.
  const hasLasted = spanOf(errors) >= lastingMs || (isPartial && spanOf(errors) >= spanOf(log) * shares.dominant)
  if (errors.length < errorsMin || !hasLasted || hasRecovered(log, errors)) return false
  const gapMs = Math.max(...latest.map(({ ms }, at) => ms - (latest[at - 1]?.ms ?? ms)))
  return Math.max(nowMs, lastMs(log)) - lastMs(errors) <= Math.min(2 * gapMs + lastingMs, retryMs)
}

/** Finds a path that has worked, and whose latest requests mostly got a server error. Other paths and a pause in traffic do not hide it. */
function failingPath(log: Entries, sinceMs: number): LogVerdict | undefined {
  if (!log.some(({ kind, ms }) => kind === 'failedWork' && ms > sinceMs)) return undefined
  const requests = log.flatMap((entry) => {
    const { path, status = 0 } = requestOf(bounded(entry.text)) ?? {}
    return path && (status < 400 || status >= 500) ? { entry, path: path.replace(/\/[^/]*\d\d[^/]*|\/\d\b/g, '/ID') } : []
  })
  for (const group of grouped(requests, ({ path }) => path)) {
    const latest = group.slice(-recentEntries).map(({ entry }) => entry)
    const failed = latest.filter(({ kind, ms }) => kind === 'failedWork' && ms > sinceMs)
    if (failed.length >= recentEntries / 2 && failed.at(-1) === latest.at(-1) && group.some(({ entry }) => isSuccess(entry)))
      return failure(failed, `${failed.length} of the last ${latest.length} requests for one path have failed`)
  }
  return undefined
}

/** Returns the error with which a new log ends, if it is a denial of access. One is enough, because a retry would be denied too. */
function deniedAtStart({ entries: log, lines }: Digest, sinceMs: number): LogEntry | undefined {
  const last = log.at(-1)
  if (!last || !isError(last) || !(last.fact?.kind === 'login-rejected' || notAuthorized.test(bounded(last.text)))) return undefined
  // A server that has started may have logged the denial of a client.
  if (log.some((entry) => isSuccess(entry) || isStart(entry))) return undefined
  const isCurrent = last.ms === 0 || last.ms > sinceMs
  return isCurrent && lines.length < tailLines && spanOf(log) < settlingMs ? last : undefined
}

/** Explains why errors that continue are a failure. */
async function whyHarmful(log: Entries, all: Entries, around: LogSurroundings): Promise<string | undefined> {
  const errors = all.slice(-recentEntries).filter((each) => log.lastIndexOf(each) >= log.length - 4 * tailLines)
  const recent = log.slice(log.findIndex((entry) => entry === errors[0]))
  const successes = recent.filter(isSuccess).length
  const share = errors.length / (successes > 0 ? errors.length + successes : recent.length)
  const counted = `${errors.length} of the last ${recent.length} entries are errors, and ${successes} report a success`
  if (share < shares.notable || errors.length < errorsMin) return undefined
  if (!errors.some(isError)) {
    if (successes > 0 || share < shares.high) return undefined
    if (share >= shares.dominant && isFailedCall(mainError(errors)?.fact)) return counted
    // Ignore a change that restarted the container, because every error is new in a new log.
    const changedMs = await around.changedMs(errors)
    const onsetMs = firstMs(all.filter(({ ms }) => ms > changedMs - settlingMs))
    const isAfterChange = changedMs > Math.max(around.startedMs + spreadMs, firstMs(log)) && changedMs <= onsetMs
    return isAfterChange ? 'the warnings began after a change' : undefined
  }
  const failed = recent.filter(({ kind }) => kind === 'failedWork' || kind === 'fatal').length
  const isDense = errors.length / recent.length >= shares.notable
  if (isDense && (share >= shares.dominant || (successes === 0 && share >= 0.5))) return counted
  if (failed >= errorsMin && (share * failed) / errors.length >= shares.high) return counted
  // Most calls fail. The margin is for errors and successes that alternate, because the count begins with an error.
  const failedCalls = errors.filter(({ fact, text }) => isFailedCall(fact) && !retry.test(text)).length
  if (isDense && successes > 0 && failedCalls > successes + 1) return counted
  const harm = around.harm()
  if (harm) return harm
  if (share < shares.high && failed < errorsMin) return undefined
  if (successes > 0 && errors.every(({ text }) => retry.test(text))) return undefined
  const { isOld, whyNew } = compared(log, errors, around)
  if (isOld) return undefined
  return whyNew ?? (successes === 0 && share >= shares.high ? counted : undefined)
}

/** Looks for the main error in the other replicas, and in the earlier part of the same log. */
function compared(log: Entries, errors: Entries, { replicas, nowMs }: LogSurroundings): { isOld?: true; whyNew?: string } {
  const signature = errorSignature(mainError(errors)?.text ?? '')
  const isSame = (entry: LogEntry): boolean => isTrouble(entry) && errorSignature(entry.text) === signature
  const onset = log.findIndex(isSame)
  // Count a window as clean only if it has enough work for the error to have occurred several times.
  const successesPerError = log.slice(onset).filter(isSuccess).length / log.filter(isSame).length
  const isClean = (entries: Entries): boolean =>
    !entries.slice(-tailLines).some(isError) && entries.filter(isSuccess).length >= 2 * errorsMin * Math.max(1, successesPerError)
  if (replicas.some(({ isOlderRevision, entries }) => isOlderRevision && entries.some(isSame))) return { isOld: true }
  const clean = replicas.find(({ entries }) => isClean(entries))
  if (clean) return { whyNew: `${clean.isOlderRevision ? 'the previous revision' : 'another replica'} works without this error` }
  if (nowMs - firstMs(log.slice(onset)) > oldMs) return { isOld: true }
  return isClean(log.slice(0, onset)) ? { whyNew: 'the container worked without this error earlier' } : {}
}

/** Explains why a log that has fallen silent after errors is a failure. Many programs log nothing when they recover. */
async function whyStuck(log: Entries, errors: Entries, settledMs: number, around: LogSurroundings): Promise<string | undefined> {
  const ending = log.slice(log.findLastIndex(isSuccess) + 1)
  const unanswered = ending.filter((entry) => isError(entry) && entry.fact?.kind !== 'already-exists')
  const isOnlyErrors = log.every(isTrouble)
  // Each attempt to reach a silent server takes long, so two are enough while the next may still be waiting.
  const attempts = unanswered.filter(({ fact }) => isUnreachable(fact))
  const isWaiting = spanOf(attempts) >= lastingMs && around.nowMs - lastMs(attempts) <= 2 * spanOf(attempts)
  const isEnough = unanswered.length >= errorsMin || isWaiting || (isOnlyErrors && unanswered.some(({ text }) => levelOf(text)))
  const last = ending.findLast((entry) => isTrouble(entry) || !/retry|wait|sleep|back/i.test(entry.text))
  if (!isEnough || !last || !isTrouble(last) || around.nowMs - firstMs(errors) < lastingMs) return undefined
  if (!isOnlyErrors && lastMs(errors) > around.startedMs + settlingMs) return undefined
  // A server that has reported its start, or has been quiet for long, has survived the errors unless they are about a dependency.
  const isQuiet = !isOnlyErrors && lastMs(errors) > 0 && around.nowMs - lastMs(errors) > retryMs
  const hasSurvived = isQuiet || (log.some(isStart) && !unanswered.some(({ kind }) => kind === 'failedWork'))
  if (hasSurvived && !unanswered.some(({ fact }) => isFailedCall(fact) || isServerFault(fact) || fact?.kind === 'login-rejected'))
    return undefined
  // Leave denials to the check access-denied, which knows whether RBAC still denies the request.
  if (hasWaited(errors, settledMs) || denialsIn([last.text]).length > 0) return undefined
  const changedMs = await around.changedMs(errors.slice(-recentEntries))
  if (changedMs > firstMs(errors) + spreadMs && Math.abs(changedMs - lastMs(errors)) < 2 * settlingMs) return undefined
  return isOnlyErrors ? 'the log has nothing but errors' : 'the log ends with errors, and shows no later work'
}

/** Returns whether the errors look like a wait for a server that became ready at `settledMs`. */
function hasWaited(errors: Entries, settledMs: number): boolean {
  if (settledMs <= Math.max(0, lastMs(errors) - settlingMs)) return false
  if (spanOf(errors) > pauseMs) return true
  const isRepeated = grouped(errors, ({ text }) => errorSignature(text)).some(({ length }) => length >= errorsMin)
  return errors.some(({ fact }) => isFailedCall(fact)) && (!isRepeated || settledMs > lastMs(errors))
}

/** Returns the latest error to quote. It prefers a reason to a bare status, and a repeated error to a stray one. */
export function mainError(errors: Entries): LogEntry | undefined {
  const groups = grouped(errors.slice(-recentEntries).reverse(), ({ text }) => errorSignature(text))
  const weightOf = ([{ text, fact }, ...repeats]: (typeof groups)[number]): number =>
    (requestOf(text) && !isUnreachable(fact) ? 0 : 4) + (repeats.length > 0 ? 2 : 0) + Number(isUnreachable(fact))
  return groups.toSorted((a, b) => weightOf(b) - weightOf(a))[0]?.[0]
}
