/** Runs the steps of one sequence on a healthy cluster, and leaves it healthy and in its original shape. */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { followAdvice } from './advice.js'
import { checkExitCode } from './check-commands.js'
import type { Cluster } from './cluster.js'
import { checkRollout, converge } from './converge.js'
import { faults, type Undo } from './faults.js'
import type { Span } from './ledger.js'
import { Observer } from './observer.js'
import type { State } from './state.js'
import { Violation } from './violation.js'

const hostSnapshot = '/root/sequences.db'
const firstWriteMs = 60_000

export class Sequence {
  readonly observer: Observer
  readonly #cluster: Cluster
  readonly #signal: AbortSignal
  readonly #file: string
  readonly #removed: string[] = []
  #faults: { readonly name: string; readonly undo: Undo }[] = []
  #snapshot: Span | undefined
  /** Whether members of a replaced cluster may still have to rejoin. */
  #hasOldMembers = false

  constructor(cluster: Cluster, signal: AbortSignal) {
    this.#signal = signal
    this.#cluster = cluster
    this.#file = join(cluster.dir, 'snapshot.db')
    this.observer = new Observer(cluster)
  }

  /** Throws at the first violation. */
  async run(steps: readonly string[]): Promise<void> {
    const finished = new AbortController()
    try {
      await Promise.race([this.observer.write(finished.signal), this.#runSteps(steps)])
    } finally {
      finished.abort()
      rmSync(this.#file, { force: true })
    }
  }

  /** Ends the faults with this name, or all faults. */
  async undo(only?: string): Promise<void> {
    const due = this.#faults.filter(({ name }) => name === (only ?? name))
    this.#faults = this.#faults.filter((fault) => !due.includes(fault))
    for (const { undo } of due) await undo()
  }

  async #runSteps(steps: readonly string[]): Promise<void> {
    if (!(await this.observer.acceptsWrites(firstWriteMs))) throw new Violation('convergence', 'writes fail before the first step')
    let state = await this.observer.inspect()
    const runAndRepair = async (list: readonly string[]): Promise<void> => {
      for (const step of list.at(-1) === 'repair' ? list : [...list, 'repair']) {
        this.#signal.throwIfAborted()
        this.#cluster.note(`Step: ${step}`)
        state = await this.#step(step, state)
      }
    }
    await runAndRepair(steps)
    const { controlPlanes, workers } = this.#cluster.shape
    const original = [...controlPlanes, ...workers]
    const reshaping = [
      ...state.nodes.filter((node) => !original.includes(node)).map((node) => `node remove ${node}`),
      ...original
        .filter((node) => !state.nodes.includes(node))
        .map((node) => (workers.includes(node) ? 'node add' : 'node add --control-plane')),
    ]
    if (reshaping.length > 0) await runAndRepair(reshaping)
    await checkRollout(this.#cluster, this.#signal)
  }

  async #step(step: string, before: State): Promise<State> {
    const [verb = '', target = ''] = step.split(' ')
    if (verb === 'wait') return this.#wait(Number(target), before)
    this.observer.expectHandover()
    // The full disk of a lab's member is in memory, so a loss of power would erase acknowledged writes.
    if (this.#cluster.shape.isLab) await this.undo('fill-disk')
    if (verb === 'repair') return this.#repair()
    const fault = faults[verb]
    if (fault) {
      const undo = target === '' || before.power[target] === 'on' ? await fault(this.#cluster, before, target) : undefined
      if (undo) this.#faults.push({ name: verb, undo })
      else this.#cluster.note('Skipped, because its target does not respond')
    } else if (verb === 'doctor') {
      // While a fault lasts, `up` would only wait for its timeout.
      await followAdvice(this.#cluster, ([, command]) => command !== 'up' || this.#faults.length === 0)
    } else return this.#command(step, before)
    return this.observer.inspect()
  }

  async #wait(seconds: number, state: State): Promise<State> {
    const end = performance.now() + seconds * 1000
    while (performance.now() < end - 1000) await Promise.all([this.observer.checkServers(state), sleep(1000)])
    return this.observer.inspect()
  }

  async #repair(): Promise<State> {
    await this.undo()
    const state = await converge(this.#cluster, this.observer, this.observer.ledger.rewinds.length > 0 ? this.#removed : [], this.#signal)
    this.#hasOldMembers = false
    return state
  }

  async #command(step: string, before: State): Promise<State> {
    const [verb = '', target = '', node = ''] = step.split(' ')
    const hasFault = this.#faults.length > 0 || before.isolated.length > 0
    const isHindered = hasFault || this.#hasOldMembers || (verb.startsWith('restore') && !this.#snapshot)
    if (verb === 'restore-on' && existsSync(this.#file))
      await this.#cluster.lab().host(target).write(hostSnapshot, readFileSync(this.#file))
    const args = this.#argumentsOf(step, hasFault, before)
    const from = performance.now()
    const { code, stdout } = await this.#cluster.run(['quorate', ...args])
    const command = { from, to: performance.now() }

    const sources = target ? [target] : before.members.filter((name) => before.power[name] === 'on')
    const syncTimes = sources.map((name) => this.observer.syncedAt.get(name) ?? 0)
    const { rewinds } = this.observer.ledger
    if (verb === 'save' && code === 0) {
      const { hasQuorum } = JSON.parse(stdout) as { hasQuorum: boolean }
      this.#snapshot = { from: hasQuorum ? from : Math.min(...syncTimes), to: command.to }
    }
    if (verb.startsWith('restore') && this.#snapshot)
      rewinds.push({ kind: code === 0 ? 'restore' : 'failed restore', state: this.#snapshot, command })
    // A recovery promises the data of the most recent survivor. In a local cluster, it reads all members' disks and loses nothing.
    if (verb.startsWith('recover') && code === 0 && this.#cluster.shape.isLab)
      rewinds.push({ kind: 'recover', state: { from: Math.max(0, ...syncTimes), to: from }, command })
    if (/^(recover|restore)/.test(verb) && code === 0) this.#hasOldMembers = verb.endsWith('-on')
    if (target === 'remove') this.#removed.push(node)

    const promisesApi = code === 0 && !hasFault && /^(up|restore|recover)/.test(verb)
    if (promisesApi && !(await this.observer.acceptsWrites(firstWriteMs)))
      throw new Violation('exit code', `"${step}" exited with 0, but writes fail`)
    const after = await this.observer.inspect()
    checkExitCode({ step, code, before, after, isHindered, isDiskFull: this.#faults.some(({ name }) => name === 'fill-disk') })
    return after
  }

  #argumentsOf(step: string, hasFault: boolean, { problems }: State): string[] {
    const words = step.split(' ')
    const [verb = '', target = ''] = words
    const { name } = this.#cluster
    const special: Record<string, string[]> = {
      up: ['up', name, ...(hasFault ? ['--wait=10s'] : [])],
      down: ['down', name],
      node: [...words, '-c', name, ...(target === 'add' && problems.length > 0 ? ['--wait=10s'] : [])],
      save: ['etcd', 'snapshot', 'save', this.#file, '-o', 'json', '-c', name],
      restore: ['etcd', 'snapshot', 'restore', this.#file, '--force', '-c', name],
      recover: ['etcd', 'recover', '-c', name],
      'restore-on': ['ssh', target, '-c', name, '--', `quorate etcd snapshot restore ${hostSnapshot} --force`],
      'recover-on': ['ssh', target, '-c', name, '--', 'quorate etcd recover'],
    }
    return special[verb] ?? [...words, '-c', name]
  }
}
