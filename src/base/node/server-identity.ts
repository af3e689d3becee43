import { BlockList, isIP, isIPv6 } from 'node:net'
import { checkServerIdentity, type PeerCertificate } from 'node:tls'

/** Like `checkServerIdentity`, which rejects every IPv6 address in some releases of Node.js, such as 22.23.1 and 24.17.0. */
export function checkServerName(name: string, certificate: PeerCertificate): Error | undefined {
  return isIPv6(name) && hasIpv6Name(certificate, name) ? undefined : checkServerIdentity(name, certificate)
}

/** Node.js escapes the commas inside of a name, so the list can be split at the others. */
function hasIpv6Name({ subjectaltname = '' }: PeerCertificate, address: string): boolean {
  const valid = new BlockList()
  for (const each of subjectaltname.split(', ')) {
    const [, ip = ''] = /^IP Address:(.*)$/.exec(each) ?? []
    if (isIPv6(ip)) valid.addAddress(ip, 'ipv6')
  }
  return valid.check(address, 'ipv6')
}

/**
 * Verifies a server's name as Go does, by subject alternative names and never by common name. A certificate that works here therefore works
 * with upstream components, and the error messages match.
 */
export function identityCheck(name: string): (_: string, certificate: PeerCertificate) => Error | undefined {
  return (_, certificate) => {
    const names = certificate.subjectaltname
    if (!checkServerName(name, certificate))
      return names ? undefined : verificationError('certificate relies on legacy Common Name field, use SANs instead')
    const kind = isIP(name) ? 'IP Address:' : 'DNS:'
    const valid = (names ?? '').split(', ').flatMap((each) => (each.startsWith(kind) ? [each.slice(kind.length)] : []))
    if (valid.length > 0) return verificationError(`certificate is valid for ${valid.join(', ')}, not ${name}`)
    return verificationError(
      isIP(name)
        ? `cannot validate certificate for ${name} because it doesn't contain any IP SANs`
        : `certificate is not valid for any names, but wanted to match ${name}`,
    )
  }
}

const verificationError = (why: string) => new Error(`tls: failed to verify certificate: x509: ${why}`)
