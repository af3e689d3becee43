/** Runs programs from argument lists, never through a shell, and puts a time limit on every wait. */
import { closeSync, openSync } from 'node:fs'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { spawn } from '../../../base/node/child-process.js'
import { systemPath } from '../../command-host.js'
import { type ChildControl, type RunOptions, type RunResult, runChild } from '../../run-child.js'

/** The time between two checks of a process or a cgroup. */
export const intervalMs = 20

export function run([file = '', ...args]: readonly string[], clock: Clock, options: RunOptions = {}): Promise<RunResult> {
  const control: ChildControl = {
    start: (stdio) => spawn(file, args, { stdio, detached: true, env: { PATH: systemPath, ...options.env } }),
    kill: ({ pid }) => pid !== undefined && kill(-pid),
  }
  return runChild(control, clock, options)
}

/** The kernel kills a program with this prefix when its parent exits. */
export const endsWithParent: readonly string[] = ['setpriv', '--pdeathsig', 'KILL']

/** Starts a program in a session of its own, with its output in a file, and returns its process ID. */
export function startDaemon(argv: readonly string[], log: string): number {
  const [file = '', ...args] = argv
  const output = openSync(log, 'w', 0o600)
  try {
    const child = spawn(file, args, { detached: true, cwd: '/', env: { PATH: systemPath }, stdio: ['ignore', output, output] })
    child.on('error', () => undefined).unref()
    if (child.pid === undefined) throw new QuorateError('ProgramMissing', `cannot run ${file}`, { remedy: `Install ${file}.` })
    return child.pid
  } finally {
    closeSync(output)
  }
}

export function kill(pid: number, signal: NodeJS.Signals | number = 'SIGKILL'): void {
  try {
    process.kill(pid, signal)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}
