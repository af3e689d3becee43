/** The kubelet's self-signed serving certificate: kubelet.crt and kubelet.key in --cert-dir. It is checked only when the kubelet starts. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { ownCertificate } from '../../apiserver/component-server/own-certificate.js'
import { messageOf } from '../../base/errors.js'
import { backupPath } from '../../base/node/backup-path.js'
import { renameSync } from '../../base/node/busy-files.js'
import { readTextFile } from '../../base/node/text-file.js'
import { warning } from '../../base/warning.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { KeyAlgorithm } from '../../pki/key-pool.js'
import { isValidAt } from '../../pki/key-pair-store.js'

export interface SelfSignedOptions {
  /** --cert-dir, already resolved. */
  readonly certDir: string
  readonly nodeName: string
  readonly ipAddresses: readonly string[]
  /** The algorithm of a new key. Defaults to ECDSA-P256. */
  readonly algorithm?: KeyAlgorithm | undefined
}

/** Returns the stored pair, or generates and stores a new one. If it cannot be stored, the kubelet still serves with it. */
export async function selfSignedPair(
  { certDir, nodeName, ipAddresses, algorithm = 'ECDSA-P256' }: SelfSignedOptions,
  { clock, logger }: Pick<HostedDeps, 'clock' | 'logger'>,
): Promise<KeyPair> {
  const nowMs = clock.now()
  const names = {
    commonName: `kubelet@${nodeName}`.slice(0, 64),
    dnsNames: [...new Set([nodeName, 'localhost', hostname()])],
    ipAddresses: [...new Set(['127.0.0.1', ...ipAddresses])],
  }
  const files = [join(certDir, 'kubelet.crt'), join(certDir, 'kubelet.key')] as const
  try {
    const problem = files.some((file) => existsSync(file)) ? problemOf(...files, nowMs) : undefined
    if (problem !== undefined) {
      logger.warn(
        warning('Replacing the serving certificate with a new self-signed one', {
          changesNoResult: 'the old pair is unusable, and is kept as a backup',
        }),
        { path: files[0], reason: problem },
      )
      // An administrator may have put the pair here.
      for (const file of files) if (existsSync(file)) renameSync(file, backupPath(file))
    }
    return await ownCertificate({ directory: certDir, name: 'kubelet', names, algorithm, nowMs })
  } catch (error) {
    logger.warn(
      warning('Cannot store the self-signed serving certificate, so it will change at the next start', {
        changesNoResult: 'no client can verify a self-signed certificate that was never stored',
      }),
      { error: messageOf(error) },
    )
    return ownCertificate({ directory: '', name: 'kubelet', names, algorithm, nowMs })
  }
}

/** Returns why the stored pair cannot be used, or undefined if it can. */
function problemOf(certFile: string, keyFile: string, nowMs: number): string | undefined {
  try {
    const [cert, key] = [readTextFile(certFile), readTextFile(keyFile)]
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) return 'the key does not match the certificate'
    // TLS also rejects a damaged chain and a key that is too short.
    createSecureContext({ cert, key })
    return isValidAt(cert, nowMs) ? undefined : 'the certificate has expired or is not yet valid'
  } catch (error) {
    return messageOf(error)
  }
}
