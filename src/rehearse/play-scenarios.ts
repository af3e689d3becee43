/** Plays a list of scenarios from one start. A rehearsal does so once for the source, and again to prove its fixes. */
import type { ScenarioResult } from '../availability/rehearsal.js'
import { controlPlaneOf, controlPlaneResult } from './control-plane.js'
import { SharedServices } from './explain/shared-services.js'
import { Player } from './play/player.js'
import type { Start } from './play/simulation.js'
import { playRuns, worseResultFirst } from './runs.js'
import type { Scenario } from './scenarios.js'
import { backendsOf } from './services/backends.js'
import { replicaGroupsOf } from './services/groups.js'
import { LocalTraffic } from './services/local-traffic.js'
import { lostEndpointEffects } from './services/lost-endpoints.js'

export interface PlayOptions {
  readonly runsMax: number
  /** The limit for a drain in which pods compete for room. Defaults to `runsMax`. */
  readonly contendedDrainRunsMax?: number
  /** The numbers of ready replicas that the user declared, by the workload's ID. */
  readonly needs: ReadonlyMap<string, number>
  readonly onProgress?: ((text: string) => void) | undefined
}

/** Returns the results in the order of the scenarios. */
export async function playScenarios(start: Start, scenarios: readonly Scenario[], options: PlayOptions): Promise<ScenarioResult[]> {
  const { runsMax, contendedDrainRunsMax = runsMax, onProgress } = options
  const replicas = controlPlaneOf(start.inventory)
  const backends = backendsOf(start)
  const shared = new SharedServices(start.inventory, backends)
  const groups = replicaGroupsOf(start, options.needs)
  const localTraffic = new LocalTraffic(start.inventory, backends)
  const results: ScenarioResult[] = []
  const player = new Player(start)
  try {
    for (const [at, scenario] of scenarios.entries()) {
      const { name, type, nodes } = scenario
      const controlPlane = controlPlaneResult(replicas, scenario)
      const played = await playRuns({
        player,
        scenario,
        groups,
        runsMax,
        contendedDrainRunsMax,
        hasControlPlane: controlPlane.outcome !== 'down',
        onProgress: (detail) => onProgress?.(`Scenario ${at + 1} of ${scenarios.length}: ${name}, ${detail}`),
      })
      const workloads = shared.withDnsCondition(played.workloads).toSorted(worseResultFirst)
      const effects = [
        ...shared.effects(workloads),
        ...played.effects,
        ...lostEndpointEffects(backends, scenario, workloads),
        ...localTraffic.effects(scenario, workloads),
      ]
      results.push({ name, type, nodes, controlPlane, ...played, effects, workloads })
    }
  } finally {
    await player.stop()
  }
  return results
}
