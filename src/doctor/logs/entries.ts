/** Folds the lines of a log into entries, so that a stack trace counts once, and classifies each entry. */
import type { TimedLine } from '../reads/logs.js'
import { bounded, factOf, factOfAll, isFailedCall, isUnreachable, type LogFact } from './facts.js'
import { type EntryKind, kindOf, levelOf, type Role } from './kinds.js'
import { anyOf, retry } from './phrases.js'
import { errorSignature } from './signature.js'

/** A line of a log, with its stack trace. `text` is the innermost exception, if there is one. */
export interface LogEntry extends TimedLine {
  readonly kind: EntryKind
  readonly fact?: LogFact | undefined
}

/** Returns whether the entry is an error of the container itself. */
export const isError = ({ kind }: LogEntry): boolean => kind === 'fatal' || kind === 'failedWork' || kind === 'error'
/** Returns whether the entry is an error or a warning of the container itself. */
export const isTrouble = (entry: LogEntry): boolean => isError(entry) || entry.kind === 'warning'
export const isSuccess = ({ kind }: LogEntry): boolean => kind === 'success'
/** Returns whether the entry reports no problem at all. */
export const isRoutine = ({ kind }: LogEntry): boolean => kind === 'success' || kind === 'other'

/** Matches the name of a thread in which Tomcat or Jetty handles requests. */
const requestThread = /\d-exec-\d+\]|\[qtp\d+-\d+\]/
/** Returns whether the entry belongs to a request or another unit of work, whatever its outcome. */
export const isWork = ({ kind, text }: LogEntry): boolean => kind === 'success' || kind === 'failedWork' || requestThread.test(text)

