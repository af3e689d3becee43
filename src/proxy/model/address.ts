import { formatIp, type IpFamily, parseCidr, parseIp } from '../../api/ip.js'

const dotted = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/

/**
 * Returns the canonical form of an address of the given family, or undefined for any other input. Every address in the rules passes through
 * here, so that an object cannot inject nft commands.
 */
export function addressOf(family: IpFamily, text: string | undefined): string | undefined {
  if (text === undefined) return undefined
  if (family === 'IPv4') return dotted.test(text) ? text : undefined
  const ip = text.includes(':') ? parseIp(text) : undefined
  return ip && formatIp(ip)
}

/** As `addressOf`, for "ADDRESS/PREFIX". */
export function cidrOf(family: IpFamily, text: string): string | undefined {
  const cidr = parseCidr(text)
  if (cidr?.family !== family) return undefined
  return `${formatIp({ family, value: cidr.first })}/${text.slice(text.indexOf('/') + 1)}`
}
