/** Matches the subject alternative names of a certificate with a server's name, and with the name constraints of a CA. */
import { formatIp, parseIp } from '../../api/ip.js'
import { readCertificateNames } from '../certificate-names.js'
import type { Element } from '../der-reader.js'
import { type Certificate, type NameConstraints, nameTags } from './certificate.js'

/** Returns Go's message if the certificate is not for the host. The common name never counts. */
export function hostProblem(certificate: Certificate, host: string): string | undefined {
  const namesOf = (wanted: number): string[] => (certificate.alternativeNames ?? []).filter(({ tag }) => tag === wanted).map(textOf)
  const ip = parseIp(host)
  const names = namesOf(ip ? nameTags.ip : nameTags.dns)
  if (ip ? names.includes(formatIp(ip)) : names.some((name) => matchesHost(name, host))) return undefined
  if (!certificate.alternativeNames && matchesHost(readCertificateNames(certificate.x509).commonName, host))
    return 'certificate relies on legacy Common Name field, use SANs instead'
  if (names.length > 0) return `certificate is valid for ${names.join(', ')}, not ${host}`
  if (ip) return `cannot validate certificate for ${host} because it doesn't contain any IP SANs`
  return `certificate is not valid for any names, but wanted to match ${host}`
}

/** A wildcard stands for exactly one label, and only as the whole first label. */
function matchesHost(pattern: string, host: string): boolean {
  const name = host.toLowerCase().replace(/\.$/, '')
  return [name, name.replace(/^[^.]+\./, '*.')].includes(pattern.toLowerCase())
}

const kinds: ReadonlyMap<number, string> = new Map([
  [nameTags.dns, 'DNS name'],
  [nameTags.ip, 'IP address'],
  [nameTags.email, 'email address'],
  [nameTags.uri, 'URI'],
])

/** Returns Go's message if a name in the certificate violates the constraints (RFC 5280, section 4.2.1.10). */
export function constraintProblem(certificate: Certificate, { permitted, excluded }: NameConstraints): string | undefined {
  for (const name of certificate.alternativeNames ?? []) {
    const kind = kinds.get(name.tag)
    if (!kind) continue
    const described = `${kind} ${JSON.stringify(textOf(name))}`
    const allowing = permitted.filter(({ tag }) => tag === name.tag)
    if (allowing.length > 0 && !allowing.some((constraint) => isWithin(name, constraint)))
      return `${described} is not permitted by any constraint`
    const denying = excluded.find((constraint) => constraint.tag === name.tag && overlaps(name, constraint))
    if (denying) return `${described} is excluded by constraint ${JSON.stringify(textOf(denying))}`
  }
  return undefined
}

/** A wildcard name is also excluded if one of the hosts that it stands for is. */
function overlaps(name: Element, constraint: Element): boolean {
  return isWithin(name, constraint) || (name.tag === nameTags.dns && matchesHost(textOf(name), textOf(constraint)))
}

function isWithin(name: Element, constraint: Element): boolean {
  if (name.tag === nameTags.ip) return isInNetwork(name.content, constraint.content)
  const [text, limit] = [textOf(name).toLowerCase(), textOf(constraint).toLowerCase()]
  if (name.tag === nameTags.email) return limit.includes('@') ? text === limit : isInDomain(text.slice(text.lastIndexOf('@') + 1), limit)
  if (name.tag === nameTags.uri) return URL.canParse(text) && isInDomain(new URL(text).hostname, limit)
  return isInDomain(text, limit)
}

/** A domain with a leading dot covers only its subdomains. */
function isInDomain(host: string, domain: string): boolean {
  if (domain === '' || domain.startsWith('.')) return host.endsWith(domain)
  return host === domain || host.endsWith(`.${domain}`)
}

/** `network` is an address followed by its mask. */
function isInNetwork(address: Uint8Array, network: Uint8Array): boolean {
  const mask = network.subarray(address.length)
  return mask.length === address.length && address.every((byte, at) => ((byte ^ (network[at] ?? 0)) & (mask[at] ?? 0)) === 0)
}

function textOf({ tag, content }: Element): string {
  if (tag !== nameTags.ip) return Buffer.from(content).toString('latin1')
  const isNetwork = content.length === 8 || content.length === 32
  if (!isNetwork) return addressText(content)
  const prefixLength = [...content.subarray(content.length / 2)].flatMap((byte) => byte.toString(2).match(/1/g) ?? []).length
  return `${addressText(content.subarray(0, content.length / 2))}/${prefixLength}`
}

function addressText(bytes: Uint8Array): string {
  // An IPv4 address can also be stored in its IPv4-mapped form.
  const hex = Buffer.from(bytes)
    .toString('hex')
    .replace(/^0{20}ffff(?=.{8}$)/, '')
  if (hex.length !== 8 && hex.length !== 32) return `?${hex}`
  return formatIp({ family: hex.length === 8 ? 'IPv4' : 'IPv6', value: BigInt(`0x${hex}`) })
}
