/** Explains why a pod can never be evicted. */
import { keyOf } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { Blocker } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { resources } from '../../client/resources.js'
import { isServing } from '../inventory.js'
import { someOf } from '../phrases.js'
import { unschedulableMessage } from '../play/observer.js'
import type { Simulation } from '../play/simulation.js'
import { foreignManagerOf } from './unknowns.js'

type Explanation = Pick<Blocker, 'reason' | 'fix'>

/** Returns undefined if the pod is blocked only because the copy does not run its operator or scheduler. */
export async function explainBlocker(simulation: Simulation, pod: Pod, error: string): Promise<Blocker | undefined> {
  const budgets = simulation.inventory.budgetsOf(pod)
  const explanation = await explain(simulation, pod, budgets, error)
  return explanation && { node: pod.spec?.nodeName ?? '', pod: keyOf(pod), budgets: budgets.map(keyOf), ...explanation }
}

async function explain(
  simulation: Simulation,
  pod: Pod,
  budgets: readonly PodDisruptionBudget[],
  error: string,
): Promise<Explanation | undefined> {
  const [budget] = budgets
  if (!budget || error.includes('failed calling webhook'))
    return {
      reason: `The API server rejects the eviction: ${error}`,
      fix: 'Run two replicas of the server of the webhook, with a PodDisruptionBudget.',
    }
  if (budgets.length > 1)
    return {
      reason: `The PodDisruptionBudgets ${someOf(budgets.map(keyOf))} select the same pod, and the Eviction API accepts only one.`,
      fix: 'Change their selectors so that they do not overlap.',
    }
  if (foreignManagerOf(pod, simulation.inventory)) {
    const { expectedPods = 0, disruptionsAllowed = 0 } = budget.status ?? {}
    if (expectedPods === 0 || disruptionsAllowed > 0) return undefined
    return {
      reason: `PodDisruptionBudget ${keyOf(budget)} allows no disruption, unless an operator moves the pod or changes the budget.`,
      fix: 'Check how the operator of the pod handles a drain.',
    }
  }
  const { namespace = '', name = '' } = budget.metadata
  return explainBudget(simulation, pod, await simulation.client.resource(resources.podDisruptionBudgets).get(namespace, name))
}

function explainBudget({ observer, inventory }: Simulation, pod: Pod, budget: PodDisruptionBudget): Explanation {
  const { desiredHealthy = 0, currentHealthy = 0, expectedPods = 0 } = budget.status ?? {}
  const needs = `PodDisruptionBudget ${keyOf(budget)} needs ${counted(desiredHealthy, 'healthy pod')} of ${expectedPods}`
  if (desiredHealthy >= expectedPods) {
    const replicas = typeof budget.spec?.minAvailable === 'number' ? `Run ${desiredHealthy + 1} replicas, or change` : 'Change'
    return { reason: `${needs}, so it never allows an eviction.`, fix: `${replicas} the budget to maxUnavailable: 1.` }
  }
  const has = `${needs}, and has ${currentHealthy}.`
  const unschedulable = observer.podsOf(inventory.workloadIdOf(pod)).map(unschedulableMessage).find(Boolean)
  if (unschedulable)
    return {
      reason: `${has} Another pod fits no node: ${unschedulable}`,
      fix: 'Add a node that the pod can use before the drain. Try that with --surge 1.',
    }
  if (!isServing(pod))
    return { reason: `${has} It also protects pods that are not ready.`, fix: 'Set unhealthyPodEvictionPolicy: AlwaysAllow in the budget.' }
  return { reason: `${has} The other pods do not become ready.`, fix: 'Fix those pods first. "quorate doctor" finds the cause.' }
}
