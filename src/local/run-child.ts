/** Collects the output of a program, with a time limit. */
import type { ChildProcess, StdioOptions } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { constants } from 'node:os'
import { Readable } from 'node:stream'
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { scaled, slowMachineHint } from '../base/timeout-scale.js'

/** A file that a program reads itself, so that its content does not pass through this process. */
export interface InputFile {
  readonly file: string
}

export interface RunOptions {
  readonly stdin?: string | Uint8Array | Readable | InputFile
  /** After this time, multiplied by the timeout scale, the program and its process group are killed. Defaults to two minutes. */
  readonly timeoutMs?: number
  /** Kills the program and rejects with the signal's reason. */
  readonly signal?: AbortSignal
  /** Added to a clean environment. */
  readonly env?: Readonly<Record<string, string>>
  /** Receives the standard output and standard error as they arrive. */
  readonly onOutput?: (text: string) => void
}

export interface RunResult {
  /** The exit code, or 128 plus the number of the signal that ended the program. */
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface ChildControl {
  readonly start: (stdio: StdioOptions) => ChildProcess
  readonly kill: (child: ChildProcess) => unknown
}

export const runTimeoutMs = 120_000

/** Starts a program and returns its result. A program that cannot start has the exit code 127. */
export function runChild({ start, kill }: ChildControl, clock: Clock, options: RunOptions = {}): Promise<RunResult> {
  const { stdin, timeoutMs = runTimeoutMs, signal } = options
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const child = startWithInput(start, stdin)
    let stdout = ''
    let stderr = ''
    const cancelTimer = clock.timer(scaled(timeoutMs), () => {
      stderr += `\ntimed out after ${scaled(timeoutMs) / 1000}s. ${slowMachineHint}`
      kill(child)
      // A daemon that left the process group can hold the pipes open.
      child.stdout?.destroy()
      child.stderr?.destroy()
    })
    const release = () => {
      cancelTimer()
      signal?.removeEventListener('abort', abort)
    }
    const fail = (error: unknown) => {
      release()
      kill(child)
      reject(error)
    }
    const abort = () => fail(signal?.reason)
    signal?.addEventListener('abort', abort)
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text))
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    if (options.onOutput) for (const stream of [child.stdout, child.stderr]) stream?.on('data', options.onOutput)
    child.once('error', (error) => (stderr += error.message))
    child.once('close', (code, endedBy) => {
      release()
      if (child.pid === undefined) resolve({ code: 127, stdout, stderr })
      else resolve({ code: endedBy ? 128 + constants.signals[endedBy] : (code ?? 1), stdout, stderr })
    })
    if (!child.stdin) return
    // A program can exit without reading its input. Its exit code says whether that is a failure.
    child.stdin.on('error', () => undefined)
    if (stdin instanceof Readable) stdin.once('error', fail).pipe(child.stdin)
    else child.stdin.end(stdin)
  })
}

/** Starts a program whose standard input is the file, or else a pipe that the caller must end. */
export function startWithInput(start: ChildControl['start'], stdin: RunOptions['stdin']): ChildProcess {
  if (typeof stdin !== 'object' || !('file' in stdin)) return start('pipe')
  const descriptor = openSync(stdin.file, 'r')
  try {
    return start([descriptor, 'pipe', 'pipe'])
  } finally {
    closeSync(descriptor)
  }
}

/** Returns the output of a program that succeeded. Otherwise it throws an error that starts with `what`. */
export function outputOf(what: string, { code, stdout, stderr }: RunResult): string {
  if (code === 0) return stdout
  throw new QuorateError('ProgramFailed', `${what} failed with exit code ${code}: ${(stderr.trim() || stdout.trim()).slice(-2000)}`)
}
