/** Rough checks of where pods fit. They only choose what to try and to advise: the scheduler decides every placement. */
import { isReady } from '../api/conditions.js'
import { labelSelectorOf } from '../api/selectors/label.js'
import { isTolerated, requiredNodeMatcher } from '../api/selectors/node.js'
import type { Node, Pod, PodAffinityTerm, PodSpec, TopologySpreadConstraint } from '../api/types/core-v1.js'
import { amountOf, type PodRequests, podRequests } from '../scheduler/cache/requests.js'

/** Returns the working nodes that the pod's node selector, node affinity and tolerations allow. */
export function nodesAllowedFor({ spec }: Pod, nodes: readonly Node[]): Node[] {
  const matches = requiredNodeMatcher(spec ?? { containers: [] })
  const isOpen = ({ spec: { taints = [] } = {} }: Node): boolean =>
    taints.every((taint) => taint.effect === 'PreferNoSchedule' || isTolerated(spec?.tolerations, taint))
  return nodes.filter((node) => isReady(node) && matches(node) && isOpen(node))
}

export function isRequiredSpread({ whenUnsatisfiable }: TopologySpreadConstraint): boolean {
  return whenUnsatisfiable === 'DoNotSchedule'
}

/** Returns the topology spread constraints that can keep a pod off a node. */
export function requiredSpreadsOf(spec: PodSpec | undefined): TopologySpreadConstraint[] {
  return spec?.topologySpreadConstraints?.filter(isRequiredSpread) ?? []
}

export function allocatableOf({ status }: Node, resource: string): number {
  return amountOf(resource, status?.allocatable?.[resource] ?? '0')
}

/** Returns the resources that a pod takes from its node, in the scheduler's units. */
export function amountsOf({ milliCpu, memory, ephemeralStorage, scalars }: PodRequests): Map<string, number> {
  const amounts = [...Object.entries({ pods: 1, cpu: milliCpu, memory, 'ephemeral-storage': ephemeralStorage }), ...(scalars ?? [])]
  return new Map(amounts.filter(([, amount]) => amount > 0))
}

/** Returns how many empty nodes of this size the pods would fill, by the scarcest resource. */
export function shareOf(pods: readonly Pod[], node: Node): number {
  const totals = new Map([['pods', 0]])
  for (const pod of pods)
    for (const [resource, amount] of amountsOf(podRequests(pod))) totals.set(resource, (totals.get(resource) ?? 0) + amount)
  return Math.max(...[...totals].map(([resource, total]) => (total === 0 ? 0 : total / allocatableOf(node, resource))))
}

/** Returns whether a required anti-affinity allows only one such pod in each domain. */
export function repelsOwnPods(pod: Pod, key: string): boolean {
  const terms = pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return terms.some((term) => term.topologyKey === key && selectsOwnPod(term, pod))
}

/** Takes a term of an anti-affinity or a topology spread constraint of the pod. */
export function selectsOwnPod({ labelSelector, namespaces = [] }: PodAffinityTerm, { metadata }: Pod): boolean {
  const coversNamespace = namespaces.length === 0 || namespaces.includes(metadata.namespace ?? '')
  return coversNamespace && labelSelectorOf(labelSelector).matches(metadata.labels ?? {})
}
