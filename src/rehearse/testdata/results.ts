/** Results of rehearsals, for tests that need no simulation. */
import type { Outcome, Rehearsal, ScenarioResult, WorkloadResult } from '../../availability/rehearsal.js'

export function workload(name: string, outcome: Outcome, fields: Partial<WorkloadResult> = {}): WorkloadResult {
  return { kind: 'Deployment', namespace: 'shop', name, outcome, ...fields }
}

export function scenario(name: string, workloads: WorkloadResult[], fields: Partial<ScenarioResult> = {}): ScenarioResult {
  const type = name.startsWith('lose') ? 'lose' : 'drain'
  const controlPlane = { outcome: 'unknown', reason: 'The control plane is managed.' } as const
  return { name, type, nodes: ['a1'], runs: 1, simulatedSeconds: 1, controlPlane, effects: [], workloads, blockers: [], ...fields }
}

export function rehearsalOf(scenarios: ScenarioResult[], omitted: string[] = []): Rehearsal {
  const omissions = omitted.map((subject) => ({ subject, message: `Cannot load ${subject}.` }))
  const gaps = omissions.map(({ message }) => message)
  return { source: 'prod', nodes: 3, pods: 3, scenarios, assumptions: [], gaps, warnings: [], omissions, fixes: [] }
}

export const stoppedUpgrade = { provider: 'eks', seconds: 900, upgradedNodes: 0, stoppedAt: 'a1', forcedPods: [], summary: 'It fails after 15m.' }