/** Matches a frame of a stack trace. */
export const frame = anyOf(
  // Java, Node.js and .NET.
  /^\s+(?:at |\.\.\. \d+ )|^\s*--- End of /,
  // Python and PHP.
  /^\s+(?:File "|[~^]+$)|^#\d+ |^Stack trace:$/,
  // Ruby.
  /^\s+from \S+:\d|^\S+(?: \(\S+\) \S+)?\.rb:\d+:in \S[^:]*$/,
  // Go.
  /^\s+\/\S+:\d|^[\w./-]+(?:\(\*\w+\)[\w.]+)?\((?:[\s{}?.,]|0x[\da-f]+)*\)$/,
)
const continuation =
  /^(?! ?[A-Z]{4,5} |\s*\[?\d{4}-\d\d-\d\d)(?:\s|[})\]]+$|goroutine \d|created by |[\w./*()-]+\(.*\)$|During handling|The above exception)|\b(?:DETAIL|HINT|STATEMENT): {2}/
const exception = /^[\w.$]+(?:Error|Exception)\b/
const cause = /^\s*(?:Caused by: |\[?cause\]?: |---> )/
/** Matches the causes that Rust, gRPC and Python's exception groups list under an error. */
const listedCause = /^(?:Caused by:$|\s+(?:\d+: |details = |\| \w))/
/** Go writes the location of a frame on the line after its function. */
const goLocation = /^\t\S+\.go:\d+/
const traceback = /^Traceback \(/
/** .NET writes the level and the category on one line, and the message on the next. */
const dotnetHeader = /^(?:info|warn|fail|crit|dbug|trce): \S+\[\d+\]$/
const recovery = /\b(?:(?:re)?connected|established|recovered|restored|succeeded)\b|\b(?:after \d+ (?:retr|attempt)|on (?:retry|attempt))/i
/** A program writes all lines of a stack trace within this time. */
const traceMs = 1_000
const timeOrId = /\d\d:\d\d:\d\d[\d.,]*|[\da-f-]{8,}/g

interface Folded {
  readonly ms: number
  /** The first line, and then each exception of its stack trace. */
  readonly messages: string[]
  hasFrames?: boolean
}

function folded(log: readonly TimedLine[]): readonly Folded[] {
  const result: Folded[] = []
  for (const [at, { ms, text }] of log.entries()) {
    const last = result.at(-1)
    const isRecent = last !== undefined && ms - last.ms < traceMs
    const next = log[at + 1]?.text ?? ''
    if (last && (frame.test(text) || (goLocation.test(next) && !text.includes(' ')))) last.hasFrames = true
    else if (isRecent && isPartOf(last, text, log[at - 1]?.text ?? '', next)) last.messages.push(text.trim())
    else if (!continuation.test(bounded(text)) || cause.test(text)) result.push({ ms, messages: [text] })
  }
  return result
}

/** Returns whether a line is an exception or a message that belongs to the entry. */
function isPartOf({ messages, hasFrames }: Folded, line: string, before: string, after: string): boolean {
  const latest = messages.at(-1) ?? ''
  if (cause.test(line) || dotnetHeader.test(latest)) return true
  if (traceback.test(latest)) return !/^\s/.test(line)
  if (listedCause.test(line) || before === 'Caused by:') return true
  if (traceback.test(line) && /^(?:During handling|The above exception)/.test(before)) return true
  const isAfterException = exception.test(latest) || cause.test(latest)
  if (exception.test(line) || traceback.test(line)) return !hasFrames && !isAfterException && levelOf(bounded(latest)) !== 'info'
  // The message of an exception can continue on the line before its first frame.
  return isAfterException && before === latest && frame.test(after)
}

function entryOf({ ms, messages, hasFrames }: Folded, role: Role): LogEntry | undefined {
  const [head = '', ...exceptions] = messages
  const fact = exceptions.length > 0 ? factOfAll(messages) : factOf(head)
  const kind = traceback.test(head) ? 'error' : kindOf(bounded(head), fact, role)
  const text = exceptions.findLast((each) => factOf(each)) ?? exceptions.at(-1)
  if (text === undefined) return kind && { ms, text: head, kind, fact }
  const inner = kindOf(bounded(text), fact, role)
  // Frameworks log some failed calls with the level "info", so a stack trace with such a cause overrules the level.
  const isUnderstated =
    (kind === 'other' || kind === 'success' || !kind) && (levelOf(head) !== 'info' || (hasFrames && isUnreachable(fact)))
  const result = isUnderstated || inner === 'client' || inner === 'fatal' ? inner : kind
  return result && { ms, text, kind: result, fact }
}

/** Returns the entries of a log, without debug output and the health checks that pass. */
export function entriesOf(log: readonly TimedLine[], role: Role): readonly LogEntry[] {
  // Most lines repeat a routine one with another time and other IDs, and the rules take far longer than finding that out.
  const routineKinds = new Map<string, EntryKind | undefined>()
  const entries = folded(log).flatMap((each): LogEntry | [] => {
    const [text = '', exception] = each.messages
    if (exception !== undefined) return entryOf(each, role) ?? []
    const wording = text.replace(timeOrId, '0')
    const kind = routineKinds.get(wording)
    if (routineKinds.has(wording)) return kind ? { ms: each.ms, text, kind, fact: undefined } : []
    const entry = entryOf(each, role)
    if (!entry || (isRoutine(entry) && !entry.fact)) routineKinds.set(wording, entry?.kind)
    return entry ?? []
  })
  return withRecoveries(entries)
}

/** Marks the retries that end in a recovery, and the connection errors that never return after one. */
function withRecoveries(entries: readonly LogEntry[]): readonly LogEntry[] {
  const recoveredAt = entries.findLastIndex((entry) => isRoutine(entry) && recovery.test(entry.text) && !/\bnot\b/.test(entry.text))
  if (recoveredAt < 0) return entries
  const later = entries.slice(recoveredAt).filter(isTrouble)
  const unresolved = new Set(later.map(({ text }) => errorSignature(text)))
  const isResolved = ({ text, fact, kind }: LogEntry): boolean =>
    retry.test(text) || (isFailedCall(fact) && kind !== 'failedWork' && !unresolved.has(errorSignature(text)))
  return entries.map((entry, at) => (at < recoveredAt && isTrouble(entry) && isResolved(entry) ? { ...entry, kind: 'handled' } : entry))
}
