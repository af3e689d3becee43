/**
 * Says what each entry of a working container's log reports, and whose problem it is. It knows common log formats and English phrases.
 * An entry that it does not recognize is neither an error nor a success.
 */
import { stripVTControlCharacters } from 'node:util'
import type { Container } from '../api/types/core-v1.js'
import type { TimedLine } from './cluster-view.js'
import { anyOf, errorPattern, retry, unreachable } from './error-patterns.js'
import { errorSignature } from './error-signature.js'
import { asKlogText } from './json-log.js'

/**
 * - `failedWork`: a request or another unit of work has failed. An `error` can also come from a background task.
 * - `client`: the server has rejected or lost a client.
 * - `handled`: a retry or a fallback has dealt with the error.
 */
export type EntryKind = 'fatal' | 'failedWork' | 'error' | 'warning' | 'client' | 'telemetry' | 'handled' | 'success' | 'other'

/** A line of a log, with its stack trace. `text` is the innermost exception, if there is one. */
export interface LogEntry extends TimedLine {
  readonly kind: EntryKind
  /** The positions of its lines in the log. */
  readonly lines: readonly number[]
}

type Level = 'fatal' | 'error' | 'warning' | 'info'

/** Bounds the work of the patterns. */
const lengthMax = 1_000

const levelNames = 'fatal|ftl|panic|emerg|critical|crit|severe|error|erro?|warning|warn|wrn|info?|debug|dbg|trace|notice|note'
/** A field of JSON or logfmt decides, because the message can quote another level. The numbers are pino's, and "s" is MongoDB's. */
const levelField = new RegExp(String.raw`(?:level|levelname|lvl|severity|"s)"?[=:] ?"?(${levelNames}|[1-6]0\b|[fewi]\b)`, 'i')
/** A level after "failed: " belongs to the server whose error the line quotes. */
const levelWord = new RegExp(
  String.raw`^[FEWI](?=\d{4} )|\b(?<!(?:failed|Error|Exception): )(?:${levelNames.toUpperCase()})\b(?!=)|(?<=^|[[\t:])(?:${levelNames}|Fatal|Error|Warning|Note)(?=[\]\t:]| error)`,
)

/** Returns the level that a line states, if any. */
export function levelOf(line: string): Level | undefined {
  const name = (levelField.exec(line)?.[1] ?? levelWord.exec(line)?.[0])?.toLowerCase()
  if (!name) return undefined
  if (/^(?:[fp6]|em|critical)/.test(name)) return 'fatal'
  if (/^[esc5]/.test(name)) return 'error'
  return /^[w4]/.test(name) ? 'warning' : 'info'
}

