/** Predicts the immediate effects of losing some nodes, before Kubernetes replaces any pod. */
import { groupBy } from '../api/lists.js'
import type { Labels, Selector } from '../api/selectors/label.js'
import { afterLoss, type Tolerance, type ToleranceInput, toleranceOf } from './tolerance.js'

export interface Placement {
  /** Undefined if the control plane is not visible. */
  readonly controlPlane: ToleranceInput | undefined
  /** The nodes that have already failed, although Kubernetes still counts their pods as ready. */
  readonly failed: ReadonlySet<string>
  readonly leaders: readonly Leader[]
  /** The pods that are assigned to a node and have not finished. */
  readonly pods: readonly PlacedPod[]
  readonly services: readonly PlacedService[]
  readonly budgets: readonly Budget[]
}

export interface Leader {
  /** The name of the Lease, or "etcd". */
  readonly name: string
  readonly node: string
  /** The longest time for which the Lease keeps other replicas waiting. */
  readonly leaseMs?: number
}

export interface PlacedPod {
  readonly namespace: string
  readonly node: string
  readonly labels: Labels
  readonly isReady: boolean
  /** "moves": a controller recreates it elsewhere. "waits": a StatefulSet first needs it to be deleted. "stays": it belongs to its node. */
  readonly fate: 'moves' | 'waits' | 'stays' | 'lost'
}

export interface PlacedService {
  /** NAMESPACE/NAME. */
  readonly name: string
  /** The node of each ready endpoint, or '' for an endpoint outside the cluster. */
  readonly endpoints: readonly string[]
}

export interface Budget {
  readonly namespace: string
  readonly name: string
  readonly selector: Selector
  readonly healthy: number
  readonly needed: number
}

export interface LossEffects {
  readonly tolerance: Tolerance | undefined
  readonly leaders: readonly Leader[]
  readonly pods: Readonly<Record<PlacedPod['fate'], number>>
  /** The Services that would lose ready endpoints. Those with the fewest left come first. */
  readonly services: readonly Reduction[]
  /** The PodDisruptionBudgets that would lose healthy pods. Those with the largest shortfall come first. */
  readonly budgets: readonly Reduction[]
}

export interface Reduction {
  readonly name: string
  readonly before: number
  readonly after: number
  readonly needed: number
}

export function effectsOfLoss(lost: ReadonlySet<string>, placement: Placement): LossEffects {
  const { controlPlane, failed, leaders, pods, services, budgets } = placement
  const fates = { moves: 0, waits: 0, stays: 0, lost: 0 }
  for (const { node, fate } of pods) if (lost.has(node)) fates[fate]++
  const isUnavailable = (node: string): boolean => lost.has(node) || failed.has(node)
  const unavailablePods = pods.filter(({ node, isReady }) => isReady && isUnavailable(node))
  const byNamespace = groupBy(unavailablePods, ({ namespace }) => namespace)
  const ofService = ({ name, endpoints }: PlacedService): Reduction => ({
    name,
    before: endpoints.filter((node) => !failed.has(node)).length,
    after: endpoints.filter((node) => !isUnavailable(node)).length,
    needed: 1,
  })
  const ofBudget = ({ namespace, name, selector, healthy, needed }: Budget): Reduction => {
    const covered = byNamespace.get(namespace)?.filter(({ labels }) => selector.matches(labels)) ?? []
    const before = Math.max(0, healthy - covered.filter(({ node }) => failed.has(node)).length)
    return { name: `${namespace}/${name}`, before, after: Math.max(0, healthy - covered.length), needed }
  }
  return {
    tolerance: controlPlane && toleranceOf(afterLoss(controlPlane, ({ name }) => lost.has(name))),
    leaders: leaders.filter(({ node }) => lost.has(node)),
    pods: fates,
    services: worstFirst(services.map(ofService)),
    budgets: worstFirst(budgets.map(ofBudget)),
  }
}

function worstFirst(all: readonly Reduction[]): Reduction[] {
  const spare = ({ after, needed }: Reduction): number => after - needed
  return all.filter(({ before, after }) => after < before).toSorted((a, b) => spare(a) - spare(b) || a.name.localeCompare(b.name))
}
