/** Translates the TLS versions and cipher suites that Kubernetes components take from Go's names to OpenSSL's. */
import type { TlsLimits } from '../apiserver/component-server/serve.js'
import { FlagError, type Flags } from '../component-base/flags/flags.js'

export const tlsFlags: readonly string[] = ['tls-min-version', 'tls-cipher-suites']

const versions: Readonly<Record<string, 'TLSv1.2' | 'TLSv1.3'>> = { VersionTLS12: 'TLSv1.2', VersionTLS13: 'TLSv1.3' }

/** The TLS 1.2 cipher suites. As in Go, the TLS 1.3 suites are always offered. */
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
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256: 'ECDHE-ECDSA-AES128-SHA256',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256: 'ECDHE-RSA-AES128-SHA256',
  TLS_RSA_WITH_AES_128_CBC_SHA: 'AES128-SHA',
  TLS_RSA_WITH_AES_128_CBC_SHA256: 'AES128-SHA256',
  TLS_RSA_WITH_AES_256_CBC_SHA: 'AES256-SHA',
  TLS_RSA_WITH_AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  TLS_RSA_WITH_AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
}
const alwaysOffered = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256']
/** Older hardening guides list these among the allowed suites. OpenSSL no longer has them, so clients choose another one of the list. */
const neverOffered = [
  'TLS_ECDHE_ECDSA_WITH_RC4_128_SHA',
  'TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA',
  'TLS_ECDHE_RSA_WITH_RC4_128_SHA',
  'TLS_RSA_WITH_3DES_EDE_CBC_SHA',
  'TLS_RSA_WITH_RC4_128_SHA',
]

export function isTlsVersion(name: string): boolean {
  return Object.hasOwn(versions, name)
}

export function isCipherSuite(name: string): boolean {
  return Object.hasOwn(suites, name) || alwaysOffered.includes(name) || neverOffered.includes(name)
}

/** Returns the limits of --tls-min-version and --tls-cipher-suites. Throws FlagError for a name that is not supported. */
export function tlsLimits(flags: Flags): TlsLimits {
  const version = flags.string('tls-min-version')
  if (version !== '' && !isTlsVersion(version))
    throw new FlagError(
      `--tls-min-version: unknown or unsupported TLS version ${JSON.stringify(version)}`,
      `Specify ${Object.keys(versions).join(' or ')}.`,
    )
  const names = flags.list('tls-cipher-suites')
  const unknown = names.find((name) => !isCipherSuite(name))
  if (unknown !== undefined)
    throw new FlagError(`Cipher suite ${unknown} not supported or doesn't exist`, `Choose from: ${Object.keys(suites).join(', ')}.`)
  return supportedTlsLimits(version, names)
}

/** Returns the limits without the names that are not supported. The server then never offers a suite that is missing from the list. */
export function supportedTlsLimits(version: string, names: readonly string[]): TlsLimits {
  const minVersion = isTlsVersion(version) ? versions[version] : undefined
  const ciphers = names.filter(isCipherSuite).flatMap((name) => suites[name] ?? [])
  return {
    ...(minVersion ? { minVersion } : {}),
    ...(names.length > 0 ? { ciphers: [...alwaysOffered, ...ciphers].join(':') } : {}),
  }
}
