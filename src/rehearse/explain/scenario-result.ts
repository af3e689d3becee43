/** Completes the result of a scenario with its effects on shared services. */
import type { ScenarioResult } from '../../availability/rehearsal.js'
import type { Start } from '../play/simulation.js'
import { type Runs, worseResultFirst } from '../runs.js'
import type { Scenario } from '../scenarios.js'
import { backendsOf } from '../services/backends.js'
import { LocalTraffic } from '../services/local-traffic.js'
import { SharedServices } from './shared-services.js'

/** The things that runs or a forecast have found out about a scenario. */
export interface Decision extends Runs, Pick<ScenarioResult, 'controlPlane' | 'simulatedWorkloads' | 'isConfirmed' | 'equalTo'> {
  readonly scenario: Scenario
}

export function describer(start: Start): (decision: Decision) => ScenarioResult {
  const backends = backendsOf(start)
  const shared = new SharedServices(start.inventory, backends)
  const localTraffic = new LocalTraffic(start.inventory, backends)
  return (decision) => {
    const { scenario, controlPlane, runs, simulatedWorkloads, isConfirmed, equalTo, simulatedSeconds, blockers, upgrade } = decision
    const { name, type, nodes } = scenario
    const workloads = shared.withDnsCondition(decision.workloads).toSorted(worseResultFirst)
    const effects = [...shared.effects(decision.workloads), ...decision.effects, ...localTraffic.effects(scenario, workloads)]
    const canVary = (runs === 1 && simulatedWorkloads > 0 && controlPlane.outcome !== 'down') || undefined
    const coverage = { runs, simulatedWorkloads, isConfirmed, equalTo, canVary }
    return { name, type, nodes, controlPlane, ...coverage, simulatedSeconds, workloads, blockers, upgrade, effects }
  }
}
