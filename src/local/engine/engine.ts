/** Runs the commands of a container engine. The engine may be in a VM, so Quorate uses neither its socket nor its files. */
import type { Clock } from '../../base/clock.js'
import { spawn } from '../../base/node/child-process.js'
import { type ChildControl, outputOf, type RunOptions, type RunResult, runChild } from '../run-child.js'
import type { SpawnOptionsWithoutStdio } from 'node:child_process'

export const engineKinds = ['docker', 'podman'] as const
export type EngineKind = (typeof engineKinds)[number]

export function isEngine(driver: string | undefined): driver is EngineKind {
  return engineKinds.some((kind) => kind === driver)
}

const errorBytesMax = 4096

/** The command keeps this process's environment, which selects the engine, as DOCKER_HOST does. */
export class Engine {
  readonly kind: EngineKind
  readonly #clock: Clock

  constructor(kind: EngineKind, clock: Clock) {
    this.kind = kind
    this.#clock = clock
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const control: ChildControl = {
      start: (stdio) => spawn(this.kind, args, { ...spawnOptions(options), stdio }),
      kill: (child) => child.kill('SIGKILL'),
    }
    return runChild(control, this.#clock, options)
  }

  /** Yields the standard output of a command that must succeed. The command's input stays open until the reader is done. */
  async *stream(args: readonly string[]): AsyncGenerator<Buffer> {
    const child = spawn(this.kind, args, spawnOptions({}))
    let stderr = ''
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-errorBytesMax)))
    child.once('error', (error) => (stderr += error.message))
    const exit = new Promise<number | null>((resolve) => child.once('close', resolve))
    try {
      yield* child.stdout
      outputOf(`\`${this.kind} ${args[0]}\``, { code: (await exit) ?? 1, stdout: '', stderr })
    } finally {
      child.stdin.destroy()
      child.kill('SIGKILL')
    }
  }

  /** Returns the standard output of a command that must succeed. */
  async must(args: readonly string[], options: RunOptions = {}): Promise<string> {
    return outputOf(`\`${this.kind} ${args.slice(0, 2).join(' ')}\``, await this.run(args, options))
  }

  /** Returns the lines of that output. */
  async lines(args: readonly string[]): Promise<string[]> {
    return (await this.must(args)).split(/\r?\n/).filter(Boolean)
  }
}

function spawnOptions({ env }: RunOptions): SpawnOptionsWithoutStdio {
  // Ctrl+C must not end the command: the engine would finish its work, unseen by the cleanup that follows.
  return { detached: process.platform !== 'win32', windowsHide: true, env: { ...process.env, ...env } }
}
