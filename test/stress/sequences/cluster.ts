/** A cluster in a home of its own, which the suite changes through the built `quorate` command. */
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, statfsSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { scaled } from '../../../src/base/timeout-scale.js'
import { localContext } from '../../../src/cli/local/context.js'
import { type ClusterPaths, clusterPaths } from '../../../src/local/home/paths.js'
import { type Lab, openLab } from '../../../src/local/providers/hosts/lab.js'
import { must, type Run, run } from '../../support/programs.js'
import { checkEnded } from './check-commands.js'
import { clusterFlags, type Shape } from './shape.js'
import { Violation } from './violation.js'

/** The size of the tmpfs that is the home of a local cluster. */
export const homeBytes = 3 * 2 ** 30
/** A command hangs if it outlasts its own longest wait, which is five minutes. */
const commandTimeoutMs = 420_000
/** The first `up` in Docker builds the node image. */
const createTimeoutMs = 1_200_000

interface RunSettings {
  readonly timeoutMs?: number
  readonly isQuiet?: boolean
  /** A command that starts the program, such as `timeout 2`. */
  readonly prefix?: readonly string[]
}

export class Cluster {
  readonly shape: Shape
  readonly dir = mkdtempSync(join(tmpdir(), 'seq-'))
  readonly name = basename(this.dir).toLowerCase()
  readonly home = join(this.dir, 'home')
  /** The file of the steps `save`, `restore` and `test-backup`. */
  readonly snapshot = join(this.dir, 'snapshot.db')
  readonly paths: ClusterPaths = clusterPaths(this.home, this.name)
  /** The file that records the commands and observations of all sequences on this cluster. */
  readonly transcript: string
  readonly #entry: string
  #isMounted = false

  /** `entry` is the bin/quorate.js of a build. */
  constructor(shape: Shape, entry: string, transcript: string) {
    this.transcript = transcript
    this.shape = shape
    this.#entry = entry
  }

  async create(): Promise<void> {
    const { kind, isLab, controlPlanes, workers } = this.shape
    mkdirSync(this.home)
    if (!isLab) await must('mount', ['-t', 'tmpfs', '-o', `size=${homeBytes},mode=700`, 'tmpfs', this.home])
    this.#isMounted = !isLab
    await this.must(
      ['up', this.name, ...clusterFlags[kind], `--control-planes=${controlPlanes.length}`, `--workers=${workers.length}`],
      createTimeoutMs,
    )
  }

  /** Each restore and recovery keeps the old data, which fills the home in time. */
  get hasRoom(): boolean {
    const { bfree, bsize } = statfsSync(this.home)
    return bfree * bsize > homeBytes / 2
  }

  lab(): Lab {
    return openLab({ ...localContext(), home: this.home, launcher: { node: process.execPath, entry: this.#entry } }, this.name)
  }

  /** Runs `quorate` or `kubectl`. Throws a Violation if it hangs or crashes. */
  async run([program = '', ...args]: readonly string[], settings: RunSettings = {}): Promise<Run> {
    const { timeoutMs = commandTimeoutMs, isQuiet = false, prefix = [] } = settings
    const options = {
      env: { QUORATE_HOME: this.home, KUBECONFIG: join(this.dir, 'kubeconfig') },
      cwd: this.dir,
      timeoutMs: scaled(timeoutMs),
    }
    const line = [...prefix, program, ...args].join(' ')
    if (!isQuiet) this.note(`$ ${line}`)
    const [first = '', ...rest] = [...prefix, ...(program === 'quorate' ? [process.execPath, this.#entry] : [program]), ...args]
    const result = await run(first, rest, options)
    if (!isQuiet || result.stderr) this.note(`exit ${result.code}\n${isQuiet ? '' : result.stdout}${result.stderr}`.trim())
    checkEnded(line, result)
    return result
  }

  /** Runs a `quorate` command that must succeed. */
  async must(args: readonly string[], timeoutMs = commandTimeoutMs): Promise<void> {
    const { code, stderr } = await this.run(['quorate', ...args], { timeoutMs })
    if (code !== 0) throw new Violation('exit code', `\`quorate ${args.join(' ')}\` exited with ${code}: ${stderr.trim().slice(-500)}`)
  }

  note(line: string): void {
    appendFileSync(this.transcript, `${new Date().toISOString().slice(11, 23)} ${line}\n`)
  }

  async saveLogs(directory: string): Promise<void> {
    await this.run(['quorate', 'status', this.name])
    await this.run(['quorate', 'kind', 'export', 'logs', directory, '--name', this.name])
    const filter = (path: string): boolean => path.endsWith('.log') || statSync(path).isDirectory()
    cpSync(this.paths.run, join(directory, 'run'), { recursive: true, filter })
  }

  /** The directory stays if the cluster cannot be deleted, because only its files identify the processes. */
  async delete(): Promise<void> {
    if (statSync(this.paths.dir, { throwIfNoEntry: false })) await this.must(['delete', this.name])
    if (this.#isMounted) await must('umount', ['--lazy', this.home])
    rmSync(this.dir, { recursive: true })
  }
}
