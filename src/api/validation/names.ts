/** Predicates and validators for the API's name formats (apimachinery, RFC 1035 and RFC 1123). Lengths are checked before patterns. */
import { formatIp, isMappedIp, parseCidr, parseIp, parseOldIp } from '../ip.js'
import type { FieldErrors } from './field-errors.js'
import {
  configKeyErrors,
  envNameDetail,
  label1035Errors,
  labelErrors,
  labelValueErrors,
  pathSegmentErrors,
  portNameErrors,
  qualifiedErrors,
  subdomainErrors,
  underscoredSubdomainErrors,
} from './name-errors.js'

const label = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/
const label1035 = /^[a-z](?:[-a-z0-9]*[a-z0-9])?$/
const subdomain = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*$/
const qualifiedPart = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?$/
const portName = /^[a-z0-9-]+$/
const configKey = /^[-._a-zA-Z0-9]+$/
const identifier = /^[A-Za-z_][A-Za-z0-9_]*$/
const headerName = /^[-A-Za-z0-9]+$/
const printable = /^[\x20-\x3c\x3e-\x7e]+$/
const urlPath = /^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/

const portDetail = 'must be between 1 and 65535, inclusive'
const ipDetail = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'
const cidrDetail = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'

export const isLabel = (text: string): boolean => text.length <= 63 && label.test(text)
export const isLabel1035 = (text: string): boolean => text.length <= 63 && label1035.test(text)
export const isSubdomain = (text: string): boolean => text.length <= 253 && subdomain.test(text)
export const isWildcardSubdomain = (text: string): boolean => text.startsWith('*.') && isSubdomain(text.slice(2))
export const isLabelValue = (text: string): boolean => text === '' || (text.length <= 63 && qualifiedPart.test(text))
export const isConfigKey = (text: string): boolean => text.length <= 253 && configKey.test(text) && text !== '.' && !text.startsWith('..')
export const isIdentifier = (text: string): boolean => identifier.test(text)
export const isHeaderName = (text: string): boolean => headerName.test(text)
/** Environment variables may have every printable ASCII character but '=' (KEP-4369). */
export const isEnvName = (text: string): boolean => printable.test(text)
export const isPort = (port: number): boolean => Number.isInteger(port) && port >= 1 && port <= 65535
export const isPortName = (text: string): boolean =>
  text.length <= 15 && portName.test(text) && /[a-z]/.test(text) && !text.includes('--') && !text.startsWith('-') && !text.endsWith('-')

export function isQualifiedName(text: string): boolean {
  const slash = text.indexOf('/')
  if (slash < 0) return text.length <= 63 && qualifiedPart.test(text)
  const name = text.slice(slash + 1)
  return isSubdomain(text.slice(0, slash)) && name.length <= 63 && qualifiedPart.test(name)
}

/** Returns whether the name is a DNS subdomain with at least `partsMin` labels. */
export function isFullyQualified(name: string, partsMin: number): boolean {
  return isSubdomain(name) && name.split('.').length >= partsMin
}

/** Accepts a path such as "example.com/path", as used in VolumeAttachment finalizers and a Job's managedBy. */
export function isDomainPrefixedPath(text: string): boolean {
  const slash = text.indexOf('/')
  if (slash <= 0) return false
  const path = text.slice(slash + 1)
  return isSubdomain(text.slice(0, slash)) && path !== '' && urlPath.test(path)
}

/** Adds an Invalid error for each message. */
function addInvalid(errors: FieldErrors, path: string, text: string, messages: readonly string[]): void {
  for (const error of messages) errors.invalid(path, text, error)
}

