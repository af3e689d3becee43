import { parseDurationMs } from '../../base/duration.js'
import { isRequestUri } from '../request-uri.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'

/** Returns the schema's format if its type supports it. Other formats are ignored. */
export function checkedFormat({ type, format }: JSONSchemaProps): string | undefined {
  if (!format) return undefined
  // An int-or-string has no type and may be a string.
  const known =
    !type || type === 'string'
      ? Object.hasOwn(stringFormats, format)
      : Object.hasOwn(numberFormats, type) && numberFormats[type]?.includes(format)
  return known ? format : undefined
}

const numberFormats: Readonly<Record<string, readonly string[]>> = { integer: ['int32', 'int64'], number: ['float', 'double'] }

/** Formats of strings (go-openapi's registry, as the API server uses it). */
const hex = (length: number) => `[0-9a-f]{${length}}`
const uuid = (version: string, variant: string) =>
  new RegExp(`^${hex(8)}-?${hex(4)}-?${version}[0-9a-f]{3}-?${variant}[0-9a-f]{3}-?${hex(12)}$`, 'i')
const label = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/
const longLabel = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/
const octet = '(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)'
const ipv4 = new RegExp(`^${octet}(?:\\.${octet}){3}$`)
/** As in go-openapi, a name without a dot may have a dash only after its first character. */
const hostChar = String.raw`[a-zA-Z0-9\p{S}\p{L}]`
const hostname = new RegExp(
  `^(?:${hostChar}(?:-?${hostChar}{0,62})?|(?:${hostChar}(?:[a-zA-Z0-9\\-\\p{S}\\p{L}]{0,61}${hostChar})?\\.)+[a-zA-Z\\p{L}]{2,63})$`,
  'u',
)
const atom = '[^\\s@<>()[\\],;:\\\\".]+'
const address = `(?:${atom}(?:\\.${atom})*|"(?:[^"\\\\]|\\\\.)*")@(?:${atom}(?:\\.${atom})*|\\[[^\\]\\s]*\\])`
/** Allows a display name. The prefix is unambiguous, which avoids quadratic backtracking. */
const email = new RegExp(`^(?:\\s*${address}|[^@<>,]*<${address}>)\\s*$`)
const unit = /^(?:ns|nano.*|us|µs|micro.*|ms|milli.*|s|sec.*|m|min.*|h|hr|hour.*|d|day.*|w|week.*)$/i
const cardNumber =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/

export const stringFormats: Readonly<Record<string, (text: string) => boolean>> = {
  bsonobjectid: (text) => /^[0-9a-f]{24}$/i.test(text),
  uri: isRequestUri,
  email: (text) => email.test(text),
  hostname: (text) => hostname.test(text),
  // IPv4-mapped IPv6 addresses are accepted.
  ipv4: (text) => ipv4.test(text.replace(/^::ffff:/i, '')),
  ipv6: isIpv6,
  cidr: isCidr,
  mac: isMac,
  uuid: (text) => uuid('[0-9a-f]', '[0-9a-f]').test(text),
  uuid3: (text) => uuid('3', '[0-9a-f]').test(text),
  uuid4: (text) => uuid('4', '[89ab]').test(text),
  uuid5: (text) => uuid('5', '[89ab]').test(text),
  isbn: (text) => isIsbn10(text) || isIsbn13(text),
  isbn10: isIsbn10,
  isbn13: isIsbn13,
  creditcard: isCardNumber,
  ssn: (text) => /^\d{3}[- ]\d{2}[- ]\d{4}$/.test(text),
  hexcolor: (text) => /^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i.test(text),
  rgbcolor: isRgb,
  password: () => true,
  byte: (text) => text !== '' && text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text),
  date: (text) => /^\d{4}-\d\d-\d\d$/.test(text) && isDay(text),
  duration: isDuration,
  datetime: isDateTime,
  'date-time': isDateTime,
  'k8s-short-name': (text) => label.test(text),
  'k8s-long-name': (text) => text.length <= 253 && text.split('.').every((part) => longLabel.test(part)),
}

/** Six, eight or twenty bytes. */
function isMac(text: string): boolean {
  if (!/^[0-9a-f]{2}(?:([:-])[0-9a-f]{2}(?:\1[0-9a-f]{2})*)$|^[0-9a-f]{4}(?:\.[0-9a-f]{4})+$|^[0-9a-f]+$/i.test(text)) return false
  return [12, 16, 40].includes(text.replace(/[:.-]/g, '').length)
}

/** Accepts a Go duration, or any string that contains a number with a unit. */
function isDuration(text: string): boolean {
  return parseDurationMs(text) !== undefined || [...text.matchAll(/\d\s*([A-Za-zµ]+)/g)].some(([, word]) => unit.test(word as string))
}

function isIpv6(text: string): boolean {
  if (!text.includes(':') || text.includes('[')) return false
  try {
    return new URL(`http://[${text}]/`).hostname !== ''
  } catch {
    return false
  }
}

function isCidr(text: string): boolean {
  const slash = text.lastIndexOf('/')
  const bits = text.slice(slash + 1)
  if (slash < 0 || !/^\d{1,3}$/.test(bits)) return false
  const address = text.slice(0, slash)
  return ipv4.test(address) ? Number(bits) <= 32 : isIpv6(address) && Number(bits) <= 128
}

function isDay(text: string): boolean {
  const [year = 0, month = 0, day = 0] = text.split('-').map(Number)
  const date = new Date(Date.UTC(year, month - 1, day))
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day
}

function isDateTime(text: string): boolean {
  const match = /^(\d{4}-\d\d-\d\d)[Tt](\d\d):(\d\d):(\d\d)(?:[.,]\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/.exec(text)
  if (!match) return false
  return isDay(match[1] as string) && Number(match[2]) < 24 && Number(match[3]) < 60 && Number(match[4]) < 60
}

function isRgb(text: string): boolean {
  const match = /^rgb\(\s*(\d{1,3})\s*,\s*(\d{1,3})\s*,\s*(\d{1,3})\s*\)$/.exec(text)
  return match !== null && match.slice(1).every((part) => Number(part) <= 255)
}

function isIsbn10(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '')
  if (!/^\d{9}[\dX]$/.test(digits)) return false
  const sum = Array.from(digits).reduce((total, digit, i) => total + (10 - i) * (digit === 'X' ? 10 : Number(digit)), 0)
  return sum % 11 === 0
}

function isIsbn13(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '')
  if (!/^\d{13}$/.test(digits)) return false
  return Array.from(digits).reduce((total, digit, i) => total + (i % 2 === 0 ? 1 : 3) * Number(digit), 0) % 10 === 0
}

/** Luhn's check digit. */
function isCardNumber(text: string): boolean {
  const digits = text.replace(/\D/g, '')
  if (!cardNumber.test(digits)) return false
  const sum = Array.from(digits)
    .reverse()
    .reduce((total, digit, i) => {
      const value = i % 2 === 0 ? Number(digit) : Number(digit) * 2
      return total + (value > 9 ? value - 9 : value)
    }, 0)
  return sum % 10 === 0
}
