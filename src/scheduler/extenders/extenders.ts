/**
 * The steps of a scheduling cycle that involve extenders, in upstream's order. They refer to nodes by slot, so the caller must keep the
 * cache unchanged until a step has finished (held-updates.ts).
 */
import type { Node } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import type { NodeTable } from '../cache/node-table.js'
import type { PodInfo } from '../cache/pod-info.js'
import type { Cycle, CycleResult, Feasible, Unplaced } from '../framework/cycle.js'
import { scoreMax } from '../framework/plugin.js'
import type { Profile } from '../framework/profile.js'
import { byExtender, unresolvable, unschedulable } from '../framework/status.js'
import { byImportance, type Candidate } from '../plugins/default-preemption/candidates.js'
import type { Extender } from './extender.js'

type Verb = 'filterVerb' | 'prioritizeVerb' | 'preemptVerb' | 'bindVerb'

/** Extenders score from 0 to this. */
const extenderScoreMax = 10

export class Extenders {
  readonly #all: readonly Extender[]
  readonly #nodes: NodeTable
  readonly #cycle: Cycle
  readonly #logger: Logger

  constructor(all: readonly Extender[], { nodes, cycle, logger }: { nodes: NodeTable; cycle: Cycle; logger: Logger }) {
    // The ignorable extenders run last, as upstream.
    this.#all = [...all.filter(({ config }) => !config.ignorable), ...all.filter(({ config }) => config.ignorable)]
    this.#nodes = nodes
    this.#cycle = cycle
    this.#logger = logger
  }

  /** Returns whether the choice of the pod's node has to wait for an extender. */
  takePartIn({ pod }: PodInfo): boolean {
    return this.#all.some((each) => {
      const { filterVerb, prioritizeVerb, preemptVerb } = each.config
      return (filterVerb || prioritizeVerb || preemptVerb) && each.isInterested(pod)
    })
  }

  /** Works like `Cycle.schedulePod`. */
  async schedulePod(pod: PodInfo, profile: Profile): Promise<CycleResult> {
    const first = this.#cycle.findFeasible(pod, profile)
    let found = await this.#filter(pod, first)
    if (found.kind !== 'feasible' && first.kind === 'feasible' && first.isNominated)
      found = await this.#filter(pod, this.#cycle.findFeasible(pod, profile, { triesNominated: false }))
    if (found.kind !== 'feasible') return found
    const { slots, evaluated } = found
    const scores = slots.length > 1 ? await this.#prioritize(pod, slots) : undefined
    return { kind: 'fits', slot: this.#cycle.selectHost(pod, profile, slots, scores), evaluated, feasible: slots.length }
  }

  async #filter(pod: PodInfo, found: Feasible | Unplaced): Promise<Feasible | Unplaced> {
    if (found.kind !== 'feasible') return found
    const { names } = this.#nodes
    let { slots } = found
    for (const extender of this.#with('filterVerb', pod)) {
      try {
        const result = await extender.filter(pod.pod, this.#nodesIn(slots))
        for (const slot of slots) {
          const name = names[slot] as string
          const [lasting, reason] = [result.unresolvable.get(name), result.failed.get(name)]
          if (lasting !== undefined) found.statuses[slot] = unresolvable(byExtender, lasting)
          else if (reason !== undefined) found.statuses[slot] = unschedulable(byExtender, reason)
        }
        slots = Int32Array.from(result.passed, (name) => this.#slotOf(name))
      } catch (error) {
        if (!this.#isIgnored(extender, pod, error)) return { kind: 'error', message: messageOf(error) }
      }
      if (slots.length > 0) continue
      const failure = this.#cycle.failureOf(found.filters)
      return { kind: 'none', failure: { ...failure, rejectedBy: new Set([...failure.rejectedBy, byExtender]) } }
    }
    return { ...found, slots }
  }

  /** Returns the weighted scores by node name. A failure only leaves out that extender's scores, even if it is not ignorable. */
  async #prioritize(pod: PodInfo, slots: Int32Array): Promise<ReadonlyMap<string, number>> {
    const scores = new Map<string, number>()
    const add = async (extender: Extender): Promise<void> => {
      const factor = ((extender.config.weight ?? 0) * scoreMax) / extenderScoreMax
      try {
        for (const { host, score } of await extender.prioritize(pod.pod, this.#nodesIn(slots)))
          scores.set(host, (scores.get(host) ?? 0) + score * factor)
      } catch (error) {
        this.#logger.warn(warning('Scoring nodes without an extender that failed', { sameAs: 'Kubernetes' }), {
          extender: extender.name,
          pod: pod.key,
          error: messageOf(error),
        })
      }
    }
    await Promise.all(this.#with('prioritizeVerb', pod).map(add))
    return scores
  }

  /** Lets the extenders drop candidates and change their victims. Rejects if an extender fails that is not ignorable. */
  async preempt(pod: PodInfo, proposed: readonly Candidate[]): Promise<readonly Candidate[]> {
    let candidates = proposed
    for (const extender of this.#with('preemptVerb', pod)) {
      if (candidates.length === 0) break
      try {
        candidates = await this.#preemptWith(extender, pod, candidates)
      } catch (error) {
        if (!this.#isIgnored(extender, pod, error)) throw error
      }
    }
    return candidates
  }

  async #preemptWith(extender: Extender, { pod }: PodInfo, candidates: readonly Candidate[]): Promise<readonly Candidate[]> {
    const nodes = this.#nodes
    const chosen = await extender.preempt(pod, new Map(candidates.map((each) => [nodes.names[each.slot] as string, each])))
    return [...chosen].flatMap(([node, { uids, violations }]) => {
      const slot = this.#slotOf(node)
      const victims = [...new Set(uids)].map((uid) => {
        const victim = nodes.pods[slot]?.find((each) => each.uid === uid)
        if (victim) return victim
        throw new Error(
          `extender: ${extender.name} claims to preempt pod (UID: ${uid}) on node: ${node}, but the pod is not found on that node`,
        )
      })
      if (victims.length > 0) return [{ slot, victims: byImportance(victims), violations }]
      if (extender.config.ignorable) return []
      throw new Error(`expected at least one victim pod on node "${node}"`)
    })
  }

  /** Returns the extender that binds the pod, if there is one. */
  binderOf(pod: PodInfo): Extender | undefined {
    return this.#with('bindVerb', pod)[0]
  }

  /** Returns false if the scheduler has to bind the pod itself, because an ignorable extender has failed. */
  async bind(binder: Extender, pod: PodInfo, node: string): Promise<boolean> {
    try {
      await binder.bind(pod, node)
      return true
    } catch (error) {
      if (this.#isIgnored(binder, pod, error)) return false
      throw error
    }
  }

  #with(verb: Verb, { pod }: PodInfo): readonly Extender[] {
    return this.#all.filter((each) => each.config[verb] && each.isInterested(pod))
  }

  #slotOf(node: string): number {
    const slot = this.#nodes.slotOf(node)
    if (slot === undefined || !this.#nodes.nodes[slot]) throw new Error(`nodeinfo not found for node name "${node}"`)
    return slot
  }

  #nodesIn(slots: Int32Array): readonly Node[] {
    return Array.from(slots, (slot) => this.#nodes.nodes[slot] as Node)
  }

  #isIgnored({ name, config }: Extender, { key }: PodInfo, error: unknown): boolean {
    if (config.ignorable)
      this.#logger.warn(warning('Skipping an ignorable extender that failed', { chosenWith: 'ignorable' }), {
        extender: name,
        pod: key,
        error: messageOf(error),
      })
    return config.ignorable === true
  }
}