export function mustBeLabel(errors: FieldErrors, path: string, text: string): void {
  if (!isLabel(text)) addInvalid(errors, path, text, labelErrors(text))
}
export function mustBeLabel1035(errors: FieldErrors, path: string, text: string): void {
  if (!isLabel1035(text)) addInvalid(errors, path, text, label1035Errors(text))
}
export function mustBeSubdomain(errors: FieldErrors, path: string, text: string): void {
  if (!isSubdomain(text)) addInvalid(errors, path, text, subdomainErrors(text))
}
/** Search domains may have underscores (KEP-4427). */
export function mustBeSearchDomain(errors: FieldErrors, path: string, given: string): void {
  if (given === '.') return
  addInvalid(errors, path, given, underscoredSubdomainErrors(given.endsWith('.') ? given.slice(0, -1) : given))
}
export function mustBeQualified(errors: FieldErrors, path: string, text: string): void {
  if (!isQualifiedName(text)) addInvalid(errors, path, text, qualifiedErrors(text))
}
export function mustBeLabelValue(errors: FieldErrors, path: string, text: string): void {
  if (!isLabelValue(text)) addInvalid(errors, path, text, labelValueErrors(text))
}
export function mustBeConfigKey(errors: FieldErrors, path: string, text: string): void {
  if (!isConfigKey(text)) addInvalid(errors, path, text, configKeyErrors(text))
}
export function mustBeEnvName(errors: FieldErrors, path: string, text: string): void {
  if (!isEnvName(text)) errors.invalid(path, text, envNameDetail)
}
export function mustBePort(errors: FieldErrors, path: string, port: number): void {
  if (!isPort(port)) errors.invalid(path, port, portDetail)
}
export function mustBePortName(errors: FieldErrors, path: string, text: string): void {
  if (!isPortName(text)) addInvalid(errors, path, text, portNameErrors(text))
}
export function mustBePortOrName(errors: FieldErrors, path: string, port: number | string | undefined): void {
  if (typeof port === 'string') mustBePortName(errors, path, port)
  else mustBePort(errors, path, port ?? 0)
}
/** Rejects leading zeros and IPv4-mapped IPv6 addresses (KEP-4858). */
export function isIp(text: string): boolean {
  const ip = parseIp(text)
  return ip !== undefined && !isMappedIp(ip)
}
export function mustBeIp(errors: FieldErrors, path: string, text: string): void {
  if (!isIp(text)) errors.invalid(path, text, ipDetail)
}
export function mustBeCanonicalIp(errors: FieldErrors, path: string, text: string): void {
  const ip = parseIp(text)
  if (!ip) errors.invalid(path, text, ipDetail)
  else if (formatIp(ip) !== text) errors.invalid(path, text, 'must be an IP address in canonical form')
}
/** Also rejects bits beyond the prefix length, which could mean either a network or one address (KEP-4858). */
export function mustBeCidr(errors: FieldErrors, path: string, text: string): void {
  const [address = '', prefix = ''] = text.split('/', 2)
  const range = isIp(address) && /^(?:0|[1-9]\d*)$/.test(prefix) ? parseCidr(text) : undefined
  if (!range) errors.invalid(path, text, cidrDetail)
  else if (range.first !== parseIp(address)?.value) errors.invalid(path, text, 'must not have bits set beyond the prefix length')
}
/** Allows at most one entry of each IP family (KEP-563). An unparsable entry fails this check too. */
export function mustDifferInFamily(
  errors: FieldErrors,
  path: string,
  of: 'CIDR' | 'IP',
  given: readonly unknown[],
  texts: readonly string[],
): void {
  if (texts.length < 2) return
  const families = new Set(texts.map((text) => (of === 'IP' ? parseOldIp(text) : parseCidr(text))?.family))
  const isUnknown = families.has(undefined)
  if (isUnknown) errors.internal(path, `failed to check for dual stack: the list contains an invalid ${of}`)
  if (isUnknown || texts.length > 2 || families.size < 2)
    errors.invalid(path, given, `may specify no more than one ${of} for each IP family`)
}
/** Accepts any name that is a valid URL path segment. For example, RBAC names contain colons. */
export function mustBePathSegment(errors: FieldErrors, path: string, text: string): void {
  addInvalid(errors, path, text, pathSegmentErrors(text))
}

/** Validates label keys and values, and reports all errors at one path. */
export function mustBeLabels(errors: FieldErrors, path: string, labels: Readonly<Record<string, string>> | undefined): void {
  if (!labels) return
  for (const key in labels) {
    mustBeQualified(errors, path, key)
    const value = labels[key] ?? ''
    mustBeLabelValue(errors, path, value)
  }
}

const annotationBytesMax = 256 * 1024

export function mustBeAnnotations(errors: FieldErrors, path: string, annotations: Readonly<Record<string, string>> | undefined): void {
  if (!annotations) return
  let bytes = 0
  for (const key in annotations) {
    // Annotation keys are validated in lowercase.
    if (!isQualifiedName(key)) addInvalid(errors, path, key, qualifiedErrors(key.toLowerCase()))
    bytes += utf8Length(key) + utf8Length(annotations[key] ?? '')
  }
  if (bytes > annotationBytesMax) errors.tooLong(path, annotationBytesMax)
}

const beyondAscii = /[\u0080-\uffff]/

export function utf8Length(text: string): number {
  let bytes = text.length
  if (!beyondAscii.test(text)) return bytes
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    if (unit < 0x80) continue
    if (unit < 0x800) bytes += 1
    else {
      // Two units of a surrogate pair are four bytes, other units three.
      if (unit >= 0xd800 && unit < 0xdc00) i++
      bytes += 2
    }
  }
  return bytes
}

export function mustBeRelativePath(errors: FieldErrors, path: string, text: string): void {
  if (text.startsWith('/')) errors.invalid(path, text, 'must be a relative path')
  mustNotStepBack(errors, path, text)
}
export function stepsBack(text: string): boolean {
  return text.includes('..') && text.split('/').includes('..')
}
export function mustNotStepBack(errors: FieldErrors, path: string, text: string): void {
  if (stepsBack(text)) errors.invalid(path, text, "must not contain '..'")
}
/** Requires a relative path that does not start with "..", a prefix that the kubelet reserves. */
export function mustBeFreePath(errors: FieldErrors, path: string, text: string): void {
  mustBeRelativePath(errors, path, text)
  if (text.startsWith('..') && !text.startsWith('../') && text !== '..') errors.invalid(path, text, "must not start with '..'")
}
