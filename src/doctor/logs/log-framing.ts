/** Removes what a logger adds to a message: colors, times, levels, source locations, and the other fields of JSON and logfmt. */
import { stripVTControlCharacters } from 'node:util'
import { isRecord } from '../../base/record.js'
import { bounded } from './facts.js'
import { jsonIn } from '../objects/parsing.js'

const clock = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d{1,9})?`
const isoTime = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d[T ])?${clock}(?:Z| ?[+-]\d\d:?\d\d| UTC| GMT)?`
const wordTime = String.raw`(?:[A-Z][a-z]{2},? ){1,2} ?\d\d?,? (?:\d{4} )?${clock}(?: [A-Z]{2,4}| \d{4}){0,2}`
const level = 'trace|debug|verbose|info|notice|warn|warning|error|severe|crit|critical|emerg|fatal'

const prefixes: readonly RegExp[] = [
  // The headers of klog, the journal and the CRI.
  /^[EFIW]\d{4} \S+ +\d+ \S+\] /,
  new RegExp(String.raw`^(?:${wordTime}|${isoTime}) [\w.-]+ [\w.@-]+\[\d+\]: `),
  /^std(?:out|err) [FP] /,
  // The headers of Spring, PostgreSQL, nginx and Redis, which name only the process or the logger.
  /^(?:[A-Z]+ \d+ --- .{0,200}? : |(?:[A-Z]{3,4} )?\[\d+\] |\[\w+\] \d+#\d+: (?:\*\d+ )?|\d+:[A-Z] \d\d \w{3} \d{4} [\d:.]+ . )/,
  new RegExp(String.raw`^[[<]?(?:${isoTime}|${wordTime})[\]>]?:?\s+(?:[-|] )?`),
  new RegExp(String.raw`^(?:[[<] ?(?:${level}) {0,2}[\]>]:?\s|(?:${level})(?::\s|\t))`, 'i'),
  // A level in capitals needs no separator, but in "ERROR 1045 (28000)" it is a part of MySQL's message.
  new RegExp(String.raw`^(?:(?:${level.toUpperCase()}) +(?:[-|] )?(?![\d ])|(?:ERRO|FATA|WARN)\[\d+\] )`),
  /^[\w./@-]+\.go:\d+:?\s/,
]
const prefixesMax = 8

const quotedText = String.raw`"(?:[^"\\]|\\.)*"`
/** Matches a field of logfmt, or the quoted message with which a structured line of klog starts. */
const field = new RegExp(String.raw`(?:([\w.@-]+)=(${quotedText}|\S*)|^(${quotedText}))(?: +|$)`, 'gy')

/** The fields that say what an error is about, which a structured message leaves out. */
const subjectFields = ['path', 'address', 'addr', 'endpoint', 'url', 'flag']

/** Returns the message of a log line, followed by its error if that has a field of its own. Any other text stays as it is. */
export function withoutFraming(line: string): string {
  let text = stripVTControlCharacters(line).trim()
  for (let round = 0; round < prefixesMax; round++) {
    // A message can be another program's whole line, as in the JSON files of Docker.
    const prefix = prefixes.find((each) => each.test(text))
    const inner = (prefix ? text.replace(prefix, '') : messageIn(text)).trim()
    if (!inner) break
    text = inner
  }
  return text
}

/** Returns "" unless the text is a structured entry with a message or an error. */
function messageIn(text: string): string {
  const entry = text.startsWith('{') ? jsonIn(text) : undefined
  const fields = isRecord(entry) ? entry : fieldsIn(bounded(text))
  const { log, msg = log, message = msg, err, error = err } = fields
  const parts = [message, isRecord(error) ? error.message : error].filter(isText)
  const subjects = subjectFields.map((name) => fields[name]).filter(isText)
  const subject = subjects.find((value) => !parts.some((part) => part.includes(value)))
  return parts.map((part, at) => (at === 0 && subject ? `${part} (${subject})` : part)).join(': ')
}

const isText = (value: unknown): value is string => typeof value === 'string' && value !== ''

function fieldsIn(text: string): Record<string, unknown> {
  const fields = [...text.matchAll(field)]
  // A sentence can start with a quoted word or an assignment, so most of the text must consist of fields.
  if (fields.length < 2 || fields.reduce((sum, [all]) => sum + all.length, 0) < text.length / 2) return {}
  return Object.fromEntries(fields.map(([, name = 'msg', value, message = '']) => [name, unquoted(value ?? message)]))
}

/** Go also writes escapes that JSON lacks, such as \x00. */
const unquoted = (value: string): unknown => (value.startsWith('"') ? (jsonIn(value) ?? value.slice(1, -1).replaceAll('\\"', '"')) : value)
