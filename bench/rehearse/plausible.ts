/** Checks the results that follow from the export's design, so that a rehearsal cannot be fast by skipping its work. */
import { deepStrictEqual, ok, strictEqual } from 'node:assert'
import type { Outcome, Rehearsal, ScenarioResult } from '../../src/availability/rehearsal.js'
import { podsPerNode } from './export.js'

export interface Size {
  readonly nodes: number
  readonly workloads: number
}

function assertOutcome({ name, workloads }: ScenarioResult, kind: string, outcome: Outcome): void {
  ok(
    workloads.some((each) => each.kind === kind && each.outcome === outcome),
    `${name}: no ${kind} is ${outcome}`,
  )
}

function assertLoss(scenario: ScenarioResult): void {
  const { name, nodes, simulatedSeconds, workloads } = scenario
  ok(
    simulatedSeconds > 300 && simulatedSeconds < 600 + 10 * nodes.length,
    `${name}: took ${simulatedSeconds} s, but evictions start after 300 s and reach one node every 10 s`,
  )
  ok(
    workloads.some(({ timeline = [] }) => timeline.length > 2 && timeline.at(-1)?.ready === timeline[0]?.ready),
    `${name}: no workload recovers`,
  )
  assertOutcome(scenario, 'DaemonSet', 'degraded')
  assertOutcome(scenario, 'Deployment', 'unaffected')
  if (nodes.length === 1) return
  assertOutcome(scenario, 'Deployment', 'interrupted')
  assertOutcome(scenario, 'StatefulSet', 'down')
}

function assertDrain(scenario: ScenarioResult, { nodes }: Size): void {
  deepStrictEqual([scenario.nodes.length, scenario.blockers], [nodes, []], 'the drain must finish on every node')
  assertOutcome(scenario, 'Deployment', 'degraded')
  assertOutcome(scenario, 'StatefulSet', 'interrupted')
}

export function assertPlausible({ nodes, pods, scenarios }: Rehearsal, size: Size, scenarioCount: number): void {
  deepStrictEqual(
    { nodes, pods, scenarios: scenarios.length },
    { nodes: size.nodes, pods: size.nodes * podsPerNode, scenarios: scenarioCount },
  )
  for (const scenario of scenarios) {
    const known = scenario.workloads.filter(({ outcome }) => outcome !== 'unknown').length
    strictEqual(known, size.workloads, `${scenario.name}: ${known} of ${size.workloads} workloads have a known outcome`)
    if (scenario.type === 'lose') assertLoss(scenario)
    else assertDrain(scenario, size)
  }
}
