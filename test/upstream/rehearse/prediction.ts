import type { Rehearsal, ScenarioResult } from '../../../src/availability/rehearsal.js'
import type { Run } from '../../support/programs.js'

/** Returns the only scenario that a run of `quorate rehearse -o json` printed. Throws unless it is about exactly these nodes. */
export function predictionOf({ code, stdout, stderr }: Run, nodes: readonly string[]): ScenarioResult {
  const { scenarios = [] } = (code === 0 || code === 1) && stdout ? (JSON.parse(stdout) as Partial<Rehearsal>) : {}
  const [scenario] = scenarios
  if (!scenario) throw new Error(`quorate rehearse exited with ${code ?? 'a signal'} and no result: ${stderr || stdout}`)
  if (scenarios.length > 1 || scenario.nodes.toSorted().join() !== nodes.toSorted().join())
    throw new Error(`expected one scenario for ${nodes.join()}, but got ${scenarios.map((each) => each.nodes.join()).join(' and ')}`)
  return scenario
}
