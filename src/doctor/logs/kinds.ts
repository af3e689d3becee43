/** Decides whose problem a line of a log reports. It knows common log formats. A line that it does not recognize is "other". */
import type { Container } from '../../api/types/core-v1.js'
import type { LogFact } from './facts.js'
import { anyOf, errorPattern, housekeeping, retry } from './phrases.js'

/**
 * - `failedWork`: a request or another unit of work has failed. An `error` can also come from a background task.
 * - `client`: the server has rejected or lost a client.
 * - `handled`: a retry or a fallback has dealt with the error.
 */
export type EntryKind = 'fatal' | 'failedWork' | 'error' | 'warning' | 'client' | 'telemetry' | 'handled' | 'success' | 'other'

type Level = 'fatal' | 'error' | 'warning' | 'info'

const levelNames = 'fatal|ftl|panic|emerg|critical|crit|severe|error|erro?|warning|warn|wrn|info?|debug|dbg|trace|notice|note'
/** A field of JSON or logfmt decides, because the message can quote another level. The numbers are pino's, and "s" is MongoDB's. */
const levelField = new RegExp(String.raw`(?:level|levelname|lvl|severity|"s)"?[=:] ?"?(${levelNames}|[1-6]0\b|[fewi]\b)`, 'i')
/** The single letters are those of klog and of older releases of etcd. A level after "failed: " belongs to the server whose error the line quotes. */
const levelWord = new RegExp(
  String.raw`^[FEWI](?=\d{4} )|(?<=\.\d{6} )[CEWNID](?= \| )|(?<=\[)(?:alert|ALERT)(?=\])|\b(?<!(?:failed|Error|Exception): )(?:${levelNames.toUpperCase()})\b(?!=)|(?<=^|[[\t:])(?:${levelNames}|Fatal|Error|Warning|Note)(?=[\]\t:]| error)`,
)

const levelName = (line: string): string | undefined => levelField.exec(line)?.[1] ?? levelWord.exec(line)?.[0]

