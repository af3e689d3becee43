/** Parses the API server's flags for additional serving certificates and for cross-origin requests. */
import { createSecureContext } from 'node:tls'
import { checkOriginPattern } from '../../apiserver/http/cors.js'
import type { NamedCertificate } from '../../apiserver/http/named-certificates.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import { readFlagPath } from '../../component-base/flags/flag-files.js'
import { tlsFlags } from '../tls-limits.js'

export const servingFlags = [...tlsFlags, 'tls-sni-cert-key', 'cors-allowed-origins']

/** --tls-sni-cert-key=CERTIFICATE,KEY or =CERTIFICATE,KEY:NAME,NAME */
export function namedCertificates(flags: Flags, resolvePath: (path: string) => string): NamedCertificate[] {
  const flag = 'tls-sni-cert-key'
  return flags.list(flag).map((value) => {
    const invalidArgument = (why: string) => new FlagError(`invalid argument ${JSON.stringify(value)} for "--${flag}" flag: ${why}`)
    const [files = [], names] = value.split(/:(.*)/s, 2).map(commaList)
    const [certFile, keyFile, ...more] = files
    if (names?.length === 0) throw invalidArgument('empty names list is not allowed')
    if (!certFile || !keyFile || more.length > 0) throw invalidArgument('expected comma separated certificate and key file paths')
    const pair = { cert: readFlagPath(flag, resolvePath(certFile)), key: readFlagPath(flag, resolvePath(keyFile)) }
    try {
      createSecureContext(pair)
    } catch (error) {
      throw invalidArgument(`failed to load SNI cert and key: ${(error as Error).message}`)
    }
    return names ? { ...pair, names } : pair
  })
}

function commaList(text: string): string[] {
  return text.trim() === '' ? [] : text.split(',').map((each) => each.trim())
}

/** Returns the validated patterns of --cors-allowed-origins. */
export function allowedOrigins(flags: Flags): string[] {
  const patterns = flags.list('cors-allowed-origins')
  for (const pattern of patterns) {
    const error = checkOriginPattern(pattern)
    if (error)
      throw new FlagError(
        `--cors-allowed-origins has an invalid regular expression: ${error}`,
        'Specify a pattern such as ^https://console\\.example\\.com(:|$).',
      )
  }
  return patterns
}
