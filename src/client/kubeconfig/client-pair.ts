/**
 * Reloads a kubeconfig's client certificate when its files change. New connections use the new certificate, and requests in flight
 * continue.
 */
import { statSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { KeyPair } from '../../pki/certificates.js'
import { readPairFile, isRenewalOf } from '../../pki/key-pair-store.js'

/** The minimum interval between checks of the files. */
const reloadIntervalMs = 10_000

export interface PairSource {
  /** The pair that the kubeconfig had when it was loaded. */
  readonly pair: KeyPair | undefined
  /** Reads the pair from its files again. It is absent for an inline pair. */
  read?(): KeyPair | undefined
  readonly files: readonly string[]
  /** The file that holds the same user's rotated pair, such as kubelet-client-current.pem. */
  readonly store?: string
  /** The PEM bundle of the CAs that may sign a rotated certificate. */
  readonly ca?: string | undefined
}

/** Returns a getter for the current pair. The getter returns the same object until the files change. */
export function currentPair(source: PairSource, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
  const files = [...source.files, ...(source.store ? [source.store] : [])]
  const latest = (own: KeyPair | undefined) => {
    const stored = source.store ? readPairFile(source.store) : undefined
    return own && stored && isRenewalOf(stored.cert, own.cert, source.ca) ? stored : own
  }
  let current = latest(source.pair)
  if (files.length === 0) return () => current
  let seen = stampOf(files)
  let seenAtMs = clock.monotonic()
  return () => {
    if (clock.monotonic() - seenAtMs < reloadIntervalMs) return current
    seenAtMs = clock.monotonic()
    const stamp = stampOf(files)
    if (stamp === seen) return current
    seen = stamp
    try {
      current = latest(source.read ? source.read() : source.pair) ?? current
    } catch (error) {
      // Keep the previous certificate, which may still be valid.
      logger.error('Failed to read the renewed client certificate', { files: files.join(','), error: messageOf(error) })
    }
    return current
  }
}

function stampOf(files: readonly string[]): string {
  return files
    .map((file) => {
      const stats = statSync(file, { throwIfNoEntry: false })
      return stats ? `${stats.ino}:${stats.mtimeMs}` : ''
    })
    .join(' ')
}