/** Returns the level that a line states, if any. */
export function levelOf(line: string): Level | undefined {
  const name = levelName(line)?.toLowerCase()
  if (!name) return undefined
  if (/^(?:[fp6]|em|critical)/.test(name)) return 'fatal'
  if (/^[aesc5]/.test(name)) return 'error'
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
/** Recognizes an access log by the client's address at its start, because a scanner's request may have no method. */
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
/** Matches the mistakes of a database's clients. The server and its clients log them in the same words. */
const badStatement =
  /authentication failed|access denied|WRONGPASS|NOAUTH|pg_hba|does not exist|duplicate key|violates|syntax error|frontend protocol|user name specified|canceling|terminating connection|client lost|permitted to log in|not serialize|deadlock|system is starting/i
const telemetry = anyOf(
  /\b(?:traces|spans?(?![_.-]?id|"?[=:])|tracing|otlp|otel|jaeger|zipkin|statsd|sentry|datadog)\b|telemetry/,
  /(?:export|push|send|report|flush|upload)\w* (?:\w+ )?(?:metrics|analytics|usage)|metrics (?:export|push)|(?:update|version) check|check for update/,
  // Kubernetes records events only as far as it can.
  /\bevents(?:\.events\.k8s\.io)? is forbidden|Server rejected event/,
)
export const tolerated = anyOf(
  /\b(?:optional|ignor|skipp|continuing|falling back|disabling|non-?(?:fatal|critical)|deprecat)|(?:using|serving) (?:the )?(?:cached|stale|default|fallback)/,
  /object has been modified|too old resource version|revision has been compacted/,
)

/** The container's job, on which the meaning of some errors depends. */
export interface Role {
  readonly isDatabase: boolean
  readonly isCollector: boolean
}

const postgresLine = /LOG: {2}|^\d{4}-\S+ \S+ [A-Z]+ \[\S+\] (?:\S+@\S+ )?(?:FATAL|ERROR): /
const databasePorts: ReadonlySet<number> = new Set([1433, 3306, 5432, 5672, 6379, 6432, 9092, 27017])

export function roleOf(log: readonly string[], { image = '', ports = [], command }: Partial<Container> = {}): Role {
  // A database's image with another command is usually a client.
  const runsDatabase = !command && /\b(?:postgres(?:ql)?|mysql|mariadb|mongo(?:db)?|redis)(?:[:@]|$)/.test(image)
  return {
    isDatabase: runsDatabase || ports.some((port) => databasePorts.has(port.containerPort)) || log.some((line) => postgresLine.test(line)),
    isCollector: /collector|otelcol|jaeger|zipkin/.test(image),
  }
}

/** A line, with the traits that several rules need. Most lines match an early rule, so the later rules test their own patterns. */
interface Line extends Role {
  readonly text: string
  /** The text without the record of an access log. */
  readonly ownWords: string
  readonly fact: LogFact | undefined
  readonly level: Level | undefined
  /** The HTTP status, or NaN, for which every comparison is false. */
  readonly status: number
  readonly isSevere: boolean
  readonly isServerError: boolean
  /** True if nothing shows that the container has failed a request or is the caller. */
  readonly isInbound: boolean
  readonly hasErrorWord: boolean
  /** True if the line reports no problem. */
  readonly isRoutine: boolean
}

/** Leaves out 501 and 505, with which servers respond to requests that they do not understand. */
const serverErrors: ReadonlySet<number> = new Set([500, 502, 503, 504, 507])

function traitsOf(text: string, fact: LogFact | undefined, { isDatabase, isCollector }: Role): Line {
  const ownWords = text.replace(accessRecord, '')
  const level = levelOf(text)
  const status = Number(statusPattern.exec(text)?.[1])
  const isSevere = level === 'error' || level === 'fatal'
  const isServerError = serverErrors.has(status) || grpcFailure.test(text)
  const isInbound = !isServerError && !outbound.test(ownWords)
  const hasErrorFact = fact !== undefined && fact.kind !== 'already-exists'
  const hasErrorWord = status >= 400 || hasErrorFact || errorPattern.test(text.replace(harmless, '').replace(housekeeping, ''))
  const isRoutine = !isSevere && !isServerError && (status < 400 || level === 'info' || !hasErrorWord)
  return { text, ownWords, fact, level, status, isSevere, isServerError, isInbound, hasErrorWord, isRoutine, isDatabase, isCollector }
}

export interface KindRule {
  readonly name: string
  /** Undefined drops the line from the entries of its log. */
  readonly kind: EntryKind | undefined
  when(line: Line): boolean
}

/** The first rule that matches a line decides. A line that matches none is an error. */
export const kindRules: readonly KindRule[] = [
  {
    name: 'the server rejected a request',
    kind: 'client',
    when: (line) => line.status >= 400 && line.isInbound && request.test(line.text) && !/failed|cannot/.test(line.ownWords),
  },
  {
    name: 'an access log has a rejection',
    kind: 'client',
    when: (line) => line.status >= 400 && !line.isServerError && fromAddress.test(line.text),
  },
  // Many broken applications still pass their health checks, so those are no sign of work.
  { name: 'a health check passed', kind: undefined, when: (line) => line.isRoutine && healthCheck.test(line.text) },
  { name: 'a request succeeded', kind: 'success', when: (line) => line.isRoutine && line.status < 400 },
  { name: 'other work succeeded', kind: 'success', when: (line) => line.isRoutine && !line.hasErrorWord && success.test(line.text) },
  {
    name: 'debug output',
    kind: undefined,
    when: (line) => line.isRoutine && line.level === 'info' && /debug|dbg|trace/i.test(levelName(line.text) ?? ''),
  },
  { name: 'any other routine line', kind: 'other', when: (line) => line.isRoutine },
  // A database logs only a warning when it rejects a client for lack of connections.
  {
    name: 'a database has no free connection',
    kind: 'error',
    when: (line) => line.fact?.kind === 'too-many-connections' && line.level === 'warning',
  },
  { name: 'a client hung up or misbehaved', kind: 'client', when: (line) => !line.isServerError && lostClient.test(line.text) },
  {
    name: 'the server rejected a named client',
    kind: 'client',
    when: (line) => line.isInbound && rejection.test(line.text) && namesClient.test(line.text),
  },
  {
    name: 'a database rejected a statement',
    kind: 'client',
    when: (line) => line.isInbound && line.isDatabase && badStatement.test(line.text),
  },
  { name: 'the program crashed', kind: 'fatal', when: (line) => line.level === 'fatal' || crash.test(line.text) },
  {
    name: 'the server failed a request',
    kind: 'failedWork',
    when: ({ text, isServerError }) => isServerError && request.test(text) && !outbound.test(text) && !retry.test(text),
  },
  {
    name: 'an error made the program skip work',
    kind: 'error',
    when: ({ text, isSevere }) => isSevere && /\bskipp/i.test(text) && work.test(text),
  },
  { name: 'the program tolerated an error', kind: 'handled', when: (line) => tolerated.test(line.text) },
  { name: 'telemetry was lost', kind: 'telemetry', when: (line) => !line.isCollector && telemetry.test(line.text) },
  { name: 'a warning', kind: 'warning', when: (line) => line.level === 'warning' },
  { name: 'the program tries again', kind: 'error', when: (line) => retry.test(line.text) },
  // A user's mistake and a broken application can cause the same rejection, so only its frequency tells them apart.
  { name: 'the server rejected an unnamed client', kind: 'error', when: (line) => line.isInbound && rejection.test(line.text) },
  {
    name: 'a unit of work failed',
    kind: 'failedWork',
    when: ({ text, isServerError }) => isServerError || request.test(text) || work.test(text),
  },
]

/** Returns the rule that classifies a line. */
export function kindRuleOf(text: string, fact: LogFact | undefined, role: Role): KindRule | undefined {
  const line = traitsOf(text, fact, role)
  return kindRules.find((rule) => rule.when(line))
}

/** Returns undefined for debug output and for a health check that passes. */
export function kindOf(text: string, fact: LogFact | undefined, role: Role): EntryKind | undefined {
  const rule = kindRuleOf(text, fact, role)
  return rule ? rule.kind : 'error'
}

/** A request that a server has logged with its status. */
export interface LoggedRequest {
  readonly path: string
  readonly status: number
}

export function requestOf(line: string): LoggedRequest | undefined {
  const path = /(?:\b(?:GET|HEAD|POST|PUT|PATCH|DELETE) +"?|(?:path|ur[il])"?[=:] ?"?)(\/[^\s"?]*)/.exec(line)?.[1]
  const status = path && statusPattern.exec(line)?.[1]
  return path && status ? { path, status: Number(status) } : undefined
}
