/** Runs programs from argument lists, never through a shell, and puts a time limit on every wait. */
import { spawn } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { constants } from 'node:os'
import { Readable } from 'node:stream'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { scaled, slowMachineHint } from '../../../base/timeout-scale.js'

export interface RunOptions {
  readonly stdin?: string | Uint8Array | Readable
  /** After this time, multiplied by the timeout scale, the program and its process group are killed. Defaults to two minutes. */
  readonly timeoutMs?: number
  /** Kills the program and rejects with the signal's reason. */
  readonly signal?: AbortSignal
  /** Added to a clean environment. */
  readonly env?: Readonly<Record<string, string>>
}

export interface RunResult {
  /** The exit code, or 128 plus the number of the signal that ended the program. */
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
/** The time between two checks of a process or a cgroup. */
export const intervalMs = 20

export function run(argv: readonly string[], clock: Clock, options: RunOptions = {}): Promise<RunResult> {
  const { stdin, timeoutMs = 120_000, signal, env } = options
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const [file = '', ...args] = argv
    const child = spawn(file, args, { detached: true, env: { PATH: systemPath, ...env } })
    let stdout = ''
    let stderr = ''
    const killGroup = () => child.pid !== undefined && kill(-child.pid)
    const cancelTimer = clock.timer(scaled(timeoutMs), () => {
      stderr += `\ntimed out after ${scaled(timeoutMs) / 1000}s. ${slowMachineHint}`
      killGroup()
      // A daemon that left the process group can hold the pipes open.
      child.stdout.destroy()
      child.stderr.destroy()
    })
    const release = () => {
      cancelTimer()
      signal?.removeEventListener('abort', abort)
    }
    const fail = (error: unknown) => {
      release()
      killGroup()
      reject(error)
    }
    const abort = () => fail(signal?.reason)
    signal?.addEventListener('abort', abort)
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    child.once('error', (error) => (stderr += error.message))
    child.once('close', (code, endedBy) => {
      release()
      if (child.pid === undefined) resolve({ code: 127, stdout, stderr })
      else resolve({ code: endedBy ? 128 + constants.signals[endedBy] : (code ?? 1), stdout, stderr })
    })
    // A program can exit without reading its input. Its exit code says whether that is a failure.
    child.stdin.on('error', () => undefined)
    if (stdin instanceof Readable) stdin.once('error', fail).pipe(child.stdin)
    else child.stdin.end(stdin)
  })
}

/** Returns the output of a program that succeeded. Otherwise it throws an error that starts with `what`. */
export function outputOf(what: string, { code, stdout, stderr }: RunResult): string {
  if (code === 0) return stdout
  throw new QuorateError('ProgramFailed', `${what} failed with exit code ${code}: ${(stderr.trim() || stdout.trim()).slice(-2000)}`)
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
