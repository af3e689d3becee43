/** Reports the scenarios that stop all pods of an entrance at once, although the workload keeps the replicas that it needs. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isOutage, type ScenarioResult, type WorkloadResult } from '../../availability/rehearsal.js'
import type { ServiceCall } from '../../copy/copy.js'
import { type Inventory, isEvictable, nodeNameOf, workloadId } from '../inventory.js'
import type { Start } from '../play/simulation.js'
import { worseResultFirst } from '../runs.js'
import { type Entrance, entrancesOf } from './entrances.js'
import { lastReady } from './timelines.js'

export function withEntranceOutages(
  results: readonly ScenarioResult[],
  start: Pick<Start, 'inventory' | 'services'>,
  calls: readonly ServiceCall[],
): ScenarioResult[] {
  const { inventory } = start
  const entrances = entrancesOf(start, calls)
  return results.map((scenario) => {
    const selected = new Set(scenario.nodes)
    const stopped = entrances.filter(({ pods, nodes }) =>
      nodes
        ? scenario.type === 'lose' && nodes.every((name) => selected.has(name))
        : pods.every((pod) => selected.has(nodeNameOf(pod))) && stopTogether(pods, scenario, inventory),
    )
    if (stopped.length === 0) return scenario
    const byWorkload = groupBy(stopped, ({ workload }) => workload.id)
    const workloads = scenario.workloads.map((result) => withOutage(result, byWorkload.get(workloadId(result)) ?? [], scenario.type))
    const working = new Set(workloads.filter(({ outcome }) => !isOutage(outcome)).map(workloadId))
    const notes = stopped
      .filter(({ outage, workload }) => !outage && working.has(workload.id))
      .map(({ key }) => `Service ${key} loses all of its endpoints, until a new pod is ready or another replica takes over.`)
    return { ...scenario, workloads: workloads.toSorted(worseResultFirst), effects: [...scenario.effects, ...notes] }
  })
}

/** Takes pods that are all on the scenario's nodes. A budget lets a drain evict several pods only one after another. */
function stopTogether(pods: readonly Pod[], { type, blockers }: ScenarioResult, inventory: Inventory): boolean {
  if (type === 'lose') return true
  const isEvicted = (pod: Pod): boolean => isEvictable(pod) && !blockers.some((blocker) => blocker.pod === keyOf(pod))
  const areUnprotected = new Set(pods.map(nodeNameOf)).size === 1 && pods.every((pod) => inventory.budgetsOf(pod).length === 0)
  return pods.every(isEvicted) && (pods.length === 1 || areUnprotected)
}

function withOutage(result: WorkloadResult, stopped: readonly Entrance[], type: ScenarioResult['type']): WorkloadResult {
  const { outcome, timeline = [] } = result
  const lost = stopped.find(({ outage }) => outage)
  if (!lost || (outcome === 'unaffected' && !lost.nodes) || isOutage(outcome)) return result
  const staysShort = type === 'lose' && outcome === 'degraded' && lastReady(timeline) < lost.workload.ready
  const isDown = staysShort || lost.nodes !== undefined
  const total = lost.pods.length
  return {
    ...result,
    ...lost.outage,
    outcome: isDown ? 'down' : 'interrupted',
    possibleOutcomes: undefined,
    replicas: { service: lost.key, total, fewest: 0, remaining: isDown ? 0 : total, needed: 1, rule: 'any-replica' },
    fixType: undefined,
  }
}
