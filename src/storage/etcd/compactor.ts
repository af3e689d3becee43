/**
 * Compacts etcd's history, which otherwise grows without bound. One API server compacts in each interval. The servers coordinate through
 * the version of the same key that upstream's kube-apiserver uses, so both kinds can share an etcd.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import type { Store } from '../store.js'
import { CompactedError } from '../store.js'

export interface CompactorOptions {
  readonly store: Store
  readonly clock: Clock
  readonly logger: Logger
  /** History is kept at least this long and at most about twice as long. */
  readonly intervalMs: number
}

export interface Compactor {
  stop(): void
}

/** The key that upstream's kube-apiserver uses. Its value is the revision of the latest compaction. */
const electionKey = 'compact_rev_key'

export function startCompactor({ store, clock, logger, intervalMs }: CompactorOptions): Compactor {
  let stopped = false
  let cancel: Cancel = () => undefined
  /** The key's version and the store's revision in the previous round. */
  let knownVersion = 0
  let knownRevision = 0

  const round = async () => {
    const entry = await store.get(electionKey)
    // Another server has compacted in this round.
    if ((entry?.version ?? 0) !== knownVersion) {
      knownVersion = entry?.version ?? 0
      knownRevision = await store.revision()
      return
    }
    const value = new TextEncoder().encode(String(knownRevision))
    const result = await store.commit({ key: electionKey, expect: entry?.revision ?? 'absent', value })
    if (!result.ok) {
      knownVersion = result.current?.version ?? 0
      knownRevision = result.revision
      return
    }
    const target = knownRevision
    knownVersion++
    knownRevision = result.revision
    if (target > 0) await store.compact(target)
  }
  const tick = async () => {
    try {
      await round()
    } catch (error) {
      if (!(error instanceof CompactedError))
        logger.warn(warning('Failed to compact the etcd history', retried), { error: messageOf(error) })
    }
    if (!stopped) cancel = clock.timer(intervalMs, () => void tick())
  }
  void tick()
  return {
    stop() {
      stopped = true
      cancel()
    },
  }
}
