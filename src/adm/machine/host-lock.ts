/**
 * Lets one command at a time change a host. A command announces itself with a file in /run, and proceeds if it then finds no file of
 * another running process. Each file names its own process, so the lock of a killed command needs no takeover, which could race.
 */
import { rmSync, writeFileSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { processStart } from '../../base/node/process-start.js'
import { scaled } from '../../base/timeout-scale.js'
import type { NodeFiles } from './node-files.js'

export interface LockedHost {
  readonly files: NodeFiles
  readonly clock: Pick<Clock, 'monotonic' | 'sleep'>
  /** A dry run changes nothing, so it takes no lock. */
  readonly dryRun?: boolean | undefined
  print(line: string): void
}

const lockWaitMs = 30_000
const lockPollMs = 200

/** Runs `act` with the lock held. Throws QuorateError HostBusy if another command does not release it in time. */
export async function withHostLock<T>(host: LockedHost, act: () => Promise<T>): Promise<T> {
  const own = host.files.locate(`/run/quorate-${process.pid}-${processStart(process.pid)}.lock`)
  if (host.dryRun || !(await acquire(own, host))) return act()
  try {
    return await act()
  } finally {
    rmSync(own, { force: true })
  }
}

async function acquire(own: string, { files, clock, print }: LockedHost): Promise<boolean> {
  const deadline = clock.monotonic() + scaled(lockWaitMs)
  for (let tries = 1; announce(own); tries++) {
    const other = otherHolder(files)
    if (other === undefined) return true
    rmSync(own)
    if (clock.monotonic() >= deadline)
      throw new QuorateError('HostBusy', `another quorate command (process ${other}) is changing this host`, {
        remedy: `Wait for that command to finish, then try again. To see which command it is, run: ps -fp ${other}`,
      })
    if (tries === 1) print(`Waiting for another quorate command (process ${other}) that is changing this host`)
    // Two commands that start together both step back, so their pauses must differ.
    await clock.sleep(lockPollMs + (process.pid % lockPollMs))
  }
  return false
}

/** Returns false for a user other than root, whom later checks report, and for a --rootfs that is not a running system. */
function announce(path: string): boolean {
  try {
    writeFileSync(path, '', { mode: 0o600 })
    return true
  } catch (error) {
    if (['EACCES', 'ENOENT', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) return false
    throw error
  }
}

/** Also removes the files of killed commands. */
function otherHolder(files: NodeFiles): number | undefined {
  for (const name of files.list('/run')) {
    const [, pid, start] = /^quorate-(\d+)-(.+)\.lock$/.exec(name) ?? []
    if (pid === undefined) continue
    if (processStart(Number(pid)) !== start) files.remove(`/run/${name}`)
    else if (Number(pid) !== process.pid) return Number(pid)
  }
  return undefined
}
