/** Reloads a serving certificate when its files change. Existing connections keep the certificate that they started with. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import type { ComponentDeps } from '../../base/component.js'
import { readTextFile } from '../../base/node/text-file.js'
import { watchFile } from '../../base/node/watched-file.js'

/** The host paths of --tls-cert-file and --tls-private-key-file. */
export interface CertificateFiles {
  readonly cert: string
  readonly key: string
  /** The flag that names both files, if it is another one. */
  readonly flag?: string
}

/** Returns undefined unless both paths are set. */
export function certificateFiles(cert: string, key: string, resolvePath: (path: string) => string): CertificateFiles | undefined {
  return cert && key ? { cert: resolvePath(cert), key: resolvePath(key) } : undefined
}

/** Follows the files until the returned function is called. */
export function followCertificate(
  files: CertificateFiles | undefined,
  loaded: { readonly cert: string; readonly key: string },
  listening: { setCertificate(cert: string, key: string): void },
  { clock, logger }: Pick<ComponentDeps, 'clock' | 'logger'>,
): () => void {
  if (!files) return () => undefined
  const apply = (): void => {
    const [cert, key] = [readTextFile(files.cert), readTextFile(files.key)]
    // The two files are not replaced at the same instant, and OpenSSL accepts a key of another type as a second identity.
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) throw new Error('the private key does not match the certificate')
    // A damaged chain must fail here, before it replaces the listener's options.
    createSecureContext({ cert, key })
    listening.setCertificate(cert, key)
  }
  const stops = [
    watchFile({ path: files.cert, flag: files.flag ?? 'tls-cert-file', clock, logger, apply }, loaded.cert),
    watchFile({ path: files.key, flag: files.flag ?? 'tls-private-key-file', clock, logger, apply }, loaded.key),
  ]
  return () => {
    for (const stop of stops) stop()
  }
}
