/** Runs sequences on both servers, and confirms, shrinks and reports each difference that the ledger does not list. */
import { writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { stringifyJson } from '../../../../src/api/codec/exact-json.js'
import { compare, type Difference, type Outcome } from './compare.js'
import { Coverage } from './coverage.js'
import { knownDifferences } from './known-differences.js'
import { entryFor, groupOf, type KnownDifference } from './ledger.js'
import type { Steps } from './sequence.js'
import type { Planes } from './servers.js'
import { Session } from './session.js'
import { shrink } from './shrink.js'
import { describeStep, type Step } from './step.js'

export interface Compared {
  readonly step: Step
  readonly outcomes: readonly [kubernetes: Outcome, quorate: Outcome]
  readonly differences: readonly Difference[]
}

export function* fixed(steps: readonly Step[]): Steps {
  for (const step of steps) yield step
}

/** A difference must repeat this often, because caches, Go's map order and the turn of a second make some responses vary. */
const repeats = 4

const increment = <K>(counts: Map<K, number>, key: K): unknown => counts.set(key, (counts.get(key) ?? 0) + 1)

export class Run {
  readonly coverage = new Coverage()
  /** How often each group of unlisted differences, each ledger entry and each difference that did not repeat occurred. */
  readonly unlisted = new Map<string, number>()
  readonly listed = new Map<KnownDifference, number>()
  readonly unrepeated = new Map<string, number>()
  readonly #planes: Planes
  readonly #output: string
  readonly #shrinkAttempts: number
  #executions = 0
  #reports = 0

  constructor(planes: Planes, output: string, shrinkAttempts: number) {
    this.#planes = planes
    this.#output = output
    this.#shrinkAttempts = shrinkAttempts
  }

  /** Sends the steps to both servers until their objects may differ. */
  async execute(steps: Steps, coverage?: Coverage): Promise<Compared[]> {
    // The ID always has four digits and starts with a letter, so that it fits into names and IPv6 addresses.
    const id = (0xa000 + (this.#executions++ % 0x6000)).toString(16)
    const [kubernetes, quorate] = [new Session(this.#planes[0], id), new Session(this.#planes[1], id)]
    const results: Compared[] = []
    for (let next = steps.next(); !next.done; ) {
      const step = next.value
      const outcomes = await Promise.all([kubernetes.send(step), quorate.send(step)])
      const differences = compare(step.resource, ...outcomes)
      results.push({ step, outcomes, differences })
      const isAccepted = outcomes[0].code >= 200 && outcomes[0].code < 300
      coverage?.add(step, isAccepted)
      if (!step.query?.['dryRun'] && step.method !== 'GET' && differences.some(({ diverges }) => diverges)) break
      // kube-apiserver sets the DisruptionTarget condition before it checks an eviction's deleteOptions. Quorate checks them first.
      if (!isAccepted && step.resource === 'v1/pods/eviction' && /"deleteOptions"/.test(stringifyJson(step))) break
      next = steps.next(isAccepted)
    }
    await Promise.all([kubernetes.close(), quorate.close()])
    return results
  }

  async explore(sequence: Steps): Promise<void> {
    const results = await this.execute(sequence, this.coverage)
    for (const [index, { step, differences }] of results.entries()) {
      const earlier = results.slice(0, index).filter((each) => each.step.method !== 'GET' && !each.step.query?.['dryRun'])
      const steps = [...earlier.map((each) => each.step), step]
      const fresh = new Set<string>()
      for (const difference of differences) {
        const entry = entryFor(knownDifferences, steps, difference)
        const group = groupOf(step, difference)
        if (entry) increment(this.listed, entry)
        else if (this.unlisted.has(group)) increment(this.unlisted, group)
        else fresh.add(group)
      }
      for (const group of fresh) if (!this.unlisted.has(group)) await this.#report(group, steps)
    }
  }

  /** Returns the result of the last step, with only its unlisted differences, if one of them is in the group. */
  async #reproduce(group: string, steps: readonly Step[]): Promise<Compared | undefined> {
    const last = (await this.execute(fixed(steps)))[steps.length - 1]
    const differences = last?.differences.filter((each) => !entryFor(knownDifferences, steps, each)) ?? []
    return last && differences.some((each) => groupOf(last.step, each) === group) ? { ...last, differences } : undefined
  }

  async #report(group: string, original: readonly Step[]): Promise<void> {
    let result = await this.#reproduce(group, original)
    for (let count = 1; result && count < repeats; count++) result = await this.#reproduce(group, original)
    if (!result) return void increment(this.unrepeated, group)
    // Concurrent sequences count these differences from now on, instead of reporting them again.
    for (const difference of result.differences) increment(this.unlisted, groupOf(result.step, difference))
    const stillDiffers = async (candidate: readonly Step[]): Promise<boolean> => {
      const found = await this.#reproduce(group, candidate)
      result = found ?? result
      return found !== undefined
    }
    const steps = await shrink(original, stillDiffers, this.#shrinkAttempts)
    const file = join(this.#output, `${++this.#reports}.json`)
    writeFileSync(file, stringifyJson(steps))
    console.log(`\nDifference in ${result.step.resource}`)
    for (const step of steps) console.log(`  > ${describeStep(step)}`)
    for (const { summary, detail } of result.differences) console.log(`  ${summary}\n      ${detail}`)
    console.log(`  Replay it with: make suite NAME=differential REPLAY=${relative('.', file)}`)
  }
}
