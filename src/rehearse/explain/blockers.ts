/** Explains why a node cannot be drained. */
import { keyOf, type KubeObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { Blocker } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { resources } from '../../client/resources.js'
import { rejectionAdvice } from '../admission/rejections.js'
import { nodesAllowedFor } from '../fit.js'
import { type Inventory, isEvictable, isScheduledRun, isServing } from '../inventory.js'
import { asSentence, duration, someOf } from '../phrases.js'
import { type Observer, unschedulableMessage } from '../play/observer.js'
import type { Simulation } from '../play/simulation.js'
import { shutdownSeconds } from '../shutdown.js'
import { missingRuleOf } from '../start/placement-rules.js'
import { failsOnlyInCopy, realFailureOf } from '../upgrade/budgets.js'
import { isBudgetError, type Leftover } from '../upgrade/evictions.js'
import type { DrainRules, Pool } from '../upgrade/pools.js'
import { isSpared, type Provider } from '../upgrade/providers.js'
import { windowsObstacle } from '../windows.js'
import { adviceAgainstJobs, budgetAdvice } from './budget-advice.js'
import { foreignManagerOf } from './unknowns.js'

interface Occupancy extends Pick<Simulation, 'inventory'> {
  readonly observer: Pick<Observer, 'podsOn'>
}

type Explanation = Pick<Blocker, 'reason' | 'fix'>

const selectOneWorkload = 'Narrow the selector of the budget to the pods of Deployments and StatefulSets.'
const widenPlacement =
  'No node accepts its new pods. Correct its node selector, node affinity or tolerations, or the labels and taints of the nodes.'
const addNode = (surge: number): string =>
  `Add a node that the pod can use before the drain.${surge === 0 ? ' Try that with --surge 1.' : ''}`
const waitForJob = 'Let the Job finish before the drain. If its work can be repeated, delete the budget instead.'
const countPodsInstead = 'Use only minAvailable in the budget, with a whole number that is less than the number of its pods.'

export async function explainBlocker(simulation: Simulation, leftover: Leftover, rules: DrainRules): Promise<Blocker> {
  const { title, timeoutSeconds, whenBlocked } = rules.provider
  const { reason, fix } = await explain(simulation, leftover, rules)
  const action = whenBlocked === 'forces' ? 'removes the pod by force' : 'fails the upgrade'
  const consequence = timeoutSeconds ? ` ${title} ${action} after ${duration(timeoutSeconds)}.` : ''
  return podBlocker(simulation, leftover.pod, { reason: reason + consequence, fix })
}

/** Returns the node or its pods if their annotation keeps the provider from beginning a drain. */
export function optOutBlockers(simulation: Occupancy, node: Node, { title, optOut }: Provider): Blocker[] {
  if (!optOut) return []
  // A duration as the value only delays the drain.
  const optsOut = ({ metadata }: KubeObject): boolean => metadata.annotations?.[optOut] === 'true'
  const pods = simulation.observer.podsOn(keyOf(node)).filter((pod) => isPodActive(pod) && optsOut(pod) && !isScheduledRun(pod))
  const ofPods = pods.map((pod) =>
    podBlocker(simulation, pod, {
      reason: `${title} does not replace a node while a pod with the annotation ${optOut} runs on it.`,
      fix: 'Let the pod finish first, or remove the annotation if the pod can be evicted.',
    }),
  )
  if (!optsOut(node)) return ofPods
  const reason = `${title} does not replace a node that has the annotation ${optOut}.`
  return [nodeBlocker(keyOf(node), { reason, fix: 'Remove the annotation when the node can be replaced.' }), ...ofPods]
}

/** Returns the pods that stop with a drained node although they have a budget. */
export function sparedBlockers(simulation: Simulation, node: Node, provider: Provider): Blocker[] {
  const { observer, inventory } = simulation
  const { title, sparingTaint } = provider
  const spared = observer.podsOn(keyOf(node)).filter((pod) => isSpared(pod, provider) && isEvictable(pod))
  const explanation = {
    reason: `${title} does not evict a pod that tolerates ${sparingTaint?.key}, so it stops with its node regardless of its budget.`,
    fix: 'Tolerate only the taints that it needs.',
  }
  return spared.filter((pod) => inventory.budgetsOf(pod).length > 0).map((pod) => podBlocker(simulation, pod, explanation))
}

/** Returns the unavailable nodes that keep the upgrade of their pool from beginning. */
export function stallBlockers({ stalledBy, provider, title }: Pool): Blocker[] {
  const reason = `The node is already unavailable, and ${provider.title} allows no more unavailable nodes in ${title}.`
  return stalledBy.map((node) => nodeBlocker(node, { reason, fix: 'Make the node Ready and schedulable before the upgrade.' }))
}

function podBlocker({ inventory }: Occupancy, pod: Pod, explanation: Explanation): Blocker {
  const budgets = inventory.budgetsOf(pod).map(keyOf)
  return { node: pod.spec?.nodeName ?? '', workload: inventory.workloadIdOf(pod), pod: keyOf(pod), budgets, ...explanation }
}

function nodeBlocker(node: string, explanation: Explanation): Blocker {
  return { node, workload: `Node ${node}`, pod: '', budgets: [], ...explanation }
}

async function explain(simulation: Simulation, leftover: Leftover, rules: DrainRules): Promise<Explanation> {
  const { pod, error, isNew } = leftover
  if (isNew)
    return {
      reason: 'Its new pods return to the cordoned node, so the node never becomes empty.',
      fix: 'Remove any nodeName from its template, and tolerate only the taints that it needs.',
    }
  if (!error || !isPodActive(pod)) return explainShutdown(pod, rules.provider)
  const budgets = simulation.inventory.budgetsOf(pod)
  if (error.message.includes('more than one PodDisruptionBudget'))
    return {
      reason: `The PodDisruptionBudgets ${someOf(budgets.map(keyOf))} select the same pod, and the Eviction API accepts only one.`,
      fix: 'Change their selectors so that they do not overlap.',
    }
  const [budget] = budgets
  if (!budget || !isBudgetError(error)) return explainRejection(error.message)
  const uncounted = explainUncounted(budget, simulation.inventory)
  if (uncounted) return uncounted
  if (foreignManagerOf(pod, simulation.inventory))
    return {
      reason: `PodDisruptionBudget ${keyOf(budget)} allows no disruption, unless an operator moves the pod or changes the budget.`,
      fix: 'Check how the operator of the pod handles a drain.',
    }
  const { namespace = '', name = '' } = budget.metadata
  return explainBudget(simulation, leftover, await simulation.client.resource(resources.podDisruptionBudgets).get(namespace, name), rules)
}

function explainShutdown(pod: Pod, { timeoutRangeSeconds }: Provider): Explanation {
  const seconds = shutdownSeconds(pod)
  const alternative = timeoutRangeSeconds ? ", or raise the pool's drain timeout" : ''
  return {
    reason: `The pod is still shutting down${seconds > 0 ? `, which takes ${duration(seconds)}` : ''}.`,
    fix: `Shorten its preStop hook and its terminationGracePeriodSeconds${alternative}.`,
  }
}

function explainRejection(message: string): Explanation {
  const reason = `The API server rejects the eviction: ${message.replace(/\.$/, '')}.`
  if (message.includes('failed calling webhook'))
    return { reason, fix: 'Run two replicas of the server of the webhook, with a single PodDisruptionBudget.' }
  if (message.includes('AdmissionPolicy'))
    return { reason, fix: "Meet the policy's condition before the drain, or exempt the pod from it." }
  return { reason, fix: 'Resolve that error before the drain.' }
}

function explainUncounted(budget: PodDisruptionBudget, inventory: Inventory): Explanation | undefined {
  const subject = `PodDisruptionBudget ${keyOf(budget)}`
  const failure = realFailureOf(budget)
  const workloads = inventory.workloadsOf(inventory.podsMatching(budget.metadata.namespace, labelSelectorOf(budget.spec?.selector)))
  // With minAvailable, the other pods would count as healthy replicas.
  const hasServers = workloads.some(({ object }) => object?.spec?.replicas)
  const narrowing = hasServers && (adviceAgainstJobs([budget], inventory) ?? (workloads.length > 1 && selectOneWorkload))
  const fix = narrowing || countPodsInstead
  if (failure) return { reason: `${subject} cannot count its pods, so it allows no eviction (SyncFailed: ${failure}).`, fix }
  if (budget.status?.expectedPods || failsOnlyInCopy(budget)) return undefined
  return { reason: `${subject} finds no number of replicas to expect, so it allows no eviction.`, fix }
}

function explainBudget(simulation: Simulation, { pod, isLate }: Leftover, budget: PodDisruptionBudget, { surge }: DrainRules): Explanation {
  const { observer, inventory, failingPods } = simulation
  const { desiredHealthy = 0, currentHealthy = 0, expectedPods = 0 } = budget.status ?? {}
  const needs = `PodDisruptionBudget ${keyOf(budget)} needs ${counted(desiredHealthy, 'healthy pod')} of ${expectedPods}`
  const has = `${needs}, and has ${currentHealthy}.`
  // The pod can be waiting for another workload under the same budget.
  const workloads = inventory.workloadsOf([
    pod,
    ...inventory.podsMatching(budget.metadata.namespace, labelSelectorOf(budget.spec?.selector)),
  ])
  const pods = workloads.flatMap(({ id }) => observer.podsOf(id))
  // A pod that cannot be created also lowers the expected number of a budget with minAvailable.
  const [rejection] = workloads
    .filter(({ id, ready }) => observer.podsOf(id).filter(isPodActive).length < ready)
    .flatMap(({ id }) => observer.histories.get(id)?.rejection ?? [])
  if (rejection) {
    const { reason, fix = 'Resolve that error before the drain.' } = rejectionAdvice(rejection)
    return { reason: `${has} ${reason}`, fix }
  }
  if (desiredHealthy >= expectedPods) {
    return {
      reason: `${needs}, so it never allows an eviction.`,
      fix: controllerOf(pod)?.kind === 'Job' ? waitForJob : allowOneEviction(budget),
    }
  }
  const unplaced = pods.find(unschedulableMessage)
  if (unplaced)
    return {
      reason: [has, `Another pod fits no node: ${unschedulableMessage(unplaced)}`, ...tiedTogether(simulation, unplaced)].join(' '),
      fix: placementFix(unplaced, [...inventory.nodes.values()], surge),
    }
  const onWindows = windowsObstacle(simulation, pods)
  if (onWindows) return { reason: `${has} ${onWindows.reason}`, fix: onWindows.fix }
  if (!isServing(pod))
    return { reason: `${has} It also protects pods that are not ready.`, fix: 'Set unhealthyPodEvictionPolicy: AlwaysAllow in the budget.' }
  const failing = pods.find((each) => failingPods.has(each))
  if (failing)
    return {
      reason: `${has} A pod of ${inventory.workloadIdOf(failing)} is failing, and nothing shows that a new one would work.`,
      fix: 'Fix that pod first. "quorate doctor" finds the cause.',
    }
  if (isLate && workloads.some(({ id }) => observer.histories.has(id)))
    return {
      reason: `${has} The evicted pods are not replaced in time.`,
      fix: 'Spread its pods over more nodes, let them start and stop faster, or allow more disruptions in the budget.',
    }
  return { reason: `${has} The other pods do not become ready.`, fix: 'Fix those pods first. "quorate doctor" finds the cause.' }
}

function placementFix(pod: Pod, nodes: readonly Node[], surge: number): string {
  if (unschedulableMessage(pod)?.includes('persistentvolumeclaim "'))
    return 'No node can help. Use a claim that exists and is not being deleted.'
  return nodesAllowedFor(pod, nodes).length === 0 ? widenPlacement : addNode(surge)
}

/** Returns sentences if the pod waits for a drained node only because a manifest let the volumes of all replicas end up there. */
function tiedTogether({ inventory, replacements }: Simulation, pod: Pod): string[] {
  const workload = inventory.workloads.get(inventory.workloadIdOf(pod))
  const missingRule = workload && inventory.volumesOf(pod).length > 0 && missingRuleOf(workload, replacements.source)
  return missingRule ? ['Its replicas stay where their StorageClass has created their volumes.', missingRule] : []
}

/** Such a budget can be all that protects a single replica, or a quorum of two. */
function allowOneEviction(budget: PodDisruptionBudget): string {
  const { desiredHealthy = 0, expectedPods = 0 } = budget.status ?? {}
  const effect = expectedPods === 1 ? 'which lets a drain interrupt the only replica' : 'if the service works with one replica fewer'
  const change = `${budgetAdvice([budget])}, ${effect}`
  if (typeof budget.spec?.minAvailable !== 'number') return asSentence(change)
  return `Run ${desiredHealthy + 1} replicas, if the application supports that. Or ${change}.`
}
