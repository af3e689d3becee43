/** How the server speaks: which TLS (Go's names for what OpenSSL calls otherwise), with which certificates, to pages of which origins. */
import { createSecureContext } from 'node:tls'
import { originPatternFault } from '../../apiserver/http/cors.js'
import type { NamedCertificate } from '../../apiserver/http/named-certificates.js'
import { FlagError, type Flags } from '../../node/flags/flags.js'
import { readFile } from '../../node/flags/flag-files.js'

export const servingFlags = ['tls-min-version', 'tls-cipher-suites', 'tls-sni-cert-key', 'cors-allowed-origins']

const versions: Readonly<Record<string, 'TLSv1.2' | 'TLSv1.3'>> = { VersionTLS12: 'TLSv1.2', VersionTLS13: 'TLSv1.3' }

/** Of TLS 1.2. Those of 1.3 are always offered, as Go has it. */
const suites: Readonly<Record<string, string>> = {
  TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256: 'ECDHE-ECDSA-AES128-GCM-SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384: 'ECDHE-ECDSA-AES256-GCM-SHA384',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA: 'ECDHE-ECDSA-AES128-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA: 'ECDHE-ECDSA-AES256-SHA',
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256: 'ECDHE-RSA-AES128-GCM-SHA256',
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384: 'ECDHE-RSA-AES256-GCM-SHA384',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA: 'ECDHE-RSA-AES128-SHA',
  TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA: 'ECDHE-RSA-AES256-SHA',
}
const alwaysOffered = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256']

export interface TlsLimits {
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3'
  /** OpenSSL's list. */
  readonly ciphers?: string
}

export function tlsLimits(flags: Flags): TlsLimits {
  const version = flags.string('tls-min-version')
  const minVersion = versions[version]
  if (version !== '' && !minVersion)
    throw new FlagError(`unknown or too old tls version ${JSON.stringify(version)}: there are ${Object.keys(versions).join(', ')}`)
  const names = flags.list('tls-cipher-suites')
  const ciphers = names.flatMap((name) => {
    if (alwaysOffered.includes(name)) return []
    const suite = Object.hasOwn(suites, name) ? suites[name] : undefined
    if (!suite) throw new FlagError(`Cipher suite ${name} not supported or doesn't exist`, `There are ${Object.keys(suites).join(', ')}.`)
    return [suite]
  })
  return {
    ...(minVersion ? { minVersion } : {}),
    ...(names.length > 0 ? { ciphers: [...alwaysOffered, ...ciphers].join(':') } : {}),
  }
}

/** --tls-sni-cert-key=CERTIFICATE,KEY or =CERTIFICATE,KEY:NAME,NAME */
export function namedCertificates(flags: Flags, resolvePath: (path: string) => string): NamedCertificate[] {
  const flag = 'tls-sni-cert-key'
  return flags.list(flag).map((value) => {
    const refuse = (why: string) => new FlagError(`invalid argument ${JSON.stringify(value)} for "--${flag}" flag: ${why}`)
    const [files = [], names] = value.split(/:(.*)/s, 2).map(commaList)
    const [certFile, keyFile, ...more] = files
    if (names?.length === 0) throw refuse('empty names list is not allowed')
    if (!certFile || !keyFile || more.length > 0) throw refuse('expected comma separated certificate and key file paths')
    const pair = { cert: readFile(resolvePath(certFile), flag), key: readFile(resolvePath(keyFile), flag) }
    try {
      createSecureContext(pair)
    } catch (error) {
      throw refuse(`failed to load SNI cert and key: ${(error as Error).message}`)
    }
    return names ? { ...pair, names } : pair
  })
}

function commaList(text: string): string[] {
  return text.trim() === '' ? [] : text.split(',').map((each) => each.trim())
}

/** --cors-allowed-origins, checked. */
export function allowedOrigins(flags: Flags): string[] {
  const patterns = flags.list('cors-allowed-origins')
  for (const pattern of patterns) {
    const fault = originPatternFault(pattern)
    if (fault)
      throw new FlagError(
        `--cors-allowed-origins has an invalid regular expression: ${fault}`,
        'For example ^https://console\\.example\\.com(:|$).',
      )
  }
  return patterns
}
