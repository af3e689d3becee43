/**
 * Places the pods of manifests as badly as their own rules allow. A cluster's default spreading and its free room are not part of a
 * manifest, so a result must not rest on them. The real scheduler still filters the nodes, and chooses among the equally bad ones.
 */
import { groupBy } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { labelSelectorOf, type Selector, selectorOfLabels } from '../../api/selectors/label.js'
import type { Node, Service } from '../../api/types/core-v1.js'
import { objectsOfKind } from '../../copy/copy.js'
import type { PodInfo } from '../../scheduler/cache/pod-info.js'
import type { Shortlist } from '../../scheduler/framework/cycle.js'
import type { Snapshot } from '../../scheduler/framework/plugin.js'
import type { Profile } from '../../scheduler/framework/profile.js'
import { zoneOf } from '../node-labels.js'
import type { Simulation } from '../play/simulation.js'
import { targetOf } from '../rollouts.js'
import { exposureOf } from '../scenarios.js'
import { identityLabels } from '../services/entrances.js'
import { failsOn } from '../windows.js'
import { hasPlacement } from './placement-rules.js'

/** Returns a number for a node's slot. The nodes with the highest number remain. */
type Measure = (slot: number) => number

/** These plugins score a node only by the pod's own spec. PodTopologySpread does so only if the pod has constraints. */
const ownPreferences = new Set(['TaintToleration', 'NodeAffinity', 'InterPodAffinity', 'PodTopologySpread'])

/** Applies to the workloads that the source does not run, and to those that the manifests change. */
export function worstPlacement(simulation: Simulation, manifests: readonly UnknownObject[]): Shortlist {
  const { inventory, replacements, selections, budgets } = simulation
  const changed = new Set(manifests.map(targetOf))
  const services = groupBy(objectsOfKind<Service>(manifests, 'v1', 'Service'), ({ metadata }) => metadata.namespace || 'default')
  const exposure = exposureOf(selections)
  return (pod, feasible, profile, snapshot) => {
    const id = inventory.workloadIdOf(pod.pod)
    if (!changed.has(id) && hasPlacement(id, replacements.source)) return feasible
    const nodeOf = (slot: number): Node => snapshot.nodes.nodes[slot] as Node
    const own = selectorOfLabels(Object.fromEntries(Object.entries(pod.labels).filter(([key]) => !identityLabels.includes(key))))
    // The pods that share a budget or a Service with this one can stand in for it.
    const shared = [
      ...budgets.list(pod.namespace).map(({ spec }) => labelSelectorOf(spec?.selector)),
      ...(services.get(pod.namespace) ?? []).flatMap(({ spec }) => (spec?.selector ? selectorOfLabels(spec.selector) : [])),
    ]
    const [replicasOn, standInsOn] = [podCounts([own], pod, snapshot), podCounts(shared, pod, snapshot)]
    const inZone = (slots: Int32Array, measure: Measure): Measure => {
      const sums = new Map<string | undefined, number>()
      for (const slot of slots) sums.set(zoneOf(nodeOf(slot)), (sums.get(zoneOf(nodeOf(slot))) ?? 0) + measure(slot))
      return (slot) => sums.get(zoneOf(nodeOf(slot))) ?? 0
    }
    // A pod that cannot start at all would keep its workload from being rehearsed.
    const usable = highest(feasible, (slot) => Number(!failsOn(nodeOf(slot), pod.pod, simulation)))
    const preferred = highest(usable, ownScores(pod, usable, profile, snapshot))
    const exposed = highest(preferred, (slot) => exposure(nodeOf(slot)))
    const nearest = (slots: Int32Array, podsOn: Measure): Int32Array =>
      highest(highest(slots, inZone(snapshot.nodes.order, podsOn)), podsOn)
    const together = nearest(nearest(exposed, replicasOn), standInsOn)
    // Replicas that need a node each fit best into the zone with the most nodes.
    return highest(
      together,
      inZone(together, () => 1),
    )
  }
}

function highest(slots: Int32Array, measure: Measure): Int32Array {
  const values = Array.from(slots, measure)
  const max = values.reduce((a, b) => Math.max(a, b))
  return slots.filter((_, at) => values[at] === max)
}

function ownScores(pod: PodInfo, slots: Int32Array, profile: Profile, snapshot: Snapshot): Measure {
  const hasConstraints = Boolean(pod.pod.spec?.topologySpreadConstraints?.length)
  const totals = new Map<number, number>()
  const scores = new Float64Array(slots.length)
  for (const { plugin, weight } of profile.options.score) {
    const isOwn = ownPreferences.has(plugin.name) && (plugin.name !== 'PodTopologySpread' || hasConstraints)
    if (!isOwn || !plugin.score?.(pod, slots, snapshot, scores)) continue
    for (const [at, slot] of slots.entries()) totals.set(slot, (totals.get(slot) ?? 0) + weight * (scores[at] ?? 0))
  }
  return (slot) => totals.get(slot) ?? 0
}

/** Counts the pods of each selector that also selects this pod. */
function podCounts(selectors: readonly Selector[], { namespace, labels }: PodInfo, { index }: Snapshot): Measure {
  const counts = selectors.filter((each) => each.matches(labels)).map((each) => index.matchingSelector(namespace, each).counts)
  return (slot) => counts.reduce((sum, bySlot) => sum + (bySlot[slot] ?? 0), 0)
}
