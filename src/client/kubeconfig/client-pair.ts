/**
 * The client certificate of a kubeconfig as it is now. One that lies in files may be renewed there while the component runs: new
 * connections use the new one, and what is under way goes on.
 */
import { statSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { KeyPair } from '../../pki/certificates.js'
import { readPairFile, succeeds } from '../../pki/key-pair-store.js'

/** How old what is known of the files may be. */
const lookMs = 10_000

export interface PairSource {
  /** Of the kubeconfig, as first read. */
  readonly pair: KeyPair | undefined
  /** Where that came from, when it did not come from the kubeconfig's own text. */
  read?(): KeyPair | undefined
  readonly files: readonly string[]
  /** Where newer ones of the same user are put (the kubelet's kubelet-client-current.pem). */
  readonly store?: string
  /** PEM bundle that those have to be signed by. */
  readonly ca?: string | undefined
}

/** The same object for as long as nothing has changed. */
export function currentPair(source: PairSource, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
  const files = [...source.files, ...(source.store ? [source.store] : [])]
  const latest = (own: KeyPair | undefined) => {
    const stored = source.store ? readPairFile(source.store) : undefined
    return own && stored && succeeds(stored.cert, own.cert, source.ca) ? stored : own
  }
  let current = latest(source.pair)
  if (files.length === 0) return () => current
  let seen = stampOf(files)
  let seenAtMs = clock.monotonic()
  return () => {
    if (clock.monotonic() - seenAtMs < lookMs) return current
    seenAtMs = clock.monotonic()
    const stamp = stampOf(files)
    if (stamp === seen) return current
    seen = stamp
    try {
      current = latest(source.read ? source.read() : source.pair) ?? current
    } catch (error) {
      // The last one may still be good.
      logger.error('A renewed client certificate cannot be read', { files: files.join(','), error: messageOf(error) })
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
