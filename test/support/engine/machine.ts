/** The namespaces, cgroups and processes that take the place of an engine's VM. All processes exit when the caller's process does. */
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { pollUntil } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { Cgroups, inCgroups } from '../../../src/local/linux/namespaces/cgroups.js'
import { systemPath } from '../../../src/local/command-host.js'
import type { OtherDocker } from './other-docker.js'

export type EngineKind = 'docker' | 'podman'

/** The only names that resolve in the engine, each with the address of its relay. RFC 5737 reserves these addresses. */
const registries = ['deb.debian.org=192.0.2.1', 'conda.anaconda.org=192.0.2.2', 'registry.npmjs.org=192.0.2.3']
const clock = realClock()
const sibling = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
const isRunning = (child: ChildProcess): boolean => child.exitCode === null && child.signalCode === null

export class EngineMachine {
  readonly #cgroups: Cgroups
  readonly #log: string
  #init: ChildProcess | undefined

  constructor(
    readonly kind: EngineKind,
    readonly directory: string,
    readonly socket: string,
    readonly other?: OtherDocker,
  ) {
    this.#cgroups = new Cgroups(directory)
    this.#log = join(directory, 'engine.log')
  }

  /** Returns when the engine listens on its socket and the relay runs. */
  async boot(): Promise<void> {
    if (this.#init) throw new Error(`The ${this.kind} engine is already running.`)
    this.#cgroups.create()
    writeFileSync(this.#log, '')
    const unshare = ['unshare', '--net', '--mount-proc', '--pid', '--ipc', '--uts', '--kill-child']
    // The outer unshare stays out of the cgroups, so that it survives a power cut and reaps the first process.
    const inner = [...inCgroups(this.#cgroups.paths), 'unshare', '--cgroup']
    const init = this.#spawn([...unshare, ...inner, 'bash', sibling('boot.sh'), this.kind, this.socket, ...registries])
    this.#init = init
    await this.#waitFor('create its socket', init, () => existsSync(this.socket))
    const relay = this.#spawn([...inCgroups(this.#cgroups.leaves), process.execPath, sibling('relay.mjs'), `${init.pid}`, ...registries])
    await this.#waitFor('start its relay', relay, () => readFileSync(this.#log, 'utf8').includes('The relay is ready'))
  }

  /** Lets the engine stop its containers, then cuts the power. */
  async shutDown(): Promise<void> {
    const init = this.#init
    init?.stdin?.end()
    if (init) await this.#waitFor('shut down', init, () => !isRunning(init))
    await this.cutPower()
  }

  /** Kills all processes, including those of an earlier run. Unlike a real power cut, it loses no unsynced writes. */
  async cutPower(): Promise<void> {
    // The freeze keeps the engine from recording that its containers have exited.
    if (this.#cgroups.processes().length > 0) this.#cgroups.freeze()
    await this.#cgroups.remove(clock)
    rmSync(this.socket, { force: true })
    this.#init = undefined
  }

  #spawn([program = '', ...args]: readonly string[]): ChildProcess {
    const env = { PATH: this.other?.prependTo(systemPath) ?? systemPath, DAEMON_SETTINGS: JSON.stringify(this.other?.daemonSettings ?? {}) }
    const log = openSync(this.#log, 'a')
    try {
      return spawn(program, args, { cwd: this.directory, detached: true, env, stdio: ['pipe', log, log] })
    } finally {
      closeSync(log)
    }
  }

  async #waitFor(action: string, child: ChildProcess, isDone: () => boolean): Promise<void> {
    await pollUntil({ clock, timeoutMs: 120_000, intervalMs: 50 }, () => isDone() || !isRunning(child))
    if (!isDone()) throw new Error(`The ${this.kind} engine did not ${action}:\n${readFileSync(this.#log, 'utf8').slice(-4000)}`)
  }
}
