/** Ranks the lines of a log by how likely each is the one that an engineer would read first. It knows no particular program. */
import { withoutFraming } from './log-framing.js'
import { bounded, factOf } from './facts.js'
import { type EntryKind, kindOf, levelOf, roleOf } from './kinds.js'
import { anyOf } from './phrases.js'
import type { TimedLine } from '../reads/logs.js'
import { isAboutUnit, isHarmless } from './milestones.js'
import { isNoise } from './noise.js'
import { exceptionLine, startOfPresent, statesCrash } from './crashes.js'
import { hasCause, isFrame } from './traces.js'

export interface ErrorLine extends TimedLine {
  /** The position in the log. */
  readonly at: number
  /** A line with a higher weight is more likely to be decisive. */
  readonly weight: number
  /** It is true if the error concerns a client or telemetry, if the program has handled it, or if working programs log it. */
  readonly isTolerated: boolean
  /** It is true for a line that is no error or warning, and only has one of their words. */
  readonly isFaint: boolean
}

/** Matches the words of an error. Unlike the pattern for the logs of live pods, it skips names such as failureThreshold. */
const complaint = anyOf(
  /(?<![\w./-])(?:errors?|err|fatal|panic|exception|fail(?:s|ed|ures?|ing)?|invalid|illegal|unknown|unrecognized|unexpected|unsupported)(?![\w/-]|\.\w)/,
  /\b(?:denied|refused|reject(?:s|ed)|forbidden|unauthori[sz]ed|cannot|can't|can not|could ?n[o']t|unable|unreachable|unavailable|exceeded|expired|corrupt\w*)\b/,
  /\b(?:no such|no matches|no space|no route|not (?:found|set|defined|exist|permitted|allowed|supported|ready|running|valid|available))\b/,
  /\b(?:doesn't|isn't|(?:is|are) (?:required|missing)|missing|must (?:be|have|not|specify)|out of memory|timed out|i\/o timeout|insufficient|mismatch|too (?:many|low|large|long))\b/,
  /\b(?:already (?:exists|in use|bound)|segmentation fault|killed|aborted|bad|wrong|incorrect|broken|malformed|conflict|violates|exceeds|too big|low on)\b/,
)
/** One word in quotes after a kind is a name, such as that of the Service "error". */
const quotedName = /(?<=\w )"[\w-]+"(?= \w)/g
/** Matches the reasons of Kubernetes and the error codes of POSIX. */
const reasonCode =
  /\b(?:OOMKilled|NotReady|Evicted|Unschedulable|Err[A-Z][a-z]\w+|Failed[A-Z]\w+|[A-Z][a-z]\w+(?:BackOff|Error|Failed|Failure)|Exited \([1-9]\d*(?=\))|(?:[Ee]xit(?:ed with)?|terminated with exit) [Cc]ode:? +[1-9]\d*|E(?:NO|CONN)[A-Z]+)\b/
/** Matches any other negation, which is the weakest sign of a problem. */
const negation = /\b(?:no|not|never|without)\b|n't\b|\btime-?out\b(?!\W{1,3}\d)/i

/** Matches a message that reports only that something went wrong, or that the program ends. */
const summary = anyOf(
  /\b(?:exit(?:ed|ing)?(?: with)? (?:status|code)|non-zero|exiting|aborting|shutting down|giving up|back-?off \S* ?restarting|CrashLoopBackOff)\b/,
  /\b(?:stack trace|traceback|complete log|for (?:more )?(?:details|information|help)|see (?:above|the))\b/,
  /\b(?:errors? (?:has |have )?occurred|failed to start\W*$|(?:run|startup|command|initialization|checks?) failed\W*$|process died|terminated unexpectedly|likely caused by\b|runtime error: invalid memory)/,
  // systemd's report, which has only the description of a unit.
  /^Failed to start [\w ():/-]+\.$/,
  // The last words of npm and Gunicorn, whatever their program has done.
  /^npm (?:ERR!|error) (?:code ELIFECYCLE|errno \d|path |command |Failed at the|This is probably not)|Worker failed to boot|Exception in worker process/,
)

/** Matches the end of a series of attempts that names no reason. The attempts have logged it. */
const givingUp = /(?:after \d+ (?:attempts|retries|tries)|(?:retries|attempts) (?:exceeded|exhausted|reached))\W*$/i

/** Matches a step that has failed, with at most a number as the reason. A failure makes the steps around it log such lines. */
const bareFailure = /\b(?:failed|aborted)(?:: -?\d+)?\W*$/i

/** Matches the end of a wait. The error that made the program wait says more. */
const timeout = /timed out waiting|deadline exceeded|context canceled/

/** A program prints its usage if its arguments are wrong. */
const usage = /^\s*[Uu]sage(?: of \S+)?:(?:\s|$)/

