/** `Cluster.inject`: creates FaultRules, and remembers them in order to report those that never fired. */
import { ignoreNotFound } from '../api/status.js'
import { type FaultRule, type FaultRuleSpec, faultRules } from '../apiserver/faults/fault-rule.js'
import { counted } from '../base/counted.js'
import type { ResourceClient } from '../client/client.js'
import type { Helpers } from './objects/helpers.js'
import type { Runtime } from './runtime/runtime.js'

/** A Fault is a rule that `Cluster.inject` has created. */
export interface Fault {
  /** Names the FaultRule object. */
  readonly name: string
  /** Counts the requests that the rule has affected so far. */
  readonly fired: number
  /** Resolves when the rule has fired `times` times, by default once. It rejects after the cluster's `timeout`. */
  waitUntilFired(times?: number): Promise<void>
  /** Deletes the rule. The requests and events that it holds then continue. */
  release(): Promise<void>
}

interface Injected {
  readonly name: string
  readonly spec: FaultRuleSpec
  readonly isOptional: boolean
}

export class Faults {
  readonly #runtime: Runtime
  readonly #helpers: Helpers
  readonly #rules: ResourceClient<FaultRule>
  readonly #injected: Injected[] = []
  #lastNumber = 0

  constructor(runtime: Runtime, helpers: Helpers) {
    this.#runtime = runtime
    this.#helpers = helpers
    this.#rules = helpers.client.resource(faultRules)
  }

  async inject(spec: FaultRuleSpec, isOptional: boolean, timeoutMs: number): Promise<Fault> {
    const name = `fault-${++this.#lastNumber}`
    const rule = { apiVersion: `${faultRules.group}/${faultRules.version}`, kind: 'FaultRule', metadata: { name }, spec }
    await this.#rules.create(rule, { fieldValidation: 'Strict' })
    await this.#reload()
    const injected: Injected = { name, spec, isOptional }
    this.#injected.push(injected)
    const fired = (): number => this.#statusOf(name).fired
    return {
      name,
      get fired() {
        return fired()
      },
      waitUntilFired: async (times = 1) => {
        if (await this.#helpers.tickUntil(timeoutMs, () => fired() >= times)) return
        throw new Error(`timed out after ${timeoutMs} ms waiting for a fault: ${this.#describe(injected)}`)
      },
      release: async () => {
        await ignoreNotFound(this.#rules.delete('', name))
        await this.#reload()
      },
    }
  }

  /** Returns one line for each rule. */
  summary(): string[] {
    return this.#injected.map((each) => this.#describe(each))
  }

  /** Returns the lines of a report on the rules that should have injected their fault, but have not. */
  missed(): string[] {
    const required = this.#injected.filter(({ isOptional }) => !isOptional)
    const report = (title: string, rules: readonly Injected[], fix: string): string[] => {
      const advice = `The test did not cover this fault. ${fix}, or pass { optional: true } to inject.`
      return rules.length === 0 ? [] : [title, ...rules.map((each) => `  ${this.#describe(each)}`), advice]
    }
    const unfired = required.filter(({ name }) => this.#statusOf(name).fired === 0)
    const failed = required.filter(({ name }) => this.#statusOf(name).writeError)
    return [
      ...report('a FaultRule never fired:', unfired, 'Correct the selectors of the rule'),
      ...report('a FaultRule could not write:', failed, 'Correct the patch of the rule'),
    ]
  }

  async #reload(): Promise<void> {
    await Promise.all(this.#runtime.running().map(async ({ server }) => server.faults?.reload()))
  }

  #statusOf(name: string): NonNullable<FaultRule['status']> {
    return this.#runtime.activity.faultStatuses.get(name) ?? { matched: 0, fired: 0 }
  }

  #describe({ name, spec }: Injected): string {
    const { matched, fired, writeError } = this.#statusOf(name)
    const failure = writeError ? `, but its write failed: ${writeError}` : ''
    return `${name} ${JSON.stringify(spec)} matched ${counted(matched, 'request')} and fired on ${fired}${failure}`
  }
}
