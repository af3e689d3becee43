/** Lists the distinct errors in the digest of a log. */
import { isNoise } from '../logs/noise.js'
import { type Digest, templatesOf } from '../logs/digest.js'
import { isError, isRoutine, isTrouble, type LogEntry } from '../logs/entries.js'
import { complains } from '../logs/error-lines.js'
import { bounded, isFailedCall } from '../logs/facts.js'
import { levelOf } from '../logs/kinds.js'
import { retry } from '../logs/phrases.js'
import { tailLines } from '../reads/logs.js'
import { isNewOrRecurring, type Severity, type Sign } from './sign.js'

export interface LogOrigin extends Pick<Sign, 'subject' | 'pods' | 'container' | 'isOfFailedRun' | 'isOfComponent'> {
  /** The start of the container's run, or 0 if it is unknown. */
  readonly startedMs: number
}

/** A template with more wordings than this has a value in it, such as a user's name. */
const wordingsMax = 4
const startMs = 60_000
/** Components retry at least once a minute. */
const componentRetryMs = 120_000

export function logSigns({ entries: log, templates }: Digest, { startedMs, ...origin }: LogOrigin, nowMs: number): readonly Sign[] {
  const remarks = templatesOf(log.filter((entry) => !isTrouble(entry) && isRemarkable(entry)))
  const lastRoutineAt = log.findLastIndex(isRoutine)
  const isCurrent = (latest: LogEntry, firstMs: number): boolean => {
    const at = log.lastIndexOf(latest)
    // A component logs errors while it starts, and whenever another one restarts.
    if (origin.isOfComponent && latest.kind !== 'fatal') return latest.ms > Math.max(startedMs + startMs, nowMs - componentRetryMs)
    // Nothing shows that a program has overcome a fatal error, or one with which its log ends.
    if (latest.kind === 'fatal' || (isError(latest) && at > lastRoutineAt)) return true
    if (latest.ms === 0) return at >= log.length - tailLines
    const isPartOfStart = latest.ms < startedMs + startMs && at < lastRoutineAt && isPassing(latest)
    return !isPartOfStart && isNewOrRecurring(nowMs, { firstMs, lastMs: latest.ms })
  }
  return [...templates, ...remarks]
    .flatMap(({ entries, wordings }) => (wordings.size > wordingsMax ? [entries] : [...wordings.values()]))
    .map((entries): Sign => {
      const [first, latest] = [entries[0], entries.at(-1)] as [LogEntry, LogEntry]
      return {
        ...origin,
        source: 'log',
        text: bounded(latest.text),
        severity: severityOf(latest),
        count: entries.length,
        firstMs: first.ms,
        lastMs: latest.ms,
        nowMs,
        isCurrent: isCurrent(latest, first.ms),
      }
    })
}

/** A line that the classification has excused, or has not recognized, can still be the only trace of a fault. */
function isRemarkable({ kind, fact, text }: LogEntry): boolean {
  if (kind !== 'other') return kind !== 'success'
  return fact !== undefined || complains(bounded(text)) || levelOf(bounded(text)) === 'warning'
}

function severityOf(entry: LogEntry): Severity {
  const text = bounded(entry.text)
  if (isNoise(text)) return 'minor'
  if (isError(entry)) return 'error'
  return entry.kind === 'warning' || (entry.kind === 'other' && levelOf(text) !== 'info') ? 'warning' : 'minor'
}

/** Returns whether a program that starts often logs such an entry, and then works. */
function isPassing(entry: LogEntry): boolean {
  return !isError(entry) || isFailedCall(entry.fact) || retry.test(bounded(entry.text))
}
