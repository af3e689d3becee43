/**
 * Implements pod affinity and anti-affinity by topology domain. It applies the incoming pod's terms, and also the required anti-affinity
 * and all preferred terms of existing pods.
 */
import type { Counts } from '../../cache/counts.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { type NamespaceLabels, type PodTerm, termMatches } from '../../cache/pod-term.js'
import type { Topology } from '../../cache/topology.js'
import type { NodeSet } from '../../framework/node-set.js'
import type { Filter, Plugin, Snapshot } from '../../framework/plugin.js'
import { unresolvable, unschedulable } from '../../framework/status.js'
import { affinityHints } from './hints.js'
import { scoreByPeers } from './scoring.js'

const name = 'InterPodAffinity'
const noPeer = unresolvable(name, "node(s) didn't match pod affinity rules")
const peer = unschedulable(name, "node(s) didn't match pod anti-affinity rules")
const unwanted = unschedulable(name, "node(s) didn't satisfy existing pods anti-affinity rules")

export interface InterPodAffinityArgs {
  readonly hardPodAffinityWeight?: number
  readonly ignorePreferredTermsOfExistingPods?: boolean
}

export function interPodAffinity(args: InterPodAffinityArgs): Plugin {
  const { hardPodAffinityWeight = 1, ignorePreferredTermsOfExistingPods = false } = args
  return {
    name,
    events: affinityHints,
    // The filter is never skipped, because a nominated pod can have anti-affinity without being in the index.
    preFilter: (pod, snapshot) => new AffinityFilter(pod, snapshot),
    score: (pod, slots, snapshot, into) =>
      scoreByPeers({ pod, slots, snapshot, into, hardWeight: hardPodAffinityWeight, ignoreExisting: ignorePreferredTermsOfExistingPods }),
  }
}

/** The number of matching pods in each domain. */
interface Domains {
  readonly topology: Topology
  readonly counts: Int32Array
}

/** Counts the existing pods whose required anti-affinity matches this pod, by topology key and domain. */
function repellingDomains(pod: PodInfo, { index, nodes, namespaceLabels }: Snapshot): Map<string, Domains> {
  const found = new Map<string, Domains>()
  for (const held of index.held('antiAffinity', pod.namespace)) {
    if (!termMatches(held.term, pod, namespaceLabels)) continue
    const { topologyKey } = held.term
    let domains = found.get(topologyKey)
    if (!domains) found.set(topologyKey, (domains = emptyDomains(nodes.topology(topologyKey))))
    addCounts(domains, held, nodes.order)
  }
  return found
}

function emptyDomains(topology: Topology): Domains {
  return { topology, counts: new Int32Array(topology.size) }
}

function addCounts({ topology, counts }: Domains, of: Counts, order: Int32Array): void {
  const { domains } = topology
  const bySlot = of.counts
  for (let i = 0; i < order.length; i++) {
    const slot = order[i] as number
    if (slot >= bySlot.length) continue
    const count = bySlot[slot] as number
    const domain = domains[slot] as number
    if (count > 0 && domain >= 0) counts[domain] = (counts[domain] as number) + count
  }
}

interface TermDomains extends Domains {
  readonly term: PodTerm
}

class AffinityFilter implements Filter {
  readonly #pod: PodInfo
  readonly #labelsOf: NamespaceLabels
  readonly #repelling: Map<string, Domains>
  readonly #affinity: readonly TermDomains[]
  readonly #antiAffinity: readonly TermDomains[]
  readonly #nodes: Snapshot['nodes']
  /** Whether the pod matches its own affinity terms. If so, the first pod of the group may use any domain. */
  readonly #isOwnPeer: boolean

  constructor(pod: PodInfo, snapshot: Snapshot) {
    const { nodes, index, namespaceLabels } = snapshot
    this.#pod = pod
    this.#nodes = nodes
    this.#labelsOf = namespaceLabels
    this.#repelling = repellingDomains(pod, snapshot)
    const { affinity, antiAffinity } = pod.terms
    // A pod counts only if it matches all affinity terms.
    const peers = affinity.length > 0 ? index.matchingTerms(affinity) : undefined
    this.#affinity = affinity.map((term) => this.#count(term, peers as Counts))
    this.#antiAffinity = antiAffinity.map((term) => this.#count(term, index.matchingTerm(term)))
    this.#isOwnPeer = affinity.every((term) => termMatches(term, pod, namespaceLabels))
  }

  filter(set: NodeSet): void {
    if (this.#affinity.length > 0) {
      const anywhere = this.#isOwnPeer && this.#affinity.every(({ counts }) => counts.every((count) => count === 0))
      set.keep((slot) => (this.#hasPeers(slot, anywhere) ? undefined : noPeer))
    }
    if (this.#antiAffinity.length > 0) set.keep((slot) => (this.#antiAffinity.some((domains) => hasAny(domains, slot)) ? peer : undefined))
    for (const domains of this.#repelling.values()) set.keep((slot) => (hasAny(domains, slot) ? unwanted : undefined))
  }

  addPod(pod: PodInfo, slot: number): void {
    this.#change(pod, slot, 1)
  }

  removePod(pod: PodInfo, slot: number): void {
    this.#change(pod, slot, -1)
  }

  #hasPeers(slot: number, anywhere: boolean): boolean {
    for (const { topology, counts } of this.#affinity) {
      const domain = topology.domains[slot] as number
      if (domain < 0 || (!anywhere && (counts[domain] as number) <= 0)) return false
    }
    return true
  }

  #count(term: PodTerm, of: Counts): TermDomains {
    const domains = { term, ...emptyDomains(this.#nodes.topology(term.topologyKey)) }
    addCounts(domains, of, this.#nodes.order)
    return domains
  }

  #change(pod: PodInfo, slot: number, by: 1 | -1): void {
    for (const term of pod.terms.antiAffinity) {
      if (!termMatches(term, this.#pod, this.#labelsOf)) continue
      let domains = this.#repelling.get(term.topologyKey)
      if (!domains) this.#repelling.set(term.topologyKey, (domains = emptyDomains(this.#nodes.topology(term.topologyKey))))
      bump(domains, slot, by)
    }
    if (this.#affinity.length > 0 && this.#affinity.every(({ term }) => termMatches(term, pod, this.#labelsOf)))
      for (const domains of this.#affinity) bump(domains, slot, by)
    for (const domains of this.#antiAffinity) if (termMatches(domains.term, pod, this.#labelsOf)) bump(domains, slot, by)
  }
}

function hasAny({ topology, counts }: Domains, slot: number): boolean {
  const domain = topology.domains[slot] as number
  return domain >= 0 && (counts[domain] as number) > 0
}

function bump({ topology, counts }: Domains, slot: number, by: number): void {
  const domain = topology.domains[slot] as number
  if (domain >= 0) counts[domain] = (counts[domain] as number) + by
}
