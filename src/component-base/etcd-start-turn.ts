/**
 * Starts the etcd members of a local cluster one after the other. A member opens its peer port, queries each peer for its hash or its
 * member list, and serves that port only afterward. Members that start at the same time therefore wait out a timeout for each other.
 */
import type { Clock } from '../base/clock.js'
import { readIfPresent, remove } from '../base/node/files.js'
import { isListening } from '../base/node/listening.js'
import { tryLockFile } from '../base/node/lock-file.js'
import { scaled } from '../base/timeout-scale.js'
import { flagIn } from './etcd-args.js'

/** `quorate up` sets it to the path of a lock file that the cluster's members share. */
export const startLockVariable = 'QUORATE_ETCD_START_LOCK'

/** etcd waits this long for a peer's hash, so a longer wait for a killed or paused holder would gain nothing. */
const turnMs = 7_000
const pollMs = 10

/**
 * Resolves when etcd may start with these arguments. Its turn lasts until it serves, or until the caller aborts `ended`. The turn only
 * saves time, so it never rejects.
 */
export async function untilStartTurn(args: readonly string[], clock: Clock, ended: AbortSignal): Promise<void> {
  const lock = process.env[startLockVariable]
  const metricsPort = Number(/^http:\/\/127\.0\.0\.1:(\d+)/.exec(flagIn(args, 'listen-metrics-urls'))?.[1])
  if (!lock || !metricsPort) return
  try {
    const record = await acquire(lock, clock, ended)
    // etcd opens its metrics port right after it starts to serve its peers, with or without a quorum.
    void untilListening(metricsPort, clock, ended).finally(() => release(lock, record))
  } catch {
    // etcd has been stopped, or the disk has no room for the lock.
  }
}

async function acquire(lock: string, clock: Clock, ended: AbortSignal): Promise<string> {
  // The clock may have been set back.
  const hasExpired = (record: string): boolean => !(Math.abs(clock.now() - Number.parseInt(record, 10)) < scaled(turnMs))
  for (;;) {
    const record = `${clock.now()} ${process.pid}`
    if (tryLockFile(lock, record, hasExpired)) return record
    await clock.sleep(pollMs, ended)
  }
}

async function untilListening(port: number, clock: Clock, ended: AbortSignal): Promise<void> {
  while (!ended.aborted && !(await isListening(port))) await clock.sleep(pollMs, ended).catch(() => undefined)
}

function release(lock: string, record: string): void {
  try {
    if (readIfPresent(lock) === record) remove(lock)
  } catch {
    // The turn then expires.
  }
}
