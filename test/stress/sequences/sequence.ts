/** Runs the steps of one sequence on a healthy cluster, and leaves it healthy and in its original shape. */
import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { quorumOf } from '../../../src/base/quorum.js'
import type { Run } from '../../support/programs.js'
import { followAdvice } from './advice.js'
import { checkExitCode } from './check-commands.js'
import type { Switch } from './check-servers.js'
import type { Cluster } from './cluster.js'
import { checkRollout, converge } from './converge.js'
import { type Duty, dutyOf } from './duty.js'
import { faults, type Undo } from './faults.js'
import type { Rewind, Span } from './ledger.js'
import { mishaps } from './mishaps.js'
import { Observer } from './observer.js'
import { backupHas, runStep } from './run-step.js'
import type { State } from './state.js'
import { parseStep, type Step } from './step.js'
import { Succession, switchFromCurrent } from './succession.js'
import { Violation } from './violation.js'

const firstWriteMs = 60_000
/** The time that a cluster gets to prove that it serves, before a command that should leave it alone. */
const proofMs = { anywhere: 1_000, beforeMistake: 30_000 }

export class Sequence {
  readonly observer: Observer
  readonly #cluster: Cluster
  readonly #signal: AbortSignal
  readonly #removed: string[] = []
  #faults: { readonly name: string; readonly undo: Undo }[] = []
  #snapshot: Span | undefined
  /** The last mishap of each member since the last repair. */
  readonly #mishaps = new Map<string, string>()
  /** Set while members of a replaced cluster may still have to rejoin. */
  #succession: Succession | undefined
  /** Whether a step since the last repair can have replaced a cluster, or brought back a replaced member. */
  #mayFence = false

  constructor(cluster: Cluster, signal: AbortSignal) {
    this.#signal = signal
    this.#cluster = cluster
    this.observer = new Observer(cluster)
  }

