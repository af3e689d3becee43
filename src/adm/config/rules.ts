/** The rules that several documents share: addresses, ports, names, arguments. */
import { type Cidr, contains, parseCidr, parseIp } from '../../api/ip.js'
import type { FieldError } from '../../api/status.js'
import { isSubdomain } from '../../api/validation/names.js'
import type { ApiEndpoint, Arg } from './types.js'

/** An AES-256 key in hexadecimal, as printed by `certs certificate-key`. */
const certificateKeyPattern = /^[0-9a-f]{64}$/i

/** Validates a list of one CIDR, or one CIDR of each IP family, and calls `validate` on each. */
export function cidrList(text: string, path: string, validate: (cidr: Cidr, part: string) => FieldError[]): FieldError[] {
  const parts = text.split(',').map((part) => part.trim())
  const cidrs = parts.map((part) => parseCidr(part))
  const errors = parts.flatMap((part, at) => {
    const cidr = cidrs[at]
    return cidr ? validate(cidr, part) : [wrong(path, part, 'must be a CIDR such as 10.244.0.0/16')]
  })
  if (parts.length > 2) errors.push(wrong(path, text, 'must be one CIDR, or one IPv4 CIDR and one IPv6 CIDR'))
  if (parts.length === 2 && cidrs[0]?.family === cidrs[1]?.family)
    errors.push(wrong(path, text, 'two CIDRs must be one IPv4 CIDR and one IPv6 CIDR'))
  return errors
}

export function validateEndpoint({ advertiseAddress, bindPort }: ApiEndpoint, path: string): FieldError[] {
  const ip = parseIp(advertiseAddress)
  const unusable = !ip || advertiseAddress === '0.0.0.0' || advertiseAddress === '::' || isLoopback(advertiseAddress)
  return [
    ...(unusable
      ? [wrong(`${path}.advertiseAddress`, advertiseAddress, 'must be an IP address of this host that other nodes can reach')]
      : []),
    ...(bindPort >= 1 && bindPort <= 65_535 ? [] : [wrong(`${path}.bindPort`, bindPort, 'must be a port from 1 to 65535')]),
  ]
}

function isLoopback(address: string): boolean {
  const [loopback, ip] = [parseCidr('127.0.0.0/8'), parseIp(address)]
  return address === '::1' || Boolean(loopback && ip && contains(loopback, ip))
}

/** Validates HOST or HOST:PORT. An IPv6 address with a port must be in brackets. */
export function validateHostPort(text: string, path: string, needs: { port?: boolean } = {}): FieldError[] {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]*))(?::(\d+))?$/.exec(text) ?? []
  const host = bracketed ?? plain ?? ''
  const whole = parseIp(text)
  const isHost = Boolean(whole) || Boolean(parseIp(host)) || isSubdomain(host)
  if (!isHost) return [wrong(path, text, 'must be HOST or HOST:PORT')]
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)) return [wrong(path, text, 'the port must be from 1 to 65535')]
  return needs.port && port === undefined ? [wrong(path, text, 'must be HOST:PORT')] : []
}

export function validateSan(name: string, path: string): FieldError[] {
  const plain = name.startsWith('*.') ? name.slice(2) : name
  return parseIp(name) || isSubdomain(plain) ? [] : [wrong(path, name, 'must be an IP address or a DNS name')]
}

export function validateArg(args: readonly Arg[] | undefined, path: string): FieldError[] {
  return (args ?? []).flatMap(({ name }, at) => (name ? [] : [required(`${path}[${at}].name`, 'argument has no name')]))
}

export function validateKey(key: string | undefined, path: string): FieldError[] {
  return key === undefined || certificateKeyPattern.test(key)
    ? []
    : [wrong(path, '<hidden>', 'must be a hex-encoded 32-byte key, such as the output of "quorate certs certificate-key"')]
}

export function oneOf(path: string, value: string, supported: readonly string[]): FieldError[] {
  if (supported.includes(value)) return []
  return [{ path, reason: 'FieldValueNotSupported', value, detail: `supported values: ${supported.map((each) => `"${each}"`).join(', ')}` }]
}

export function wrong(path: string, value: unknown, detail: string): FieldError {
  return { path, reason: 'FieldValueInvalid', value, detail }
}

export function required(path: string, detail: string): FieldError {
  return { path, reason: 'FieldValueRequired', detail }
}
