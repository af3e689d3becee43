/** No drain evicts the pods of a DaemonSet, but they stop while their node reboots. A new node that is added ahead has such a pod. */
import type { ScenarioResult } from '../../availability/rehearsal.js'
import { isServing, nodeNameOf, type Workload, workloadId } from '../inventory.js'
import type { Start } from '../play/simulation.js'
import { worseResultFirst } from '../runs.js'
import type { Scenario } from '../scenarios.js'
import { type Backends, backendsOf } from '../services/backends.js'
import { servesOnlyItsNode } from '../services/daemons.js'
import type { Pool } from './pools.js'

export function withRebootedDaemons(
  results: readonly ScenarioResult[],
  scenarios: readonly Scenario[],
  start: Pick<Start, 'inventory' | 'services'>,
): ScenarioResult[] {
  const servicesOf = (workload: Workload): Backends[] => backendsOf(start).filter(({ workloads }) => workloads.includes(workload))
  const shared = [...start.inventory.workloads.values()].filter(
    (each) => each.kind === 'DaemonSet' && !servesOnlyItsNode(each, servicesOf(each)),
  )
  return results.map((scenario) => {
    const pools = scenarios
      .find(({ name }) => name === scenario.name)
      ?.pools?.filter(({ provider, surge }) => provider.reboots && surge === 0)
    if (!pools?.length) return scenario
    const workloads = scenario.workloads.map((result) => {
      const workload = shared.find(({ id }) => id === workloadId(result))
      const pool = workload && result.outcome === 'unaffected' ? pools.find((each) => stopsAll(each, workload)) : undefined
      if (!pool) return result
      const reason = `${pool.provider.title} can reboot all of its nodes at the same time, and a DaemonSet's pods do not move.`
      return { ...result, outcome: 'interrupted' as const, reason, fix: 'Run it on more nodes than the upgrade drains at a time.' }
    })
    return { ...scenario, workloads: workloads.toSorted(worseResultFirst) }
  })
}

function stopsAll({ nodes, parallel }: Pool, { pods, ready }: Workload): boolean {
  return ready > 0 && ready <= parallel && pods.filter(isServing).every((pod) => nodes.includes(nodeNameOf(pod)))
}
