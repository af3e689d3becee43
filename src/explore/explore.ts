/**
 * Looks for faults after which an operator does not reach its usual result. It runs a scenario twice without faults, to learn that result
 * and what varies in it, and then once for each fault.
 */
import { QuorateError } from '../base/errors.js'
import type { PlannedFault, Scenario, Write } from './scenario.js'
import { differencesOf, type Noise, noiseBetween, type State } from './state.js'
import { Trial, type TrialSettings } from './trial.js'

export interface ExploreOptions extends TrialSettings {
  /** Continues after the first failing plan. */
  readonly triesAll: boolean
  onProgress(text: string): void
}

/** `-o json` prints it as it is, so its keys are a public interface. */
export interface Exploration {
  /** "inconclusive" means that no plan failed, but no fault could be injected either. */
  readonly verdict: 'passed' | 'failed' | 'inconclusive'
  /** The number of writes in the first run without faults. */
  readonly writes: number
  /** The plans that were tried, with the smallest first. */
  readonly plans: readonly PlanResult[]
  /** The fields and kinds that differ between runs without faults, and were not compared. */
  readonly notCompared: readonly string[]
}

export interface PlanResult {
  readonly fault: PlannedFault
  /** "not-reached" means that the operator did not repeat the write. "flaky" means that a failure did not recur in a second run. */
  readonly outcome: 'passed' | 'failed' | 'flaky' | 'not-reached'
  /** The step after which the state differed. */
  readonly failedStep?: number
  readonly differences: readonly string[]
  readonly tookMs: number
}

interface Baseline {
  /** The state after each step, starting with step 0. */
  readonly steps: readonly { readonly state: State; readonly noise: Noise }[]
  readonly writes: readonly (readonly Write[])[]
}

export async function explore(scenario: Scenario, options: ExploreOptions): Promise<Exploration> {
  const { steps, writes } = await baselineOf(scenario, options)
  const faults = scenario.fault ? [scenario.fault] : faultsOf(writes)
  const plans: PlanResult[] = []
  for (const fault of faults) {
    let result = await tryPlan(scenario, fault, steps, options)
    if (result.outcome === 'failed' && !scenario.fault && (await tryPlan(scenario, fault, steps, options)).outcome !== 'failed')
      result = { ...result, outcome: 'flaky' }
    plans.push(result)
    options.onProgress(`Plan ${plans.length} of ${faults.length} ${outcomeTexts[result.outcome]}: ${faultText(fault)}`)
    if (result.outcome === 'failed' && !options.triesAll) break
  }
  const has = (...outcomes: PlanResult['outcome'][]): boolean => plans.some(({ outcome }) => outcomes.includes(outcome))
  const count = writes.flat().length
  const notCompared = steps.flatMap(({ noise }) => [
    ...noise.fields,
    ...[...noise.kinds].map((kind) => `${kind} objects, except for their number`),
  ])
  const verdict = has('failed', 'flaky') ? 'failed' : has('passed') && count > 0 ? 'passed' : 'inconclusive'
  return { verdict, writes: count, plans, notCompared: [...new Set(notCompared)] }
}

const outcomeTexts = { passed: 'passed', failed: 'FAILED', flaky: 'failed once in two runs', 'not-reached': 'did not reach its write' }

export function faultText({ effect, step, write }: PlannedFault): string {
  const when = step === 0 ? 'at its start' : `in step ${step}`
  if (!write) return `the operator is down during step ${step}`
  const request = [write.verb, write.resource, write.name, write.nth > 1 ? `(number ${write.nth})` : ''].filter(Boolean).join(' ')
  return effect === 'Crash' ? `the operator crashes ${when}, after ${request}` : `the operator loses the response ${when} to ${request}`
}

/** Returns the shortest part of the scenario that shows a plan's failure. */
export function planOf(scenario: Scenario, { fault, failedStep }: PlanResult): Scenario {
  return { ...scenario, steps: scenario.steps.slice(0, failedStep), fault }
}

/** The order puts the plans that need the fewest steps and writes first. */
function faultsOf(writes: Baseline['writes']): PlannedFault[] {
  return writes.flatMap((ofStep, step): PlannedFault[] => [
    ...(step > 0 ? [{ effect: 'Down', step } as const] : []),
    ...ofStep.flatMap((write) => (['Crash', 'LoseResponse'] as const).map((effect) => ({ effect, step, write }))),
  ])
}

async function baselineOf(scenario: Scenario, options: ExploreOptions): Promise<Baseline> {
  const runCleanly = (seed: number): Promise<{ states: State[]; writes: Write[][] }> =>
    Trial.with(scenario, options, { seed }, async (trial) => {
      const states: State[] = []
      for (let step = 0; step <= scenario.steps.length; step++) {
        const problem = await trial.step(step)
        if (problem) throw cleanRunError(step, problem, trial.operator.output)
        states.push(await trial.state())
      }
      options.onProgress(`Run ${seed} of 2 without faults has finished`)
      return { states, writes: trial.tap.writes }
    })
  // The seeds differ, so that everything that Kubernetes chooses at random shows as noise.
  const [first, second] = [await runCleanly(1), await runCleanly(2)]
  return {
    writes: first.writes,
    steps: first.states.map((state, at) => ({ state, noise: noiseBetween(state, second.states[at] ?? state) })),
  }
}

function cleanRunError(step: number, problem: string, output: string): QuorateError {
  const lastLines = output.trimEnd().split('\n').slice(-10).join('\n')
  const advice = 'Fix the operator or the scenario. If the operator only needs more time, raise --patience.'
  return new QuorateError(
    'ScenarioFailed',
    `${step === 0 ? "the operator's start" : `step ${step}`} fails even without a fault: ${problem}`,
    {
      remedy: lastLines ? `${advice} Its output ends with:\n${lastLines}` : advice,
    },
  )
}

function tryPlan(scenario: Scenario, fault: PlannedFault, expected: Baseline['steps'], settings: TrialSettings): Promise<PlanResult> {
  const startMs = performance.now()
  return Trial.with(scenario, settings, { fault }, async (trial) => {
    const result = (outcome: PlanResult['outcome'], differences: readonly string[] = [], failedStep?: number): PlanResult => ({
      fault,
      outcome,
      failedStep,
      differences,
      tookMs: Math.round(performance.now() - startMs),
    })
    for (const [step, { state, noise }] of expected.entries()) {
      const compare = async (): Promise<string[]> => differencesOf(state, await trial.state(), noise, scenario.ignore ?? [])
      const problem = await trial.step(step)
      let differences = await compare()
      // An operator may be backing off, or be slower than in the first run.
      const deadline = performance.now() + settings.recoveryTimeoutMs
      while (!problem && differences.length > 0 && performance.now() < deadline && !(await trial.finish())) differences = await compare()
      if (step >= fault.step && !trial.hasFired) return result('not-reached')
      if (differences.length === 0 && !problem) continue
      if (step < fault.step) return result('not-reached')
      return result('failed', [...differences, ...(problem ? [`The step did not finish: ${problem}`] : [])], step)
    }
    return result('passed')
  })
}
