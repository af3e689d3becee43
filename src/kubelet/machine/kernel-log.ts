/**
 * Detects system OOM kills in /dev/kmsg (Documentation/ABI/testing/dev-kmsg). Kills caused by a cgroup limit are ignored, because the
 * runtime reports them.
 */
import { closeSync, constants, openSync, readSync } from 'node:fs'
import type { Cancel, Clock } from '../../base/clock.js'

export interface OomVictim {
  readonly process: string
  readonly pid: number
}

/** Parses the kernel's multiline OOM report and returns the victim at the line that names it. */
export class OomLines {
  #isOpen = false

  next(line: string): OomVictim | undefined {
    if (line.includes('invoked oom-killer:')) this.#isOpen = true
    if (!this.#isOpen) return undefined
    const ofGroup = /oom-kill:.*,oom_memcg=([^,]*),/.exec(line)
    if (ofGroup && ofGroup[1] !== '/') this.#isOpen = false
    const killed = this.#isOpen ? /Killed process (\d+) \((.+)\) total-vm/.exec(line) : undefined
    if (!killed) return undefined
    this.#isOpen = false
    return { pid: Number(killed[1]), process: killed[2] as string }
  }
}

const periodMs = 2_000
/** The kernel's maximum record size. */
const recordBytesMax = 8_192

/** Calls `victim` for each future system OOM kill. Throws if the log cannot be read. */
export function followKernelLog(clock: Clock, victim: (victim: OomVictim) => void, path = '/dev/kmsg'): Cancel {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
  const lines = new OomLines()
  const buffer = Buffer.alloc(recordBytesMax)
  // Skip old records, which the previous kubelet process has reported.
  for (const _ of records(file, buffer));
  let cancel: Cancel = () => undefined
  const look = () => {
    for (const line of records(file, buffer)) {
      const found = lines.next(line)
      if (found) victim(found)
    }
    cancel = clock.timer(periodMs, look)
  }
  look()
  return () => {
    cancel()
    closeSync(file)
  }
}

/** Yields the available records. Each read returns one "PRIORITY,NUMBER,TIME,FLAGS;MESSAGE". */
function* records(file: number, buffer: Buffer): Generator<string> {
  for (;;) {
    try {
      const length = readSync(file, buffer)
      if (length === 0) return
      yield buffer.toString('utf8', 0, length)
    } catch (error) {
      // EPIPE means that unread records were overwritten. The next read continues after them.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') return
    }
  }
}
