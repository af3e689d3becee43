/** URLs the way Go's net/url reads a request URI: an absolute URI, or a path from the root. */

import { parseIp } from './ip.js'

export interface ParsedUrl {
  readonly scheme: string
  /** The host, including any port. */
  readonly host: string
  /** The path as written, or re-escaped if it has invalid characters. */
  readonly path: string
  readonly query: ReadonlyMap<string, string[]>
}

/** A parse error. The message is Go's, because API clients see it. */
export interface UrlError {
  readonly error: string
}

/** Whether the text is a request URI: an absolute URI, or a path from the root. */
export const isRequestUri = (text: string) => !('error' in readUrl(text, true))

/** Validates the text as a request URI, in which "#" is an ordinary character, and then parses it as a URL with a fragment. */
export function parseRequestUri(text: string): ParsedUrl | UrlError {
  const requestUri = readUrl(text, true)
  if ('error' in requestUri) return parseError(text, requestUri)
  const [whole, fragment] = cut(text, '#')
  const url = readUrl(whole, false)
  if ('error' in url) return parseError(whole, url)
  const wrong = escapeError(fragment)
  return wrong === undefined ? url : parseError(text, { error: wrong })
}

/** Returns the parse error of an absolute or relative URL, if any. */
export function urlError(text: string): string | undefined {
  const [whole, fragment] = cut(text, '#')
  const url = readUrl(whole, false)
  const error = 'error' in url ? url.error : escapeError(fragment)
  return error === undefined ? undefined : parseError(text, { error }).error
}

const parseError = (text: string, { error }: UrlError): UrlError => ({ error: `parse ${JSON.stringify(text)}: ${error}` })

function readUrl(text: string, isRequest: boolean): ParsedUrl | UrlError {
  if (hasControl(text)) return { error: 'net/url: invalid control character in URL' }
  if (text === '' && isRequest) return { error: 'empty url' }
  if (text === '*') return { scheme: '', host: '', path: '*', query: new Map() }
  if (text.startsWith(':')) return { error: 'missing protocol scheme' }
  const [, name = ''] = /^([A-Za-z][A-Za-z0-9+.-]*):/.exec(text) ?? []
  const scheme = name.toLowerCase()
  const [whole, query] = cut(name === '' ? text : text.slice(name.length + 1), '?')
  if (!whole.startsWith('/')) {
    // An opaque URL such as "mailto:user" has no path.
    if (scheme !== '') return { scheme, host: '', path: '', query: queryOf(query) }
    if (isRequest) return { error: 'invalid URI for request' }
    if (/^[^/]*:/.test(whole)) return { error: 'first path segment in URL cannot contain colon' }
  }
  let host = ''
  let path = whole
  if (whole.startsWith('//') && (scheme !== '' || (!isRequest && !whole.startsWith('///')))) {
    const end = whole.indexOf('/', 2)
    const authority = end < 0 ? whole.slice(2) : whole.slice(2, end)
    path = end < 0 ? '' : whole.slice(end)
    const at = authority.lastIndexOf('@')
    host = authority.slice(at + 1)
    const error = hostError(host, scheme) ?? (at >= 0 ? userInfoError(authority.slice(0, at)) : undefined)
    if (error !== undefined) return { error }
  }
  const error = escapeError(path)
  return error === undefined ? { scheme, host, path: escapedPath(path), query: queryOf(query) } : { error }
}

const port = /:\d*$/

export function hostNameOf(host: string): string {
  const name = host.replace(port, '')
  return name.startsWith('[') ? name.slice(1, -1) : name
}

export const portOf = (host: string) => port.exec(host)?.[0].slice(1) ?? ''

function hasControl(text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    if (code < 0x20 || code === 0x7f) return true
  }
  return false
}

function cut(text: string, by: string): [string, string] {
  const at = text.indexOf(by)
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)]
}

const userInfo = /^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/
const userInfoError = (text: string) => (userInfo.test(text) ? escapeError(text) : 'net/url: invalid userinfo')

/** Matches a character that is invalid in a host. Percent-encoding is allowed only for non-ASCII bytes and "%". */
const invalidInHost = /%(?![89A-Fa-f][0-9A-Fa-f]|25).{0,2}|[^A-Za-z0-9\-._~!$&'()*+,;=:[\]<>"%\u0080-\uffff]/

function hostError(host: string, scheme: string): string | undefined {
  const bracket = host.lastIndexOf('[')
  if (bracket > 0) return 'invalid IP-literal'
  const end = host.lastIndexOf(']')
  if (bracket === 0 && end < 0) return "missing ']' in host"
  // Database URLs may list several hosts with ports, but HTTP URLs may not.
  const colon = /^https?$/.test(scheme) ? host.indexOf(':') : host.lastIndexOf(':')
  const behind = bracket === 0 ? host.slice(end + 1) : colon < 0 ? '' : host.slice(colon)
  if (!/^(?::\d*)?$/.test(behind)) return `invalid port ${JSON.stringify(behind)} after host`
  const [odd] = invalidInHost.exec(host) ?? []
  if (odd !== undefined) return odd.startsWith('%') ? badEscape(odd) : `invalid character ${JSON.stringify(odd)} in host name`
  if (bracket < 0) return undefined
  const address = host.slice(1, end)
  const ip = parseIp(address.replace(/%25.+$/, ''))
  if (!ip) return `invalid host: ParseAddr(${JSON.stringify(address)}): unable to parse IP`
  return ip.family === 'IPv4' ? 'invalid IP-literal' : undefined
}

const badEscape = (text: string) => `invalid URL escape ${JSON.stringify(text)}`

function escapeError(text: string): string | undefined {
  const [odd] = /%(?![0-9A-Fa-f]{2}).{0,2}/.exec(text) ?? []
  return odd === undefined ? undefined : badEscape(odd)
}

const isWellEscaped = (text: string) => escapeError(text) === undefined
const validEncodedPath = /^[A-Za-z0-9\-_.~$&+,/:;=@!'()*[\]%]*$/
const plainInPath = /[A-Za-z0-9\-_.~$&+,/:;=@]/

function escapedPath(path: string): string {
  if (validEncodedPath.test(path)) return path
  let escaped = ''
  for (const byte of unescapedBytes(path)) {
    const char = String.fromCharCode(byte)
    escaped += byte < 0x80 && plainInPath.test(char) ? char : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`
  }
  return escaped
}

function unescapedBytes(text: string): number[] {
  const bytes = new TextEncoder().encode(text)
  const found: number[] = []
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] as number
    if (byte === 0x25) {
      found.push(Number.parseInt(String.fromCharCode(bytes[i + 1] as number, bytes[i + 2] as number), 16))
      i += 2
    } else found.push(byte)
  }
  return found
}

/** Parses a query string and skips malformed pairs. */
function queryOf(text: string): Map<string, string[]> {
  const query = new Map<string, string[]>()
  for (const pair of text.split('&')) {
    if (pair === '' || pair.includes(';')) continue
    const [key, value] = cut(pair, '=').map((part) => (isWellEscaped(part) ? decoded(part) : undefined))
    if (key === undefined || value === undefined) continue
    const found = query.get(key)
    if (found) found.push(value)
    else query.set(key, [value])
  }
  return query
}

const decoded = (text: string) => new TextDecoder().decode(Uint8Array.from(unescapedBytes(text.replaceAll('+', ' '))))
