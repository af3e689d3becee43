/** Adds to a run's results the forced removals, and the interruptions that another order of the nodes would cause. */
import { keyOf } from '../../api/object.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { ReadyCount, WorkloadResult } from '../../availability/rehearsal.js'
import { budgetAdvice, hasOmittedBudget } from '../explain/budget-advice.js'
import { type Inventory, isBatchPod, isEvictable, isServing, workloadId } from '../inventory.js'
import { asSentence, sentences, someOf } from '../phrases.js'
import type { Drained } from '../play/drain.js'
import type { Simulation } from '../play/simulation.js'
import type { Scenario } from '../scenarios.js'
import { disruptionsAllowedFor, fullestFirst, stagesOf } from './order.js'
import type { Pool } from './pools.js'
import type { Step } from './progress.js'

interface Sequence {
  readonly batches: readonly (readonly Node[])[]
  readonly evicted: number
}

export function withUpgradeRisks(
  simulation: Simulation,
  { pools }: Scenario,
  { steps }: Drained,
  results: readonly WorkloadResult[],
): WorkloadResult[] {
  if (!pools) return [...results]
  const forced = new Map(steps.flatMap((step) => step.forced.map((blocker) => [blocker.workload, blocker] as const)))
  const unordered = pools.filter(({ provider }) => provider.order !== 'zone-then-age')
  return results.map((result) => {
    const removal = forced.get(workloadId(result))
    if (!removal) return inWorstOrder(simulation, unordered, steps, result) ?? result
    const fix = result.outcome === 'down' ? result.fix : removal.fix
    return { ...result, reason: sentences(result.reason, removal.reason), fix }
  })
}

/** No number of runs covers every order in a large cluster, so this applies the times of one run to the workload's worst order. */
function inWorstOrder(
  { inventory, gaps }: Simulation,
  pools: readonly Pool[],
  steps: readonly Step[],
  result: WorkloadResult,
): WorkloadResult | undefined {
  const { outcome, replicas } = result
  const workload = inventory.workloads.get(workloadId(result))
  if (!workload || !replicas || (outcome !== 'degraded' && outcome !== 'unknown')) return undefined
  const isPartOfService = replicas.total > Math.max(workload.pods.length, workload.object?.spec?.replicas ?? 0)
  const pods = workload.pods.filter((pod) => isEvictable(pod) && isServing(pod))
  const spare = pods.length - replicas.needed
  const allowed = pods.reduce((fewest, pod) => Math.min(fewest, disruptionsAllowedFor(pod, inventory)), Infinity)
  const isBatchWork = pods.every(isBatchPod)
  if (isPartOfService || isBatchWork || spare < 0 || allowed <= spare) return undefined

  const sequence = shortestSequence(inventory, pools, pods, spare)
  if (!sequence) return undefined
  // Replicas that are evicted together are interrupted however fast they return, even by an operator.
  const isTogether = sequence.batches.length === 1
  const interruptedSeconds = outcome === 'degraded' ? overlapSeconds(result.timeline ?? [], steps, sequence) : undefined
  if (!isTogether && !interruptedSeconds) return undefined

  const nodes = someOf(sequence.batches.flat().map(keyOf))
  const manner = isTogether ? 'at once' : 'in a row before a new replica is ready'
  const fewest = pods.length - Math.min(allowed, sequence.evicted)
  const budgets = pods.flatMap((pod) => inventory.budgetsOf(pod))
  return {
    ...result,
    outcome: 'interrupted',
    possibleOutcomes: ['interrupted', outcome],
    interruptedSeconds,
    replicas: { ...replicas, fewest },
    reason: sentences(result.reason, `But the upgrade can drain ${nodes} ${manner}, which leaves ${fewest} of ${replicas.total}.`),
    fix: asSentence(budgetAdvice(budgets, { mayHaveBudget: hasOmittedBudget(gaps, workload.namespace) })),
    fixType: 'redundancy',
  }
}

/** Returns how long the first evicted replica would still be missing after the last batch has begun. */
function overlapSeconds(timeline: readonly ReadyCount[], steps: readonly Step[], { batches }: Sequence): number | undefined {
  const fall = timeline.find(({ ready }, at) => ready < (timeline[at - 1]?.ready ?? ready))
  const rise = timeline.find(({ ready }, at) => ready > (timeline[at - 1]?.ready ?? ready))
  if (!fall || !rise) return undefined
  const next = steps.findIndex(({ startSeconds }) => startSeconds > fall.seconds)
  const [step, following] = [steps[next - 1], steps[next]]
  if (!step || !following) return undefined
  const sequenceSeconds = (batches.length - 1) * (following.startSeconds - step.startSeconds)
  const seconds = Math.floor(rise.seconds - fall.seconds - sequenceSeconds)
  return seconds > 0 ? seconds : undefined
}

/** Returns the fewest consecutive batches that evict more than `spare` of the pods. */
function shortestSequence(inventory: Inventory, pools: readonly Pool[], pods: readonly Pod[], spare: number): Sequence | undefined {
  const byNode = fullestFirst(pods)
  const countOn = (nodes: readonly Node[]): number => nodes.flatMap((node) => byNode.get(keyOf(node)) ?? []).length
  // Only the end of one stage and the beginning of another are certain to be adjacent in some order.
  const candidates = stagesOf(inventory, pools, [...byNode.keys()])
    .toSorted((a, b) => countOn(b.batches.flat()) - countOn(a.batches.flat()))
    .slice(0, 2)
    .flatMap(({ batches }) => batches)
    .toSorted((a, b) => countOn(b) - countOn(a))
  let evicted = 0
  for (const [at, batch] of candidates.entries()) {
    evicted += countOn(batch)
    if (evicted > spare) return { batches: candidates.slice(0, at + 1), evicted }
  }
  return undefined
}
