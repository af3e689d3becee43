/** Spreads matching pods evenly across topology domains. It filters for DoNotSchedule and scores for ScheduleAnyway. */
import type { PodInfo } from '../../cache/pod-info.js'
import type { Topology } from '../../cache/topology.js'
import { NodeClasses } from '../../framework/node-classes.js'
import type { NodeSet } from '../../framework/node-set.js'
import { type Filter, type Plugin, skip, type Snapshot } from '../../framework/plugin.js'
import { unresolvable, unschedulable } from '../../framework/status.js'
import { type Constraint, Constraints, type OwnerListers, type PodTopologySpreadArgs } from './constraints.js'
import { spreadHints } from './hints.js'
import { Inclusion } from './inclusion.js'
import { scoreBySpread } from './scoring.js'

const name = 'PodTopologySpread'
const skewed = unschedulable(name, "node(s) didn't match pod topology spread constraints")
const noDomain = unresolvable(name, "node(s) didn't match pod topology spread constraints (missing required label)")

export function podTopologySpread(args: PodTopologySpreadArgs, listers: OwnerListers): Plugin {
  const constraints = new Constraints(args, listers)
  const classes = new NodeClasses()
  return {
    name,
    events: spreadHints(constraints),
    preFilter(pod, snapshot) {
      const hard = constraints.of(pod, 'DoNotSchedule')
      if (hard.length === 0) return skip
      return new SpreadFilter(pod, hard, snapshot, new Inclusion(pod, snapshot, classes.of(pod.pod.spec, snapshot.nodes)))
    },
    score(pod, slots, snapshot, into) {
      const soft = constraints.of(pod, 'ScheduleAnyway')
      if (soft.length === 0) return false
      const needsAll = Boolean(pod.pod.spec?.topologySpreadConstraints?.length) || !constraints.areSystemDefaults
      const inclusion = new Inclusion(pod, snapshot, classes.of(pod.pod.spec, snapshot.nodes))
      return scoreBySpread({ pod, slots, snapshot, into, constraints: soft, needsAll, inclusion })
    },
  }
}

interface Counted {
  readonly constraint: Constraint
  readonly topology: Topology
  /** The number of matching pods in each domain. */
  readonly counts: Int32Array
  /** The number of eligible nodes in each domain. A domain without any is ignored. */
  readonly nodes: Int32Array
  /** 1 if the incoming pod matches the constraint's selector. */
  readonly self: 0 | 1
}

class SpreadFilter implements Filter {
  readonly #pod: PodInfo
  readonly #counted: readonly Counted[]
  readonly #inclusion: Inclusion

  constructor(pod: PodInfo, constraints: readonly Constraint[], snapshot: Snapshot, inclusion: Inclusion) {
    this.#pod = pod
    this.#inclusion = inclusion
    const topologies = constraints.map(({ topologyKey }) => snapshot.nodes.topology(topologyKey))
    const slots = withAllKeys(snapshot.nodes.order, topologies)
    this.#counted = constraints.map((constraint, i) => countDomains(pod, constraint, topologies[i] as Topology, slots, snapshot, inclusion))
  }

  filter(set: NodeSet): void {
    for (const { constraint, topology, counts, nodes, self } of this.#counted) {
      const { maxSkew, minDomains } = constraint
      const least = leastCount(counts, nodes, minDomains)
      set.keep((slot) => {
        const domain = topology.domains[slot] as number
        if (domain < 0) return noDomain
        return (counts[domain] as number) + self - least > maxSkew ? skewed : undefined
      })
    }
  }

  addPod(pod: PodInfo, slot: number): void {
    this.#change(pod, slot, 1)
  }

  removePod(pod: PodInfo, slot: number): void {
    this.#change(pod, slot, -1)
  }

  #change(pod: PodInfo, slot: number, by: 1 | -1): void {
    if (pod.namespace !== this.#pod.namespace) return
    if (this.#counted.some(({ topology }) => (topology.domains[slot] as number) < 0)) return
    for (const { constraint, topology, counts } of this.#counted) {
      if (!constraint.selector.matches(pod.labels) || !this.#inclusion.includes(constraint, slot)) continue
      const domain = topology.domains[slot] as number
      counts[domain] = (counts[domain] as number) + by
    }
  }
}

/** Returns the nodes that have the topology keys of all constraints. */
function withAllKeys(order: Int32Array, topologies: readonly Topology[]): Int32Array {
  let slots = order
  for (const { domains } of topologies) {
    let lacking = false
    for (let i = 0; i < slots.length && !lacking; i++) lacking = (domains[slots[i] as number] as number) < 0
    if (lacking) slots = slots.filter((slot) => (domains[slot] as number) >= 0)
  }
  return slots
}

function countDomains(
  pod: PodInfo,
  constraint: Constraint,
  topology: Topology,
  slots: Int32Array,
  { index }: Snapshot,
  inclusion: Inclusion,
): Counted {
  const { counts: bySlot } = index.matchingSelector(pod.namespace, constraint.selector)
  const counts = new Int32Array(topology.size)
  const nodes = new Int32Array(topology.size)
  for (let i = 0; i < slots.length; i++) {
    const slot = slots[i] as number
    if (!inclusion.includes(constraint, slot)) continue
    const domain = topology.domains[slot] as number
    nodes[domain] = (nodes[domain] as number) + 1
    if (slot < bySlot.length) counts[domain] = (counts[domain] as number) + (bySlot[slot] as number)
  }
  return { constraint, topology, counts, nodes, self: constraint.selector.matches(pod.labels) ? 1 : 0 }
}

/** Returns the lowest pod count of any domain, or 0 if there are fewer than minDomains. */
function leastCount(counts: Int32Array, nodes: Int32Array, minDomains: number): number {
  let least = Number.POSITIVE_INFINITY
  let domains = 0
  for (let domain = 0; domain < counts.length; domain++) {
    if (nodes[domain] === 0) continue
    domains++
    if ((counts[domain] as number) < least) least = counts[domain] as number
  }
  return domains < minDomains ? 0 : least
}
