/**
 * Redacts free text word by word. A word stays only if it is known, or has a form that cannot hold a credential, such as an IP address or
 * a time. Spaces, quotes, brackets and line breaks stay, so that checks can still parse the text.
 */
import { isIP } from 'node:net'
import { withoutBrackets } from '../../base/host-port.js'
import { vocabulary } from '../credentials/vocabulary.js'

/** Decides which words stay. */
export interface WordPolicy {
  /** Takes a word in lowercase. */
  isKnown(word: string): boolean
  /** Returns whether a word in lowercase is a name in the cluster, which can be part of a host name. */
  isName(word: string): boolean
  /** True if addresses, times, ports and small numbers stay. */
  readonly keepsNumbers: boolean
  hide(value: string): string
}

const word = String.raw`[^\s"'\`‘’,;=:()[\]{}<>|\\]+`
const url = String.raw`\b[a-z][a-z\d+]{1,15}://[^\s"'\`,<>\\]*`
const time = String.raw`\b\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?)?(?![\w/-])`
const klogHeader = String.raw`\b[EFIW]\d{4} \d\d:\d\d:\d\d\.\d{3,6} +\d{1,7} [\w.-]+(?::\d{1,5})?\]`
const criLogHeader = '(?<=Z )std(?:out|err) [FP](?= )'
const httpDate = String.raw`\d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d GMT`
const ipv6 = String.raw`(?<![\w:])[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?![\w:.])`
const token = new RegExp(String.raw`(\\[nrt]|${time}|${klogHeader}|${criLogHeader}|${httpDate})|(${url})|(${ipv6})|${word}`, 'g')

/** Exit codes, counts, versions, IPv4 addresses, quantities and durations. */
const number =
  /^(?:v?\d{1,3}(?:\.\d{1,3}){0,3}|\d{1,3}\.\d{6}|\d{1,4}(?:\.\d{1,3})?(?:[mkKMGT]|[KMGT]i)|\d{1,9}[KM]i|(?:\d{1,3}(?:\.\d{1,9})?(?:ms|[hms])){1,3})$/
