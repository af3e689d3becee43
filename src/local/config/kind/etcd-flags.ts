/** Decides which additional flags of a kind configuration a lab's stacked etcd gets. Only that etcd knows which flags exist. */
import { changesResult, debugging, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import type { Arg } from '../layout/settings.js'
import { onPrograms } from './impacts.js'
import type { PatchedArg } from './patches.js'
import type { Review } from './review.js'

/** These flags differ between the members, or move the files that `save`, `node remove` and a restore use. */
const reserved = /^(name|data-dir|wal-dir|config-file|force-new-cluster|initial-cluster(-state)?|initial-advertise-peer-urls)$/

/** The probes of etcd's static pod call this port of the loopback address. */
const probePort = '2381'

/** Returns the flags that etcd gets, and reports the others. */
export function etcdArgs(given: readonly PatchedArg[], review: Review): Arg[] {
  return given.flatMap((arg) => {
    const { name, value, field } = arg
    if (!review.capabilities.kubeadm || review.hasExternalEtcd)
      return review.ignore(field, 'only the stacked etcd of a lab (--driver docker) takes flags', impactOf(arg, given, review))
    if (reserved.test(name)) return review.ignore(field, 'Quorate sets this flag itself', changesResult)
    const usable = name === 'listen-metrics-urls' ? withProbeUrl(value) : value
    if (usable === undefined)
      return review.ignore(field, 'each URL must be http://HOST:PORT, with the host 0.0.0.0, [::] or 127.0.0.1', changesResult)
    review.applied.add(field)
    return { name, value: usable }
  })
}

/** Returns undefined if a member cannot listen on one of the URLs, or the probes could not use it. */
function withProbeUrl(value: string): string | undefined {
  const ports = value.split(',').map((url) => /^http:\/\/(?:0\.0\.0\.0|\[::\]|127\.0\.0\.1):(\d+)$/.exec(url)?.[1])
  if (ports.includes(undefined)) return undefined
  return ports.includes(probePort) ? value : `${value},http://127.0.0.1:${probePort}`
}

/** Returns the impact of a flag that the cluster's store does not get. */
function impactOf({ name, value }: Arg, all: readonly Arg[], review: Review): Impact {
  if (/^(unsafe-no-fsync|heartbeat-interval|election-timeout|snapshot-count|auto-compaction-mode)$/.test(name)) return tuning
  if (name === 'log-level' || name === 'enable-pprof') return debugging
  if (name === 'listen-metrics-urls' || name === 'metrics') return onPrograms(review)
  // The API server compacts every five minutes, so a retention of hours expires no resource version.
  const countsRevisions = all.some((each) => each.name === 'auto-compaction-mode' && each.value === 'revision')
  return name === 'auto-compaction-retention' && !countsRevisions && /^\d+h?$/.test(value) ? tuning : changesResult
}
