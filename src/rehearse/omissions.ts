/** Reports the input that no scenario could test. Without that, a rehearsal of less would be more likely to pass. */
import { isReady } from '../api/conditions.js'
import type { Omission, Rehearsal, ScenarioResult, WorkloadResult } from '../availability/rehearsal.js'
import { warning } from '../base/warning.js'
import type { ServiceCall, Use } from '../copy/copy.js'
import { sortGaps } from '../copy/sort-gaps.js'
import { skippedPolicies } from './admission/skipped-policies.js'
import type { Baseline } from './baseline.js'
import { type Inventory, workloadId } from './inventory.js'
import { isInNamespaces } from './namespaces.js'
import type { UnfinishedRollout } from './rollouts.js'
import { worseResultFirst } from './runs.js'
import type { Scenario } from './scenarios.js'
import { backendsOf } from './services/backends.js'
import { invalidNeeds } from './services/needs.js'
import { unknownsOf } from './unknowns/unknowns.js'

/** The subject of the omission of a rehearsal that tested nothing. */
export const allWorkloads = 'all workloads'

export function omissionsOf(
  { start, gaps, rollouts, calls }: Baseline & { readonly calls: readonly ServiceCall[] },
  scenarios: readonly Scenario[],
  namespaces: readonly string[],
  needs: ReadonlyMap<string, number>,
  results: readonly ScenarioResult[],
): Pick<Rehearsal, 'gaps' | 'warnings' | 'omissions'> {
  const workloads = [...start.inventory.workloads.values()].filter(({ namespace }) => isInNamespaces(namespace, namespaces))
  const hasDrain = scenarios.some(({ type }) => type === 'drain')
  const policies = skippedPolicies(start.inventory, workloads, hasDrain)
  const unknowns = unknownsOf({
    source: start.replacements.source,
    inventory: start.inventory,
    workloads,
    backends: backendsOf(start),
    calls,
    scenarios,
    results,
  })
  const ofCopy = sortGaps(gaps, scenarios.flatMap(usesOf))
  const found: Omission[] = [
    ...ofCopy.omissions,
    ...rollouts
      .filter(({ isOmitted }) => isOmitted)
      .map(({ workload, reason }) => ({ subject: workload.id, namespace: workload.namespace, message: reason })),
    ...scenarios.flatMap((scenario) => idleDrain(scenario, start.inventory) ?? []),
    ...invalidNeeds(start.inventory, needs),
    ...policies.omissions,
    ...unknowns,
  ]
  const omissions = found.filter(({ namespace }) => isInNamespaces(namespace, namespaces))
  if (!workloads.some(({ ready }) => ready > 0))
    omissions.push({
      subject: allWorkloads,
      message: 'No workload has a ready pod, so none was rehearsed. Check that the source has your workloads and their pods.',
    })
  const reported = new Set(omissions.map(({ message }) => message))
  const warnings = [
    // The source has the same pods pending, and Kubernetes gives a DaemonSet no pods on these nodes either.
    ...rollouts.filter(({ isOmitted }) => !isOmitted).map(({ reason }) => warning(reason, { sameAs: 'Kubernetes' })),
    ...ofCopy.warnings,
    ...policies.warnings,
    ...found.filter(({ message }) => !reported.has(message)).map(({ message }) => warning(message, { chosenWith: '--namespace' })),
  ]
  return { omissions, warnings: [...new Set(warnings)], gaps: [...new Set([...reported, ...warnings])] }
}

function usesOf({ type, pools }: Scenario): Use[] {
  if (type === 'lose') return ['loss']
  return pools ? ['drain', 'upgrade'] : ['drain']
}

function idleDrain({ name, type, nodes }: Scenario, inventory: Inventory): Omission | undefined {
  if (type !== 'drain' || nodes.some((node) => isReady(inventory.nodes.get(node)))) return undefined
  return { subject: name, message: `None of the nodes of "${name}" is Ready, so none was drained. Select other nodes.` }
}

/** A workload that the manifests have stopped is down in every scenario, unless they scale it to zero. */
export function withStoppedWorkloads(
  results: readonly ScenarioResult[],
  rollouts: readonly UnfinishedRollout[],
): readonly ScenarioResult[] {
  const stopped = rollouts.filter((each) => each.hasStopped && each.isOmitted && each.workload.object?.spec?.replicas !== 0)
  if (stopped.length === 0) return results
  const reasons = new Map(stopped.map(({ workload, reason }) => [workload.id, reason]))
  const corrected = (result: WorkloadResult): WorkloadResult => {
    const reason = reasons.get(workloadId(result))
    return reason ? { ...result, outcome: 'down', reason, fix: 'Correct the manifests, which leave it without a ready replica.' } : result
  }
  return results.map((result) => ({ ...result, workloads: result.workloads.map(corrected).toSorted(worseResultFirst) }))
}
