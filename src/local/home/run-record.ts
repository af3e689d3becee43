/**
 * A run record is a file that identifies a process of a local cluster. Commands use it to find the process. The process exits if the file
 * is removed or names another process, so that it never outlives its cluster.
 */
import { readFileSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { pollUntil } from '../../base/poll.js'

export interface RunRecord {
  readonly pid: number
  /** Distinguishes the process from a later one with the same PID. */
  readonly start: string
}

/** The environment variable that gives a process the path of its record. */
export const recordVariable = 'QUORATE_RUN_RECORD'

export function parseRunRecord(text: string): RunRecord | undefined {
  try {
    const { pid, start } = JSON.parse(text) as RunRecord
    return Number.isInteger(pid) && pid > 0 && typeof start === 'string' ? { pid, start } : undefined
  } catch {
    return undefined
  }
}

export interface RecordWatch {
  readonly file: string
  readonly pid: number
  readonly clock: Clock
  /** Called once when the record is removed or names another process. */
  onLost(): void
}

/** On Windows, removing the record replaces SIGTERM. A command is then waiting for the exit, so the interval is shorter. */
const everyMs = process.platform === 'win32' ? 250 : 5_000
/** The time to wait for the record to appear. The parent writes it after the spawn, and can be interrupted before that. */
const graceMs = 10_000
const appearPollMs = 20

/**
 * A process calls this before it opens any port or data. No command can find a process without a record, so it would block its own
 * replacement. `file` is undefined for a process that is not part of a local cluster.
 */
export async function untilRecorded(clock: Clock, file = process.env[recordVariable], pid = process.pid): Promise<void> {
  if (!file || (await pollUntil({ clock, timeoutMs: graceMs, intervalMs: appearPollMs }, () => recordedPid(file) === pid))) return
  throw new QuorateError('StartFailed', `process ${pid} is not recorded in ${file}: the command that started it was interrupted`)
}

/** Watches the record, and returns a function that cancels the watch. */
export function watchRunRecord({ file, pid, clock, onLost }: RecordWatch): () => void {
  let cancel: () => void = () => undefined
  const look = () => {
    const recorded = recordedPid(file)
    // A read error does not prove that the record was removed.
    if (recorded !== pid && recorded !== 'unknown') {
      onLost()
      return
    }
    cancel = clock.timer(clock.roughly(everyMs), look)
  }
  cancel = clock.timer(everyMs, look)
  return () => cancel()
}

function recordedPid(file: string): number | 'none' | 'unknown' {
  try {
    return parseRunRecord(readFileSync(file, 'utf8'))?.pid ?? 'none'
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    return code === 'ENOENT' || code === 'ENOTDIR' ? 'none' : 'unknown'
  }
}
