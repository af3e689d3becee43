/** Runs the proxy's external programs without a shell, with input on stdin and a timeout. */
import { once } from 'node:events'
import { QuorateError } from '../base/errors.js'
import { nextTurn } from '../base/next-turn.js'
import { spawn } from '../base/node/child-process.js'
import { scaled } from '../base/timeout-scale.js'

/** Runs a program and returns its standard output. */
export type RunProgram = (program: string, args: readonly string[], input?: Iterable<string>) => Promise<string>

export interface ProgramOptions {
  /** A command prefix. For example, ['ip', 'netns', 'exec', NAME] runs the program in a network namespace. */
  readonly prefix?: readonly string[]
  readonly timeoutMs?: number
}

const timeoutMsDefault = 120_000
const stderrLengthMax = 2_000

export class ProgramError extends QuorateError {
  readonly exitCode: number | null

  constructor(program: string, exitCode: number | null, stderr: string) {
    super(
      'ProgramFailed',
      `${program} ${exitCode === null ? 'was terminated by a signal' : `failed with exit code ${exitCode}`}: ${stderr.trim()}`,
    )
    this.exitCode = exitCode
  }
}

/** A program that waits for its input. */
export interface StartedProgram {
  /** Whether the program can still receive input. */
  readonly isRunning: boolean
  /** Rejects with ProgramError for a nonzero exit code, or with QuorateError if the program could not be started. */
  finish(input?: Iterable<string>): Promise<string>
}

export type StartProgram = (program: string, args: readonly string[]) => StartedProgram

export function runProgram(options: ProgramOptions = {}): RunProgram {
  return runBy(startProgram(options))
}

export function runBy(start: StartProgram): RunProgram {
  return async (program, args, input) => start(program, args).finish(input)
}

export function startProgram({ prefix = [], timeoutMs = scaled(timeoutMsDefault) }: ProgramOptions = {}): StartProgram {
  return (program, args) => {
    const [command = program, ...rest] = [...prefix, program, ...args]
    const child = spawn(command, rest, { stdio: ['pipe', 'pipe', 'pipe'] })
    const output: string[] = []
    let errors = ''
    let isRunning = true
    child.stdout.setEncoding('utf8').on('data', (text: string) => output.push(text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      if (errors.length < stderrLengthMax) errors += text.slice(0, stderrLengthMax - errors.length)
    })
    const ended = new Promise<number | null>((resolve, reject) => {
      child.once('error', (error) =>
        reject(
          new QuorateError('ProgramMissing', `cannot run ${program}: ${error.message}`, { remedy: `Install ${program}.`, cause: error }),
        ),
      )
      child.once('close', resolve)
    }).finally(() => {
      isRunning = false
    })
    // A program that does not read its input closes it early; its exit code says why.
    child.stdin.on('error', () => undefined)
    // Prevents an unhandled rejection before `finish` is called.
    ended.catch(() => undefined)
    return {
      get isRunning() {
        return isRunning
      },
      async finish(input = []) {
        const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
        try {
          await feed(child.stdin, input)
          const code = await ended
          if (code !== 0) throw new ProgramError(program, code, errors)
          return output.join('')
        } finally {
          clearTimeout(timer)
        }
      },
    }
  }
}

async function feed(stdin: NodeJS.WritableStream & { readonly destroyed?: boolean }, input: Iterable<string>): Promise<void> {
  for (const piece of input) {
    if (stdin.destroyed) return
    if (piece === '') continue
    if (!stdin.write(piece)) await Promise.race([once(stdin, 'drain'), once(stdin, 'close')])
    else await nextTurn()
  }
  stdin.end()
}
