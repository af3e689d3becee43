/** Parses the API server's flags for additional serving certificates and for cross-origin requests. */
import { createSecureContext } from 'node:tls'
import { checkOriginPattern } from '../../apiserver/http/cors.js'
import type { NamedCertificate } from '../../apiserver/http/named-certificates.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import { readFlagPath } from '../../component-base/flags/flag-files.js'
import { tlsFlags } from '../tls-limits.js'
import { type CertificateFiles, followCertificate } from '../../apiserver/http/certificate-files.js'
import type { Listening } from '../../apiserver/http/listen.js'
import type { ComponentDeps } from '../../base/component.js'

export const servingFlags = [...tlsFlags, 'tls-sni-cert-key', 'cors-allowed-origins']

interface NamedCertificateFromFiles extends NamedCertificate {
  readonly files: CertificateFiles
}

/** --tls-sni-cert-key=CERTIFICATE,KEY or =CERTIFICATE,KEY:NAME,NAME */
export function namedCertificates(flags: Flags, resolvePath: (path: string) => string): NamedCertificateFromFiles[] {
  const flag = 'tls-sni-cert-key'
  return flags.list(flag).map((value) => {
    const invalidArgument = (why: string) => new FlagError(`invalid argument ${JSON.stringify(value)} for "--${flag}" flag: ${why}`)
    const [paths = [], names] = value.split(/:(.*)/s, 2).map(commaList)
    const [certFile, keyFile, ...more] = paths
    if (names?.length === 0) throw invalidArgument('empty names list is not allowed')
    if (!certFile || !keyFile || more.length > 0) throw invalidArgument('expected comma separated certificate and key file paths')
    const files = { cert: resolvePath(certFile), key: resolvePath(keyFile), flag }
    const pair = { cert: readFlagPath(flag, files.cert), key: readFlagPath(flag, files.key) }
    try {
      createSecureContext(pair)
    } catch (error) {
      throw invalidArgument(`failed to load SNI cert and key: ${(error as Error).message}`)
    }
    return names ? { ...pair, files, names } : { ...pair, files }
  })
}

/** Reloads each named certificate when its files change, until the returned function is called. */
export function followNamedCertificates(
  loaded: readonly NamedCertificateFromFiles[],
  listening: Pick<Listening, 'setNamedCertificates'>,
  deps: Pick<ComponentDeps, 'clock' | 'logger'>,
): () => void {
  let current = loaded
  const stops = loaded.map((named, at) => {
    const setCertificate = (cert: string, key: string): void => {
      current = current.with(at, { ...named, cert, key })
      listening.setNamedCertificates(current)
    }
    return followCertificate(named.files, named, { setCertificate }, deps)
  })
  return () => {
    for (const stop of stops) stop()
  }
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
