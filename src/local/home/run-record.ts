/**
 * A run record is a file that identifies a process of a local cluster. Commands use it to find the process. The process exits if the file
 * is removed or names another process, so that it never outlives its cluster.
 */
import { readFileSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'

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

/** Watches the record, and returns a function that cancels the watch. */
export function watchRunRecord({ file, pid, clock, onLost }: RecordWatch): () => void {
  const startedAt = clock.monotonic()
  let seen = false
  let cancel: () => void = () => undefined
  const look = () => {
    const recorded = recordedPid(file)
    if (recorded === pid) seen = true
    // A read error does not prove that the record was removed.
    else if (recorded !== 'unknown' && (seen || clock.monotonic() - startedAt >= graceMs)) {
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
