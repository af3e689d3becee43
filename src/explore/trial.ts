/** One run of a scenario, with at most one fault, on a new cluster and with a new process of the operator. */
import { mkdtempSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { splitKey, type UnknownObject } from '../api/object.js'
import { messageOf, QuorateError } from '../base/errors.js'
import { writeFileAtomically } from '../base/node/files.js'
import { pollUntil } from '../base/poll.js'
import { realClock } from '../base/real-clock.js'
import { type Cluster, clusterOf } from '../sdk/cluster.js'
import { testHelperUser } from '../apiserver/control-plane-users.js'
import { masterUser } from '../sdk/runtime/control-plane.js'
import { type Runtime, startRuntime } from '../sdk/runtime/runtime.js'
import { checkArguments, kubeconfigIn, linkHome, removeHome } from './operator-environment.js'
import { Operator } from './operator.js'
import type { PlannedFault, Scenario, Step } from './scenario.js'
import { type State, stateOf } from './state.js'
import { Tap } from './tap.js'

export interface TrialSettings {
  readonly command: readonly string[]
  /** A step is over when the cluster has been quiet for this long. */
  readonly quietMs: number
  /** The time that the operator has to recover from a fault. */
  readonly recoveryTimeoutMs: number
}

/** `go run` may have to compile first. */
const startTimeoutMs = 120_000
const timeoutFactor = 5
const restartsMax = 5
const pollMs = 20
/** Kubernetes derives these objects from others, and gives them names or addresses that depend on timing. */
const derivedResources = new Set(['endpoints', 'endpointslices', 'ipaddresses', 'nodes', 'persistentvolumes', 'controllerrevisions'])

export class Trial {
  readonly tap: Tap
  readonly operator: Operator
  readonly #scenario: Scenario
  readonly #settings: TrialSettings
  readonly #fault: PlannedFault | undefined
  /** The operator's home directory. */
  readonly #home: string
  readonly #removeHome = (): void => removeHome(this.#home)
  #runtime!: Runtime
  #cluster!: Cluster
  #startRevision = 0
  #starts = 0

  private constructor(scenario: Scenario, settings: TrialSettings, fault: PlannedFault | undefined) {
    this.#scenario = scenario
    this.#settings = settings
    this.#fault = fault
    checkArguments(settings.command)
    this.#home = mkdtempSync(join(tmpdir(), 'quorate-explore-'))
    this.operator = new Operator(settings.command, this.#home)
    this.tap = new Tap(fault, { revision: () => this.#runtime.store.revision(), crash: () => this.operator.kill() })
  }

  /** Runs `use` with a cluster that has the scenario's setup, and cleans up afterward. */
  static async with<T>(
    scenario: Scenario,
    settings: TrialSettings,
    how: { fault?: PlannedFault; seed?: number },
    use: (trial: Trial) => Promise<T>,
  ): Promise<T> {
    const trial = new Trial(scenario, settings, how.fault)
    process.once('exit', trial.#removeHome)
    try {
      await trial.#setUp(how.seed)
      return await use(trial)
    } finally {
      trial.operator.kill()
      await trial.#cluster?.stop()
      process.off('exit', trial.#removeHome)
      trial.#removeHome()
    }
  }

  get hasFired(): boolean {
    return this.tap.hasFired || (this.#fault?.effect === 'Down' && this.tap.writes.length > this.#fault.step)
  }

  /** Performs step 0, which starts the operator, or one of the scenario's steps. Returns why it did not finish, or undefined. */
  async step(number: number): Promise<string | undefined> {
    const step = this.#scenario.steps[number - 1]
    if (step) {
      this.tap.beginStep()
      if (this.#fault?.effect === 'Down' && this.#fault.step === number) this.operator.kill()
      await this.#act(step, number)
    }
    return this.finish(step)
  }

  /** Waits until the operator runs, the step's condition holds and the cluster is quiet. Returns why not, or undefined. */
  async finish(step?: Step): Promise<string | undefined> {
    const { quietMs } = this.#settings
    // Only a recovery is under test. Before the fault, a slow step must not be taken for a failure.
    const recoveryTimeoutMs = this.#settings.recoveryTimeoutMs * (this.hasFired ? 1 : timeoutFactor)
    let deadline = 0
    for (;;) {
      if (!this.operator.isRunning) {
        const problem = await this.#restart()
        if (problem) return problem
        deadline = 0
      }
      deadline ||= performance.now() + recoveryTimeoutMs
      const problem = await this.#waitBriefly(step, quietMs).then(() => undefined, messageOf)
      if (this.operator.isRunning && (problem === undefined || performance.now() > deadline))
        return problem?.replace(/^timed out after \d+ ms/, 'timed out').replace(/ within \d+ ms/, '')
    }
  }

  async state(): Promise<State> {
    const client = this.#runtime.clientAs(masterUser(testHelperUser), 'quorate-explore')
    const listed = [...this.tap.written.values()].filter(({ resource, verbs }) => verbs.includes('list') && !derivedResources.has(resource))
    const lists = listed.map(async (info) => {
      // The scenario may have deleted a CRD.
      if (!this.#runtime.running()[0]?.server.resources.find(info)) return []
      const { items } = await client.resource<UnknownObject>(info).list()
      return items
        .filter(({ metadata }) => Number(metadata.resourceVersion) > this.#startRevision)
        .map((item) => ({ ...item, kind: info.kind }))
    })
    return stateOf((await Promise.all(lists)).flat())
  }

  async #setUp(seed: number | undefined): Promise<void> {
    const { nodes, setup, serviceAccount } = this.#scenario
    linkHome(this.#home, homedir())
    const options = { nodes, seed, serve: true }
    this.#runtime = await startRuntime({ ...options, intercept: (rest, serve) => this.tap.intercept(rest, serve) })
    this.#cluster = await clusterOf(this.#runtime, options)
    await this.#cluster.settle({ quiet: 30, timeout: startTimeoutMs })
    this.#startRevision = await this.#runtime.store.revision()
    try {
      await this.#cluster.apply(setup)
      const kubeconfig = serviceAccount
        ? await this.#cluster.kubeconfigFor(serviceAccount, { allowDenials: true })
        : (this.#cluster.served?.kubeconfig ?? '')
      writeFileAtomically(kubeconfigIn(this.#home), kubeconfig)
    } catch (error) {
      throw new QuorateError('ScenarioFailed', `the scenario's setup failed: ${messageOf(error)}`, {
        remedy: 'Correct its setup or serviceAccount.',
      })
    }
  }

  async #act({ apply, delete: ref, namespace }: Step, number: number): Promise<void> {
    try {
      await (apply ? this.#cluster.apply(apply, { namespace }) : this.#cluster.delete(ref ?? '', { namespace }))
      // Kubernetes finishes its own part, such as a deletion, before the operator comes back.
      if (!this.operator.isRunning) await this.#cluster.settle({ quiet: 50, timeout: startTimeoutMs })
    } catch (error) {
      throw new QuorateError('ScenarioFailed', `step ${number} of the scenario failed: ${messageOf(error)}`, {
        remedy: 'Correct that step.',
      })
    }
  }

  /** The waits are short, so that an operator that crashes during one is restarted soon. */
  async #waitBriefly({ waitFor, namespace }: Step = {}, quiet: number): Promise<void> {
    const options = { namespace: waitFor?.namespace ?? namespace, timeout: 100 }
    if (waitFor?.deleted) await this.#cluster.waitForDeletion(waitFor.ref, options)
    else if (waitFor) await this.#cluster.waitFor(waitFor.ref, waitFor.match, options)
    await this.#cluster.settle({ quiet, timeout: quiet })
  }

  /** Starts the operator as a kubelet would, and waits until it reads from the cluster. Returns why it does not, or undefined. */
  async #restart(): Promise<string | undefined> {
    const { operator, tap } = this
    if (operator.exit && (!this.#fault || this.#starts > restartsMax)) return `the operator ${operator.exit}`
    this.#starts++
    // Its next process would otherwise wait for the old one's Lease to expire.
    for (const key of tap.leases) await this.#cluster.delete({ kind: 'Lease', ...splitKey(key) }).catch(() => undefined)
    const { reads } = tap
    operator.start()
    const polling = { clock: realClock(), timeoutMs: startTimeoutMs, intervalMs: pollMs }
    if (await pollUntil(polling, () => !operator.isRunning || tap.reads !== reads)) return undefined
    return 'the operator did not list or watch any resource. It must use the kubeconfig file in $KUBECONFIG or ~/.kube/config'
  }
}
