/**
 * Finds passwords by the syntax around them, because a connection string often comes from a Secret that the doctor has not read. A program
 * logs such a string when it cannot parse it, so the password may have any character, and the string may end in the middle of it.
 */
import { isIP } from 'node:net'
import { secretWord } from './redact.js'
import { groupSpans, type Span } from './spans.js'

const passwordMax = 128
const host = String.raw`(?:\[[\da-f:]+\]|[\w.-]+)`
const urlStart = /(["']?)\b([a-z][a-z\d+.:-]{0,30}):\\{0,3}\/\\{0,3}\/([^\s:/"'[]{0,128}):/gi
/** The ways in which the server can follow a password, most reliable first. */
const servers: readonly RegExp[] = [
  String.raw`@(?!sha\d+:)(?=${host}:\d{2,5}(?:[/?,;"'\\)\s]|[.:](?!\S)|$))`,
  String.raw`@(?=${host}(?:[/"'\\]|$))`,
  String.raw`@(?=${host}(?:[?,;)\s]|:\s))`,
].map((form) => new RegExp(form, 'gi'))
const port = /^\d{0,5}(?:[/?#,;"'\\)\]>\s]|[.:](?!\S)|$)/
/** An image has a tag after its colon, and a template has a reference there. */
const imageScheme = /^(?:docker(?:-pullable)?|oci)$/
const reference = /^(?:\$[({]?[A-Z_]+[)}]?|%[sdv]|<\w+>|\{+\w+\}+|PORT)(?:[/\s]|$)/

/** Returns the span of each password in a URL. */
function inUrls(text: string): readonly Span[] {
  return [...text.matchAll(urlStart)].flatMap(({ 0: start, 1: quote = '', 2: scheme = '', 3: user = '', index }): Span[] => {
    const from = index + start.length
    const [nearby = ''] = text.slice(from, from + 4 * passwordMax).split(/\n|\s\S{0,40}:\/\//, 1)
    const closing = quote ? nearby.search(new RegExp(String.raw`${quote}(?:[:,.)}\]]?(?:\s|$)|[,}])`)) : -1
    const rest = closing < 0 ? nearby : nearby.slice(0, closing).replace(/\\+$/, '')
    const isPort = user !== '' && port.test(rest)
    const isWebServer = /^https?$/.test(scheme) && /^[^@]+\.[^@]+$|^localhost$/.test(user)
    // In "web.shop:8080/bob@example.com" and "db:5432/a?user=bob@example.com", the "@" does not end a password.
    if (isPort && (isWebServer || /^[^@\s]*[?;]\w+=/.test(rest))) return []
    const length = lengthBeforeServer(rest, isPort ? servers.slice(0, 1) : servers) ?? lengthBeforeServer(firstWord(rest), servers)
    if (length !== undefined) return [[from, from + length]]
    if (isPort || isIP(user) || imageScheme.test(scheme) || reference.test(rest)) return []
    return [[from, from + (closing < 0 ? firstWord(rest) : rest).length]]
  })
}

const firstWord = (text: string): string => text.split(/\s/, 1)[0] ?? ''

/** Returns the position of the last "@" in the first word that has one in the most reliable form. */
function lengthBeforeServer(text: string, forms: readonly RegExp[]): number | undefined {
  const positions = forms.map((form) => [...text.matchAll(form)].map(({ index }) => index)).find(({ length }) => length > 0)
  return positions?.findLast((at) => !/\s/.test(text.slice(positions[0], at)))
}

const user = String.raw`(?<![^\s"'\x60=([{,])(?!jdbc:)[a-z_][\w.-]{0,63}`
const credentialKey = `(?:${secretWord}|(?<![a-z])(?:db|user|admin|root)?(?:pwd|pass)|accountkey)`
const nextKey = String.raw`[a-z][\w .-]{0,40}=`

/** The group that matches in each pattern is a password, or a part of one. */
const forms: readonly RegExp[] = [
  // The DSN of Go's MySQL driver, a login without a scheme, a URL inside a query, and Oracle's DSN.
  String.raw`${user}:(?![\s/]|\d+[\s:,][^@]{0,128}\s\w+:\S)((?:\S{1,128} ){0,4}?\S{0,128})@(?:(?:tcp[46]?|unix|cloudsql)?\(|/\w)`,
  String.raw`${user}:(?!\\*/\\*/|\d+/)(\S{1,128})@(?:(?:tcp[46]?|unix)\(|(?!sha\d+:)${host}(?::\d{2,5}\b|/))`,
  String.raw`%3A%2F%2F[\w.-]{0,64}%3A([^\s&"]{1,256})%40`,
  String.raw`jdbc:oracle:\w+:\w+/(\S{1,128})@`,
  // The values of ODBC, ADO.NET, libpq and JDBC: in braces or quotes, in a list, or up to the next space.
  String.raw`${credentialKey} ?= ?(?:\{((?:[^}\n]|\}\}){1,256})\}|'((?:[^'\\\n]|\\.|''){1,256})')`,
  String.raw`${credentialKey}=(?![{'"]|\\")(?:([^\n=]{1,128}?)(?=[;&]${nextKey}| (?:host|port|user|dbname|sslmode)=)|(\S{1,256}?)(?=[;&]${nextKey}|\\?["'\x60][:,}]|;?\\?["'\x60]?(?:\s|$)))`,
  String.raw`;\s?(?:pwd|password)=(?![{'"]|\\")([^\n;="]{1,128}?)(?=;|\\?"|: |$)`,
  // A struct of Go and a dictionary of Python.
  String.raw`password:(?![\\"'])(\S{1,128}?)(?=\}*(?:\s|$))|${credentialKey}': '((?:[^'\\\n]|\\.){1,256})'`,
  String.raw`(?<=\{(?:\w+:[^{}]{0,400} )?)\w{0,20}${credentialKey}:(?![\\"'{[]|<nil>|0x)(\S{1,128}?)(?=\}*(?:\s|$))`,
  // JSON, and JSON that is escaped once or twice.
  String.raw`(?:${credentialKey}|"auth)" ?: ?"((?:[^"\\\n]|\\.){1,512})"`,
  String.raw`${credentialKey}\\" ?: ?\\"((?:[^"\\\n]|\\\\(?:\\.|[^\\])|\\[^"\\]){1,512})\\"`,
  String.raw`${credentialKey}\\{3}" ?: ?\\{3}"((?:[^"\\\n]|\\{8}|\\{7}"|\\{4}[^"\\]){1,512})\\{3}"`,
  // A header, also as Go and JSON print it. A plain word after it continues a sentence.
  String.raw`authorization\\*["']?\s?[:=]\s?\[?\\*["']?(?:(?:basic|bearer|token|api-?key|negotiate|ntlm) ([^\s"'\\\]]+)|digest .{0,512}?response=\\*"(\w+)|(?:[a-z]+ )?(?=[a-z]{0,64}[\d+/=_~])([\w.~+/=-]{8,}))`,
  // The errors in which the parsers of Go, Python, libpq and JDBC repeat the part that they took for a port, a host or an option.
  String.raw`invalid port \\*":([^\n]{1,128}?)\\*" after host|invalid URL escape \\*"(%[^"\\\n]{0,2})`,
  String.raw`Port could not be cast to integer value as '([^\n]{1,128})'|invalid port number: ([^\s"]{1,128})`,
  String.raw`(?:invalid percent-encoded token:|unexpected spaces found in|missing \\*"=\\*" after) \\*"([^\n]{1,128}?)\\*"`,
  String.raw`invalid integer value \\*"([^\n]{1,128}?)\\*" for connection option \\*"port`,
  String.raw`(?:host name \\*"|server (?:host|on) '|lookup |ENOTFOUND |UnknownHostException: )(\S{1,128})@`,
].map((form) => new RegExp(form, 'dgi'))

/** Returns the span of each password in a connection string, a setting or an `Authorization` header. */
export const inConnectionStrings = (text: string): readonly Span[] => [...inUrls(text), ...groupSpans(text, forms)]
