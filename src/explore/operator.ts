import type { ChildProcess } from 'node:child_process'
import { messageOf } from '../base/errors.js'
import { spawn, spawnSync } from '../base/node/child-process.js'
import { goDirectories, kubeconfigIn, operatorEnvironment } from './operator-environment.js'

const outputLengthMax = 4_000
let goVariables: NodeJS.ProcessEnv | undefined

/** The process of the operator under test. It leads a process group, so that a crash also ends the children of `go run` or `npm start`. */
export class Operator {
  /** The end of the output of all its runs. */
  output = ''
  /** Describes how the process ended, if it has ended without being killed. */
  exit: string | undefined
  readonly #command: readonly string[]
  readonly #env: NodeJS.ProcessEnv
  #child: ChildProcess | undefined
  readonly #killOnExit = (): void => this.kill()

  /** `home` has the kubeconfig of the test cluster. */
  constructor(command: readonly string[], home: string) {
    goVariables ??= goDirectories()
    this.#command = command.map((word) => word.replaceAll('{kubeconfig}', kubeconfigIn(home)))
    this.#env = operatorEnvironment(home, { ...process.env, ...goVariables }, process.platform)
  }

  get isRunning(): boolean {
    return this.#child !== undefined
  }

  start(): void {
    const [program = '', ...args] = this.#command
    const child = spawn(program, args, { env: this.#env, stdio: ['ignore', 'pipe', 'pipe'], detached: process.platform !== 'win32' })
    const ended = (how: string): void => {
      if (this.#child !== child) return
      this.kill()
      this.exit = how
    }
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.output = (this.output + text).slice(-outputLengthMax)))
    child.once('error', (error) => ended(`could not be started: ${messageOf(error)}`))
    child.once('exit', (code, signal) => ended(`exited with ${signal ?? `code ${code}`}`))
    process.once('exit', this.#killOnExit)
    this.#child = child
    this.exit = undefined
  }

  kill(): void {
    const pid = this.#child?.pid
    const isAlive = this.#child?.exitCode === null
    this.#child = undefined
    process.off('exit', this.#killOnExit)
    if (pid === undefined) return
    // Windows has no process groups.
    if (process.platform === 'win32' && isAlive) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' })
    try {
      process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL')
    } catch {
      // The whole group has already exited.
    }
  }
}