const punctuation = /^(?:[-+*&#.!?/$%@~]{0,3}|[-*#]+)$/
const schemes =
  /^(?:https?|wss?|tcp|udp|tls|dns|unix|file|grpcs?|amqps?|rediss?|postgres(?:ql)?|mysql|mongodb|nats|ldaps?|smtps?|s3|docker|containerd):\/\//
const affixes = /^([-#*+.$]{0,2})(.*?)([.!?%*]{0,3})$/s
const extension = /\.(?:sh|ya?ml|json|conf|crt|key|pem|log|sock|go|js|py)$/
const dnsLabels: ReadonlySet<string> = new Set(['svc', 'cluster', 'local', 'localhost'])

/** Returns the words of a text as `redactWords` sees them. */
export const wordsIn = (text: string): readonly string[] => text.match(new RegExp(word, 'g')) ?? []

/** Returns whether a host is an IP address, or consists of names in the cluster. */
export function isKnownHost(host: string, { isName }: Pick<WordPolicy, 'isName'>): boolean {
  const isKnown = (name: string) => name.split(/[._]/).every((label) => isName(label) || dnsLabels.has(label))
  // The pod of a StatefulSet has a name such as "db-2.peers" before it exists.
  return isIP(host) !== 0 || isName(host) || isKnown(host) || isKnown(host.replace(/-\d{1,3}(?=\.)/, ''))
}

/** Returns the start of a URL, such as "https://", or "" if its scheme is not a common one. */
export const knownSchemeOf = (address: string): string => schemes.exec(address)?.[0] ?? ''

export function redactWords(text: string, policy: WordPolicy): string {
  return text.replace(token, (found, fixed?: string, address?: string, ip?: string, ...rest: unknown[]) => {
    if (address) return redactUrl(address, policy)
    if (fixed) return policy.keepsNumbers || fixed.length === 2 ? fixed : policy.hide(fixed)
    if (ip && policy.keepsNumbers && isIP(ip)) return ip
    if (ip) return ip.replace(/[^:]+/g, (part) => redactWord(part, policy))
    const at = rest[0] as number
    return isPort(found, text.slice(Math.max(0, at - 100), at), policy) ? found : redactWord(found, policy)
  })
}

/** In "user:1234", the number is a password, so a port must follow a host or the word "port". */
function isPort(found: string, before: string, policy: WordPolicy): boolean {
  if (!policy.keepsNumbers || !/^\d{4,5}[.?!]{0,3}$/.test(found) || Number.parseInt(found, 10) > 65_535) return false
  if (/(?:(?<![a-z])port(?:\(s\))?["']?[:= ] ?["']?|\]:|::|(?:^|[\s(=*]|[\s(=:]["']):)$/i.test(before)) return true
  const host = /(?<![\w.-])([\w.-]+):$/.exec(before)?.[1]?.toLowerCase()
  return host !== undefined && isKnownHost(host, policy)
}

function redactUrl(address: string, policy: WordPolicy): string {
  // A password can contain any character, so the user information ends at the last "@".
  const [, scheme = '', user = '', host = '', path = '', query = '', end = ''] =
    /^(.+?):\/\/(?:(.*)@)?([^/?#]*?)(\/[^?#]*?)?([?#].*?)?([.:;)\]}]*)$/.exec(address) ?? []
  const [, name = '', port = ''] = /^(.*?)(:\d{1,5})?$/.exec(host) ?? []
  const bare = withoutBrackets(name).toLowerCase()
  const isKnown = isIP(bare) ? policy.keepsNumbers : isKnownHost(bare, policy)
  const server = isKnown ? name + port : policy.hide(name) + port.replace(/\d+/, (digits) => redactWord(digits, policy))
  const start = (knownSchemeOf(address) || `${policy.hide(scheme)}://`) + (user && `${policy.hide(user)}@`)
  return start + server + redactWord(path, policy) + query.slice(0, 1) + policy.hide(query.slice(1)) + end
}

function redactWord(found: string, policy: WordPolicy): string {
  if (punctuation.test(found) || isKnownFlag(found) || isKept(found, policy)) return found
  const [, start = '', core = '', end = ''] = affixes.exec(found) ?? []
  if (isKept(core, policy)) return found
  const [, path, query = ''] = /^(\/[^?]*)\?(.+)$/s.exec(found) ?? []
  if (path) return `${redactPath(path, policy)}?${policy.hide(query)}`
  const [, user = '', host = ''] = /^(.+)@([^@]+)$/s.exec(core) ?? []
  if (host.includes('.') && isKept(host, policy)) return `${policy.hide(start + user)}@${host}${end}`
  if (core.includes('/')) return start + redactPath(core, policy) + end
  // Keep such an ending, by which checks recognize the line that matters.
  const kind = /(?<=[a-z])(?:Error|Exception)$/.exec(core)?.[0]
  if (kind) {
    const name = core.slice(core.lastIndexOf('.') + 1)
    return `${policy.hide(found)}.${policy.isKnown(name.toLowerCase()) ? name : kind}`
  }
  const [, dashes = '', value = '', period = ''] = /^(-{0,2})(.*?)(\.?)$/s.exec(found) ?? []
  return dashes + policy.hide(value) + period
}

const isKnownFlag = (found: string): boolean =>
  found.startsWith('--') &&
  found
    .slice(2)
    .split('-')
    .every((part) => vocabulary.has(part))

function isKept(found: string, policy: WordPolicy): boolean {
  const lowercase = found.toLowerCase()
  if (number.test(found) && policy.keepsNumbers) return true
  return policy.isKnown(lowercase) || (!isIP(found) && isKnownHost(lowercase, policy))
}

/** Keeps the known directories at the start. A token in base64 can contain slashes, so nothing stays after the first unknown part. */
function redactPath(path: string, policy: WordPolicy): string {
  const parts = path.split('/')
  const unknown = parts.findIndex((part) => !/^\.{0,2}$|^\*$/.test(part) && !isKept(part, policy))
  if (unknown < 0) return path
  const rest = parts.slice(unknown).join('/')
  const ending = extension.exec(rest)?.[0] ?? ''
  return [...parts.slice(0, unknown), policy.hide(rest.slice(0, rest.length - ending.length)) + ending].join('/')
}