const request = /\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)\b/
/** The places of an HTTP status: in the formats of nginx and Envoy, of HAProxy and of Gin, in a field, and after a path. */
const statusPattern =
  /(?:" | (?=\d+ \+?\d+ - - )|\| (?=\d+ \|)|(?:status|code)\W{1,3}|HTTP(?:\/[\d.]+)? |(?:GET|HEAD|POST|PUT|PATCH|DELETE) \S+ (?:[-=>]+ )?)([1-5]\d\d)(?![\w.]| ms| bytes)/i
const grpcFailure = /code\W{1,3}(?:Unavailable|Internal|DeadlineExceeded|DataLoss)\b/
const healthCheck = /kube-probe|\/(?:health|ready|readi|live|ping|metrics)\w*|health ?check|heartbeat/i
/** Counts of zero and settings such as "timeout=30s". */
const harmless =
  /(?:errors?|fatal|fail\w*)"?[=:] ?(?:0\b|null|<?nil|false|"")|\b(?:0|no) ?(?:error|fail)|timeout"?[=:] ?"?\d+[a-z]*(?![\w.])/gi
const success =
  /\b(?:succe(?:ss|ed)\w*|ok|completed?|processed|handled|served|finished|done|synced|reconciled|delivered|sent|saved|stored|published|committed|consumed)\b/i
const work = /\b(?:requests?|orders?|payments?|checkout|transactions?|jobs?|messages?|query|process|processing)\b(?!"?[=:]"|": |[=.-])/i
const crash = /^Exception in thread "main"|OutOfMemoryError|^Segmentation fault/

/** Signs that the container is the caller, so that a rejection is its own problem. */
const outbound =
  /upstream(?![_"])|\bdial\b|connect(?:ing|ion)? to\b(?! client)|\bcall|returned|respon(?:ded|se from)|\w "?https?:\/\/|serviceaccount|\/apis\/|\/api\/v1\/(?:namespaces|nodes|pods)/i
/** The rest of a line of an access log. Its path and referrer are the client's words. */
const accessRecord = /"[A-Z]+ \/\S* HTTP\/[\d.]+" \d{3}.*/
/** An access log starts with the client's address. A scanner's request may have no method. */
const fromAddress = /^(?:\S+\[\d+\]: )?[\da-f]*[.:][\da-f.:]+ (?:- \S+ )?\[/
const lostClient = anyOf(
  /handshake error from|SSL handshake failure|while SSL handshaking|failed authentication with|InvalidReceiveException/,
  /client (?:prematurely |has )?(?:closed|disconnected|aborted|sent|intended|timed out|denied)|ClientAbort|context canceled/,
  /forbidden by rule|limiting (?:requests|connections)|(?:no such file|is not found|is forbidden).*client: |\*\d+ open\(\).*no such file/,
  /startup packet|data (?:from|to) client|communication packets|accepting a client|security attack|\[preauth\]|kex_exchange/,
  /finished \w+ call.*code\W{1,3}(?:NotFound|InvalidArgument|Unauthenticated|Canceled|AlreadyExists)/,
  /code 40\d, message|invalid HTTP(?:_HOST| request| method)|error parsing HTTP request|not found: \/|no route matches/,
)
const rejection =
  /unauthori[sz]ed|unauthenticated|forbidden|(?<!permission )denied|reject|declined|invalid|malformed|expired|bad request|not found|mismatch|rate limit|(?:login|auth\w*|validation) fail|failed (?:login|password)|broken pipe|reset by peer/i
const namesClient = /\b(?:from|client|remote|ip)(?:_?(?:ip|addr))?\W{1,4}\d+\.\d+\.\d|\bfrom client\b/i
/** A database logs the mistakes of its clients in the words in which the clients log them. */
const badStatement =
  /authentication failed|access denied|WRONGPASS|NOAUTH|pg_hba|does not exist|duplicate key|violates|syntax error|frontend protocol|user name specified|canceling|terminating connection|client lost|permitted to log in|not serialize|deadlock|system is starting/i
const telemetry = anyOf(
  /\b(?:traces|spans?(?![_.-]?id|"?[=:])|tracing|otlp|otel|jaeger|zipkin|statsd|sentry|datadog)\b|telemetry/,
  /(?:export|push|send|report|flush|upload)\w* (?:\w+ )?(?:metrics|analytics|usage)|metrics (?:export|push)|(?:update|version) check|check for update/,
)
const tolerated = anyOf(
  /\b(?:optional|ignor|skipp|continuing|falling back|disabling|non-?(?:fatal|critical)|deprecat)|(?:using|serving) (?:the )?(?:cached|stale|default|fallback)/,
  /object has been modified|too old resource version|revision has been compacted/,
)
const recovery = /\b(?:(?:re)?connected|established|recovered|restored|succeeded)\b|\b(?:after \d+ (?:retr|attempt)|on (?:retry|attempt))/i
const stackLine =
  /^(?:\s|$|[})\]]+$|goroutine \d|created by |[\w./*()-]+\(.*\)$|During handling|The above exception)|\b(?:DETAIL|HINT|STATEMENT): {2}/
const exceptionLine = /^(?:Caused by: |Traceback \(|[\w.$]+(?:Error|Exception)\b)/

/** The meaning of some errors depends on the container's job. */
interface Role {
  readonly isDatabase: boolean
  readonly isCollector: boolean
}

const postgresLine = /LOG: {2}|^\d{4}-\S+ \S+ [A-Z]+ \[\S+\] (?:\S+@\S+ )?(?:FATAL|ERROR): /
const databasePorts: ReadonlySet<number> = new Set([1433, 3306, 5432, 5672, 6379, 6432, 9092, 27017])

function roleOf(log: readonly TimedLine[], { image = '', ports = [], command }: Partial<Container> = {}): Role {
  // A database's image with another command is usually a client.
  const runsDatabase = !command && /\b(?:postgres(?:ql)?|mysql|mariadb|mongo(?:db)?|redis)(?:[:@]|$)/.test(image)
  return {
    isDatabase:
      runsDatabase || ports.some((port) => databasePorts.has(port.containerPort)) || log.some(({ text }) => postgresLine.test(text)),
    isCollector: /collector|otelcol|jaeger|zipkin/.test(image),
  }
}

/** Returns undefined for a health check that passes, which many broken applications still answer. */
function kindOf(line: string, role: Role): EntryKind | undefined {
  const level = levelOf(line)
  const status = Number(statusPattern.exec(line)?.[1])
  const isSevere = level === 'error' || level === 'fatal'
  // Servers respond with 501 and 505 to requests that they do not understand.
  const isServerError = [500, 502, 503, 504, 507].includes(status) || grpcFailure.test(line)
  const isInbound = !isServerError && !outbound.test(line.replace(accessRecord, ''))
  if (status >= 400 && isInbound && request.test(line) && !/failed|cannot/.test(line.replace(accessRecord, ''))) return 'client'
  if (status >= 400 && !isServerError && fromAddress.test(line)) return 'client'
  const words = line.replace(harmless, '')
  const hasErrorWord = status >= 400 || errorPattern.test(words) || unreachable.test(words)
  if (!isSevere && !isServerError && (status < 400 || level === 'info' || !hasErrorWord)) {
    if (healthCheck.test(line)) return undefined
    return status < 400 || (success.test(line) && !hasErrorWord) ? 'success' : 'other'
  }
  if (lostClient.test(line) && !isServerError) return 'client'
  if (isInbound && ((rejection.test(line) && namesClient.test(line)) || (role.isDatabase && badStatement.test(line)))) return 'client'
  if (level === 'fatal' || crash.test(line)) return 'fatal'
  if (isServerError && request.test(line) && !outbound.test(line) && !retry.test(line)) return 'failedWork'
  if (tolerated.test(line)) return isSevere && work.test(line) && /skipp/i.test(line) ? 'error' : 'handled'
  if (telemetry.test(line) && !role.isCollector) return 'telemetry'
  if (level === 'warning') return 'warning'
  // A user's mistake and a broken application can cause the same rejection, so only its frequency tells them apart.
  const mayBeNormal = retry.test(line) || (isInbound && rejection.test(line))
  return !mayBeNormal && (isServerError || request.test(line) || work.test(line)) ? 'failedWork' : 'error'
}

/** Returns whether the entry is an error of the container itself. */
export const isError = ({ kind }: LogEntry): boolean => kind === 'fatal' || kind === 'failedWork' || kind === 'error'
/** Returns whether the entry is an error or a warning of the container itself. */
export const isTrouble = (entry: LogEntry): boolean => isError(entry) || entry.kind === 'warning'
/** Returns whether the entry reports no problem at all. */
export const isRoutine = ({ kind }: LogEntry): boolean => kind === 'success' || kind === 'other'

/** Returns the entries of a log, without the health checks that pass. Lines without a time get the time 0. */
export function entriesOf(lines: readonly (TimedLine | string)[], container?: Container): readonly LogEntry[] {
  const log = lines.map((line) => (typeof line === 'string' ? { ms: 0, text: line } : line))
  const role = roleOf(log, container)
  const entries: LogEntry[] = []
  for (const [at, line] of log.entries()) {
    const text = stripVTControlCharacters(asKlogText(line.text).slice(0, lengthMax))
    const last = entries.at(-1)
    const isCause = last !== undefined && line.ms - last.ms < 1_000 && continuesException(last, text)
    if (isCause || (stackLine.test(text) && !/^ ?[A-Z]{4,5} /.test(text))) {
      if (last) entries[entries.length - 1] = { ...(isCause ? withCause(last, text, role) : last), lines: [...last.lines, at] }
      continue
    }
    const kind = text.startsWith('Traceback (') ? 'error' : kindOf(text, role)
    if (kind) entries.push({ ms: line.ms, text, kind, lines: [at] })
  }
  return withRecoveries(entries)
}

function continuesException(last: LogEntry, line: string): boolean {
  if (last.text.startsWith('Traceback (')) return !stackLine.test(line)
  return !isRoutine(last) && exceptionLine.test(line) && (line.startsWith('Caused by') || !exceptionLine.test(last.text))
}

function withCause(entry: LogEntry, text: string, role: Role): LogEntry {
  const kind = kindOf(text, role)
  return { ...entry, text, kind: kind === 'client' || kind === 'fatal' ? kind : entry.kind }
}

/** Marks the retries that end in a recovery, and the connection errors that never return after one. */
function withRecoveries(entries: readonly LogEntry[]): readonly LogEntry[] {
  const unresolved = new Set<string>()
  let hasRecovered = false
  const newestFirst = entries.toReversed().map((entry): LogEntry => {
    hasRecovered ||= isRoutine(entry) && recovery.test(entry.text) && !/\bnot\b/.test(entry.text)
    if (!isTrouble(entry)) return entry
    if (hasRecovered && retry.test(entry.text)) return { ...entry, kind: 'handled' }
    if (!unreachable.test(entry.text) || entry.kind === 'failedWork') return entry
    const signature = errorSignature(entry.text)
    if (!hasRecovered) unresolved.add(signature)
    return unresolved.has(signature) ? entry : { ...entry, kind: 'handled' }
  })
  return newestFirst.reverse()
}

/** The lines of a log, and the entries that they form. */
export interface ClassifiedLog {
  readonly lines: readonly string[]
  readonly entries: readonly LogEntry[]
}

/** Returns those of a log's last `count` lines that are not about a client's mistake or a handled error. */
export function unresolvedLines(log: ClassifiedLog, count: number): readonly string[] {
  const noise = new Set(log.entries.flatMap(({ kind, lines }) => (kind === 'client' || kind === 'handled' ? lines : [])))
  return log.lines.filter((line, at) => at >= log.lines.length - count && !noise.has(at) && !tolerated.test(line))
}