/** Matches the lines that are no output of a program: comments, lists of hints, settings, commands, and the sentences of a bug report. */
const notOutput = [
  /^\s*(?:#|\/\/|\+ |throw |raise |return |if |\$ )/,
  /(?:^|\s{2})- [A-Z][a-z]* [a-z]/,
  /^\s*(?:- )?[\w./-]+: *(?:\d+|true|false|""|\{\}|\[\])?$/,
  /(?:^|[.,] )(?:I|I'm|I've|[Mm]y|[Ww]e|But|When I|Here|This is|Any)\b(?!\d)/,
]

const severities = { crash: 6, exception: 5, error: 5, unleveled: 3.5, warning: 2.5, noise: 1, info: 0.5 }
/** A lighter line is only a warning or a summary. */
export const errorWeight: number = severities.unleveled
const bonuses = {
  /** The doctor can explain the line. */
  explained: 2,
  /** It names a reason, such as a denied permission. */
  reason: 1,
  /** It names no reason. */
  summary: -3,
  timeout: -0.5,
  bareFailure: -1,
  /** It is an exception whose cause follows. */
  wrapper: -1.5,
  tolerated: -2.5,
  /** The program kept working after it. */
  survived: -2.5,
  /** The last line gets all of this, and the first none. The cause of an exception follows the exception. */
  late: 1,
}
const toleratedKinds: ReadonlySet<EntryKind | undefined> = new Set<EntryKind>(['client', 'handled', 'telemetry'])
/** A shorter message cannot name a reason. */
const reasonWordsMin = 3
const continuationsMax = 6

/** Returns the error lines, the most decisive first. */
export function errorLinesOf(log: readonly TimedLine[], isExplained: (text: string) => boolean = () => false): readonly ErrorLine[] {
  const role = roleOf(log.map(({ text }) => text))
  const presentAt = startOfPresent(log)
  const errors = log.flatMap(({ ms, text: own }, at): ErrorLine | [] => {
    const severity = severityOf(bounded(own), isExplained)
    if (severity === undefined) return []
    const parts = withContinuation(own, log.slice(at + 1, at + 1 + continuationsMax))
    const text = parts.join(' ')
    const line = bounded(text)
    const recency = (at < presentAt ? bonuses.survived : 0) + (bonuses.late * (at + parts.length)) / log.length
    if (severity === severities.noise) return { ms, text, at, weight: severity + recency, isTolerated: true, isFaint: false }
    const isTolerated = toleratedKinds.has(kindOf(line, factOf(line), role))
    const bonus = bonusOf(line, isExplained) + (isTolerated ? bonuses.tolerated : 0) + (hasCause(log, at) ? bonuses.wrapper : 0) + recency
    return { ms, text, at, weight: severity + bonus, isTolerated, isFaint: severity === severities.info && !isExplained(line) }
  })
  return errors.filter((error) => error.at < log.length - 1 || !isCutRepetition(error, errors)).toSorted((a, b) => b.weight - a.weight)
}

/** Returns whether an earlier error starts as this one does, apart from its numbers, and then continues. */
function isCutRepetition({ text }: ErrorLine, errors: readonly ErrorLine[]): boolean {
  const wordsOf = (line: string): string => bounded(line).replace(/\d+/g, '')
  const words = wordsOf(text)
  return errors.map((each) => wordsOf(each.text)).some((other) => other.length > words.length && other.startsWith(words))
}

/** Returns undefined for a line that reports no problem. */
function severityOf(line: string, isExplained: (text: string) => boolean): number | undefined {
  if (isFrame(line) || isHarmless(line)) return undefined
  if (statesCrash(line)) return severities.crash
  if (isNoise(line)) return severities.noise
  if (exceptionLine.test(line)) return severities.exception
  const level = levelOf(withoutWrapper(line))
  if (level === 'error' || level === 'fatal') return severities.error
  if (usage.test(line)) return severities.warning
  if (notOutput.some((pattern) => pattern.test(line))) return undefined
  const isComplaint = complains(line) || namesReason(line) || isExplained(line)
  if (level === 'warning') return isComplaint || negation.test(line) ? severities.warning : severities.info
  if (level === 'info') return isComplaint ? severities.info : undefined
  if (isComplaint) return severities.unleveled
  return negation.test(line) ? severities.info : undefined
}

/** Returns whether a bounded line has the words of an error, whatever its level. */
export const complains = (line: string): boolean => complaint.test(line.replace(quotedName, '')) || reasonCode.test(line)

/** A build tool puts its own level before the lines of the program that it runs. */
const withoutWrapper = (line: string): string => line.replace(/^\[INFO\] (?:[\w-]+: )?(?=ERROR|FATAL|Error: )/, '')

/** A line that ends in a colon has its reason on the next line. */
function withContinuation(line: string, [next, ...rest]: readonly TimedLine[]): readonly string[] {
  const text = line.trim()
  return text.endsWith(':') && next && !isFrame(next.text) ? [text, ...withContinuation(next.text, rest)] : [text]
}

function bonusOf(line: string, isExplained: (text: string) => boolean): number {
  const message = withoutFraming(line)
  if (givingUp.test(message)) return bonuses.summary
  if (namesReason(line)) return bonuses.reason + (isExplained(line) ? bonuses.explained : 0)
  if (isExplained(line)) return bonuses.explained
  if (summary.test(message) || isAboutUnit(line) || isTooShort(message)) return bonuses.summary
  if (bareFailure.test(message)) return bonuses.bareFailure
  return timeout.test(message) ? bonuses.timeout : 0
}

/** The type of an exception and one word are enough, as in "KeyError: 'port'". */
const isTooShort = (message: string): boolean =>
  (message.match(/[a-z]{2,}/gi)?.length ?? 0) < reasonWordsMin && !/^\w+(?:Error|Exception): \S/.test(message)

const namesReason = (line: string): boolean => (factOf(line)?.kind ?? 'connection-timeout') !== 'connection-timeout'
