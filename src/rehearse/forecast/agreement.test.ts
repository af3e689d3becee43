/** The full simulation is the reference for the forecast. FORECAST_SEEDS sets the number of random clusters. */
import { expect, test } from 'vitest'
import { isOutage, worseFirst } from '../../availability/rehearsal.js'
import { rehearse } from '../rehearse.js'
import { exportOf } from '../testdata/clusters.js'
import { randomCluster } from '../testdata/random-clusters.js'

const seeds = Array.from({ length: Number(process.env.FORECAST_SEEDS ?? 4) }, (_, at) => at + 1)

/** A cluster is rehearsed twice, which takes a whole core for 20 seconds, and several times as long next to other tests. */
const timeout = 300_000

test.each(seeds)('the default passes nothing that the full simulation fails, in random cluster %i', { timeout }, async (seed) => {
  const { manifests, request } = randomCluster(seed)
  const copy = await exportOf(manifests)
  const short = await rehearse(structuredClone(copy), { ...request, runs: 2 })
  const full = await rehearse(structuredClone(copy), { ...request, runs: 2, fullSimulation: true })

  for (const { name, workloads, blockers } of full.scenarios) {
    const decided = short.scenarios.find((scenario) => scenario.name === name)
    const outcomeOf = (workload) => decided.workloads.find((each) => each.name === workload.name).outcome
    const milder = workloads.filter((workload) => isOutage(workload.outcome) && worseFirst(workload.outcome, outcomeOf(workload)) < 0)
    expect(milder, name).toEqual([])
    const blocking = decided.blockers.map(({ workload }) => workload)
    expect(blocking, name).toEqual(expect.arrayContaining(blockers.map(({ workload }) => workload)))
    // Failing everything would pass the checks above. In a loss, no order makes the outcome worse than the simulation's.
    if (decided.type === 'lose') expect(workloads.map(outcomeOf), name).toEqual(workloads.map(({ outcome }) => outcome))
  }
})
