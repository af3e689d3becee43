/** Reads a process's start time, which distinguishes it from a later process with the same PID. A zombie counts as exited. */
import { readFileSync } from 'node:fs'
import { execFileSync } from './child-process.js'
import { markOf } from './process-marks.js'

/** The host operations that this module uses. Tests supply their own. */
export interface ProcessMachine {
  readonly os: NodeJS.Platform
  readFile(path: string): string
  /** Runs a program and returns its standard output. Throws if it fails. */
  run(program: string, args: readonly string[]): string
  /** On Windows: see process-marks.ts. */
  markOf(pid: number): string | undefined
  /** Works like process.kill, including its error codes. */
  signal(pid: number, signal: NodeJS.Signals | 0): void
}

export const thisMachine: ProcessMachine = {
  os: process.platform,
  readFile: (path) => readFileSync(path, 'utf8'),
  // A fixed locale and time zone keep start times comparable.
  run: (program, args) =>
    execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'], env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' } }),
  markOf,
  signal: (pid, signal) => void process.kill(pid, signal),
}

/** Returns undefined if no process has this PID. */
export function processStart(pid: number, machine: ProcessMachine = thisMachine): string | undefined {
  if (machine.os === 'linux') return linuxStart(machine, pid)
  return exists(machine, pid) ? queriedStart(machine, pid) : undefined
}

function exists(machine: ProcessMachine, pid: number): boolean {
  try {
    machine.signal(pid, 0)
    return true
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/** Reads field 22 of /proc/PID/stat, in ticks since boot. The command name before it may contain spaces and parentheses. */
function linuxStart(machine: ProcessMachine, pid: number): string | undefined {
  let stat: string
  try {
    stat = machine.readFile(`/proc/${pid}/stat`)
  } catch {
    return undefined
  }
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19]
}

function queriedStart(machine: ProcessMachine, pid: number): string | undefined {
  try {
    if (machine.os === 'win32') return machine.markOf(pid)
    const [state = '', ...start] = machine
      .run('ps', ['-o', 'stat=,lstart=', '-p', String(pid)])
      .trim()
      .split(/\s+/)
    return state === '' || state.startsWith('Z') ? undefined : start.join(' ')
  } catch {
    return undefined
  }
}
