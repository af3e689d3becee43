import { controllerOf } from '../../../api/owner.js'
import { isMirrorPod, isPodActive } from '../../../api/pods/pod-state.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../../api/types/policy-v1.js'
import { counted } from '../../../base/counted.js'
import { resources } from '../../../client/resources.js'
import { PodIndex } from '../../../dependencies/pod-index.js'
import { changedAt, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { named } from '../../objects/lookups.js'

/** An upgrade may create a new budget shortly before it deletes the old one. */
const graceMs = 30_000

interface Coverage {
  readonly budget: PodDisruptionBudget
  readonly pods: readonly Pod[]
}

/** Finds budgets that make a drain wait forever. They are risks until one of their pods is on a cordoned node. */
export const disruptionBudget: Check = {
  id: 'disruption-budget',
  area: 'application',
  title: 'PodDisruptionBudgets that overlap or can never allow an eviction',
  explanation: {
    reads: 'PodDisruptionBudgets, pods and nodes.',
    manually: 'Look for a budget that allows no disruptions although all its pods are healthy, and for two budgets with the same pods.',
    commands: ['kubectl get poddisruptionbudgets -A'],
  },
  async run(cluster) {
    const budgets = (await cluster.list(resources.podDisruptionBudgets)).filter((each) => msSince(cluster.nowMs, changedAt(each)) > graceMs)
    if (budgets.length === 0) return []
    const index = new PodIndex(cluster.pods.filter(isDrained))
    const podsOf = ({ metadata, spec }: PodDisruptionBudget): Pod[] => index.matching(metadata.namespace, labelSelectorOf(spec?.selector))
    const coverages = budgets.map((budget) => ({ budget, pods: podsOf(budget) }))
    const obstacles = [...overlaps(coverages), ...coverages.flatMap((each) => unscalable(each) ?? tooStrict(cluster, each) ?? [])]
    return obstacles.map(({ pods, ...finding }): Finding => {
      const node = cordonedNode(cluster, pods)
      return node ? { ...finding, cause: `${finding.cause}, so node ${node} cannot be drained` } : { ...finding, isRisk: true }
    })
  },
}

/** A finding, and the pods whose eviction it prevents. */
type Obstacle = Finding & Pick<Coverage, 'pods'>

const cordonedNode = ({ known }: Snapshot, pods: readonly Pod[]): string | undefined =>
  pods.map(({ spec }) => spec?.nodeName).find((name) => named(known.nodes, name)?.spec?.unschedulable)

/** Returns whether a budget can keep a drain from evicting the pod. That excludes DaemonSet pods, static pods and pending pods. */
function isDrained(pod: Pod): boolean {
  const isDaemon = pod.metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet')
  return isPodActive(pod) && pod.status?.phase === 'Running' && !isMirrorPod(pod) && !isDaemon
}

const budgetSubject = (budget: PodDisruptionBudget): Subject => subjectOf('PodDisruptionBudget', budget)

function overlaps(coverages: readonly Coverage[]): readonly Obstacle[] {
  const pairs = coverages.flatMap(({ budget, pods }) => pods.map((pod) => ({ pod, budget: budgetSubject(budget) })))
  const shared = grouped(pairs, ({ pod }) => subjectText(subjectOf('Pod', pod)))
    .filter((group) => group.length > 1)
    .map((group) => ({ pod: group[0].pod, budgets: group.map(({ budget }) => budget) }))
  return grouped(shared, ({ budgets }) => budgets.map(subjectText).join()).map(([{ pod, budgets }, ...others]): Obstacle => {
    const pods: [Pod, ...Pod[]] = [pod, ...others.map((each) => each.pod)]
    return {
      cause: `PodDisruptionBudgets ${budgets.map(({ namespace, name }) => `${namespace}/${name}`).join(' and ')} select the same pods`,
      about: budgets,
      evidence: [`${podsText(pods)}: the API server refuses to evict a pod that has more than one budget`],
      remedy: 'Delete a budget or narrow its selector, so that each pod has only one.',
      commands: budgets.map((budget) => kubectlOn('edit', budget)),
      pods,
    }
  })
}

/** Finds a percentage or maxUnavailable for Jobs or bare pods, which lack the scale that those values are relative to. */
function unscalable({ budget, pods }: Coverage): Obstacle | undefined {
  const { minAvailable, maxUnavailable } = budget.spec ?? {}
  if (maxUnavailable === undefined && typeof minAvailable !== 'string') return undefined
  const failed = budget.status?.conditions?.find(({ reason }) => reason === 'SyncFailed')
  const isAllBare = pods.length > 0 && pods.every(({ metadata }) => !metadata.ownerReferences?.length)
  if (!failed && !isAllBare) return undefined
  const subject = budgetSubject(budget)
  const pod = pods.find(({ metadata }) => !/^(ReplicaSet|StatefulSet)$/.test(metadata.ownerReferences?.[0]?.kind ?? ''))
  if (!pod) return undefined
  return {
    cause: `${subjectText(subject)} allows no eviction: ${maxUnavailable === undefined ? 'a percentage in minAvailable' : 'maxUnavailable'} needs controllers with a scale`,
    about: [subject],
    evidence: [failed?.message ?? `expected pods: ${budget.status?.expectedPods}, selected pods: ${pods.length}`],
    remedy: `It selects pod ${pod.metadata.name} of ${controllerOf(pod)?.kind ?? 'no controller'}. Narrow the selector, or use minAvailable with a number of pods.`,
    commands: [kubectlOn('edit', subject)],
    pods,
  }
}

function tooStrict(cluster: Snapshot, { budget, pods }: Coverage): Obstacle | undefined {
  const { expectedPods = 0, desiredHealthy = 0, currentHealthy = 0 } = budget.status ?? {}
  if (pods.length === 0 || expectedPods === 0 || desiredHealthy < expectedPods || currentHealthy < expectedPods) return undefined
  // Operators and single-instance applications forbid evictions on purpose. That matters only when a drain is waiting.
  if (!cordonedNode(cluster, pods) && (desiredHealthy === 1 || budget.metadata.ownerReferences?.length)) return undefined
  const { minAvailable, maxUnavailable } = budget.spec ?? {}
  const rule = maxUnavailable === undefined ? `minAvailable is ${minAvailable}` : `maxUnavailable is ${maxUnavailable}`
  const subject = budgetSubject(budget)
  return {
    cause: `${subjectText(subject)} can never allow an eviction: ${rule}, and it covers ${counted(expectedPods, 'pod')}`,
    about: [subject],
    evidence: [`healthy pods: ${currentHealthy}, required: ${desiredHealthy}`],
    remedy: 'Allow one pod to be unavailable.',
    commands: [`${kubectlOn('patch', subject)} --type=merge -p '{"spec":{"minAvailable":null,"maxUnavailable":1}}'`],
    pods,
  }
}
