/** A file that names one process as "BOOT_ID PID START_TIME". It never matches a later process that reuses the ID, even after a reboot. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { readIfPresent } from '../../../base/node/files.js'
import { processStart } from '../../../base/node/process-start.js'

const bootId = (): string => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()

export function recordProcess(file: string, pid: number): void {
  writeFileSync(`${file}.new`, `${bootId()} ${pid} ${processStart(pid) ?? ''}\n`, { mode: 0o600 })
  renameSync(`${file}.new`, file)
}

/** Returns the ID of the recorded process if it still runs. */
export function recordedProcess(file: string): number | undefined {
  const [, boot, pid, start] = /^(\S+) (\d+) (\d+)\n$/.exec(readIfPresent(file) ?? '') ?? []
  return pid !== undefined && boot === bootId() && processStart(Number(pid)) === start ? Number(pid) : undefined
}