  /** Throws at the first violation. */
  async run(steps: readonly string[]): Promise<void> {
    const finished = new AbortController()
    try {
      await Promise.race([this.observer.write(finished.signal), this.#runSteps(steps)])
    } finally {
      finished.abort()
      rmSync(this.#cluster.snapshot, { force: true })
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
        state = await this.#step(parseStep(step), state)
        if (state.replaced.length > 0 && !this.#mayFence)
          throw new Violation('healthy cluster', `nothing has replaced the cluster, but it is fenced on ${state.replaced.join(', ')}`)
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

  async #step(step: Step, before: State): Promise<State> {
    const { verb, target } = step
    if (verb === 'wait') return this.#wait(Number(target), before)
    this.observer.expectHandover()
    if (this.#succession && before.isolated.includes(this.#succession.node)) this.#succession.noteIsolation()
    // The full disk of a lab's member is in memory, so a loss of power would erase acknowledged writes.
    if (this.#cluster.shape.isLab) await this.undo('fill-disk')
    if (verb === 'repair') return this.#repair(before)
    const [fault, mishap] = [faults[verb], mishaps[verb]]
    if (fault) {
      const undo = target === '' || before.power[target] === 'on' ? await fault(this.#cluster, before, target) : undefined
      if (undo) this.#faults.push({ name: verb, undo })
      else this.#cluster.note('Skipped, because its target does not respond')
    } else if (mishap) {
      await mishap(this.#cluster, target)
      if (verb !== 'copy-disk') this.#mishaps.set(target, verb)
      this.#mayFence ||= verb === 'return-disk'
    } else if (verb === 'doctor') {
      // While a fault lasts, `up` would only wait for its timeout.
      await followAdvice(this.#cluster, ([, command]) => command !== 'up' || this.#faults.length === 0)
    } else return this.#command(step, before)
    return this.#inspect()
  }

  /** Also waits until only one of two clusters serves, once they can reach each other. */
  async #inspect(): Promise<State> {
    const state = await this.observer.inspect()
    if (!this.#succession?.isPending || state.isolated.includes(this.#succession.node)) return state
    await this.#succession.settle(state)
    return this.observer.inspect()
  }

  async #wait(seconds: number, state: State): Promise<State> {
    const end = performance.now() + seconds * 1000
    while (performance.now() < end - 1000) await Promise.all([this.observer.checkServers(state), sleep(1000)])
    return this.observer.inspect()
  }

  async #repair(before: State): Promise<State> {
    await this.undo()
    if (this.#succession?.isPending) await this.#command(parseStep('heal'), before)
    const state = await converge(this.#cluster, this.observer, this.observer.ledger.rewinds.length > 0 ? this.#removed : [], this.#signal)
    this.#mishaps.clear()
    this.#succession = undefined
    this.#mayFence = false
    return state
  }

  async #command(step: Step, before: State): Promise<State> {
    const { text, verb, isForced } = step
    const hasFault = this.#faults.length > 0 || before.isolated.length > 0
    const isHindered = hasFault || this.#isHindered(step)
    const duty = await this.#duty(step, before, hasFault)
    const [mustRefuse, mustKeepServing] = [duty === 'refuse', duty === 'refuse' || duty === 'spare']
    const handover = duty === 'take over' ? await switchFromCurrent(this.observer, before) : undefined
    const { witness } = this.observer.ledger
    const from = performance.now()
    const result = await runStep(this.#cluster, step, { hasFault, isHealthy: before.problems.length === 0 })
    const { code } = result
    if (mustRefuse && code === 0) throw new Violation('healthy cluster', `"${text}" exited with 0, although the cluster accepted writes`)
    if (!mustRefuse) this.#record(step, result, { from, to: performance.now() }, before, handover)

    if (mustKeepServing && verb.startsWith('save') && code === 0 && witness && !(await backupHas(this.#cluster, step, witness.name)))
      throw new Violation('backup', `"${text}" exited with 0, but its file lacks ${witness.name}, which the serving cluster had`)
    if (handover && !hasFault) await this.#succession?.settle(before)
    const promisesApi = code === 0 && !hasFault && /^(up|restore|recover|unfence)/.test(verb)
    if ((promisesApi || mustKeepServing) && !(await this.observer.acceptsWrites(firstWriteMs)))
      throw new Violation(promisesApi ? 'exit code' : 'healthy cluster', `writes fail after "${text}" exited with ${code}`)
    const after = await this.#inspect()
    const isDiskFull = this.#faults.some(({ name }) => name === 'fill-disk')
    checkExitCode({ step: text, code, before, after, isHindered: isHindered || mustRefuse || !isForced, isDiskFull })
    return after
  }

  #isHindered({ verb, target }: Step): boolean {
    if (/^(restore|test)/.test(verb) && !this.#snapshot) return true
    if (verb === 'unfence' || verb === 'test-backup') return false
    const isUnaffected = verb === 'save' || verb === 'restore' || (verb === 'restore-on' && this.#mishaps.get(target) === 'damage')
    return this.#succession !== undefined || (this.#mishaps.size > 0 && !isUnaffected)
  }

  /** Only an acknowledged write proves that the cluster serves. Without that proof, a command is free to replace it. */
  async #duty(step: Step, before: State, hasFault: boolean): Promise<Duty | undefined> {
    const { verb, target } = step
    const isSucceeded = this.#succession !== undefined && this.#succession.node !== target
    const duty = dutyOf(step, { hasFault, isIsolated: before.isolated.includes(target), mishap: this.#mishaps.get(target), isSucceeded })
    const running = before.members.filter((name) => before.power[name] === 'on')
    const canServe = this.#succession !== undefined || running.length >= quorumOf(before.members.length)
    const timeoutMs = verb === 'save' || verb === 'recover' ? proofMs.anywhere : proofMs.beforeMistake
    return duty && canServe && (await this.observer.acceptsWrites(timeoutMs)) ? duty : undefined
  }

  /** Notes what a command has done to the data. */
  #record({ text, verb, target }: Step, { code, stdout }: Run, command: Span, before: State, handover: Switch | undefined): void {
    const sources = target ? [target] : before.members.filter((name) => before.power[name] === 'on')
    const syncTimes = sources.map((name) => this.observer.syncedAt.get(name) ?? 0)
    if (verb === 'save' && code === 0) {
      const { hasQuorum } = JSON.parse(stdout) as { hasQuorum: boolean }
      this.#snapshot = { from: hasQuorum ? command.from : Math.min(...syncTimes), to: command.to }
    }
    if (target === 'remove') this.#removed.push(text.split(' ')[2] ?? '')
    if (verb === 'unfence' && code === 0 && handover) this.#succession?.revert(handover)

    let rewind: Rewind | undefined
    if (verb.startsWith('restore') && this.#snapshot)
      rewind = { kind: code === 0 ? 'restore' : 'failed restore', state: this.#snapshot, command }
    // A recovery promises the data of the most recent survivor. In a local cluster, it reads all members' disks and loses nothing.
    if (verb.startsWith('recover') && code === 0 && this.#cluster.shape.isLab)
      rewind = { kind: 'recover', state: { from: Math.max(0, ...syncTimes), to: command.from }, command }
    if (!rewind) return
    this.#mayFence = true
    if (code === 0) this.#succession = target ? new Succession(this.observer, target, rewind, handover) : undefined
    if (code !== 0 || !target) this.observer.ledger.rewinds.push(rewind)
  }
}
