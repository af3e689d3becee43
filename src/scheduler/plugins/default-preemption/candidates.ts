/** Selects the preemption victims on each node, and picks the best node by upstream's criteria. */
import type { PodDisruptionBudget } from '../../../api/types/policy-v1.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { Cycle, Failure } from '../../framework/cycle.js'
import { NodeSet } from '../../framework/node-set.js'
import type { Filter, Snapshot } from '../../framework/plugin.js'
import { type NodeStatus, unresolvable } from '../../framework/status.js'
import { splitByBudgets } from './budgets.js'

export interface Candidate {
  readonly slot: number
  /** The pods to evict, most important first. */
  readonly victims: readonly PodInfo[]
  /** The number of victims whose eviction violates a PodDisruptionBudget. */
  readonly violations: number
}

export interface DryRun {
  readonly cycle: Cycle
  readonly snapshot: Snapshot
  readonly pod: PodInfo
  readonly failure: Failure
  readonly budgets: readonly PodDisruptionBudget[]
  readonly nowMs: number
}

export const noVictims = unresolvable('DefaultPreemption', 'No preemption victims found for incoming pod')

/**
 * Returns a minimal set of victims that lets `pod` fit on the node, or the reason that preemption does not help. It restores the cache
 * afterward.
 */
export function selectVictimsOnNode(
  { cycle, snapshot, pod, budgets }: Omit<DryRun, 'failure' | 'nowMs'>,
  filters: readonly Filter[],
  slot: number,
): Candidate | NodeStatus {
  const { nodes } = snapshot
  const present = nodes.pods[slot] as PodInfo[]
  const lower = present.filter(({ priority }) => priority < pod.priority)
  if (lower.length === 0) return noVictims
  const order = [...present]
  const set = new NodeSet(1)
  const fits = () => {
    cycle.filter(pod, filters, set.only(slot))
    return set.count > 0
  }
  const gone = new Set<PodInfo>()
  const take = (victim: PodInfo) => {
    cycle.removePod(victim, slot, filters)
    gone.add(victim)
  }
  const restore = (victim: PodInfo) => {
    cycle.addPod(victim, slot, filters)
    gone.delete(victim)
  }
  for (const victim of lower) take(victim)
  let violations = 0
  const fitsAtAll = fits()
  if (fitsAtAll) {
    const { breaking, allowed } = splitByBudgets(byImportance(lower), budgets)
    // Reprieve as many pods as possible, in order of importance and starting with those that a PDB protects.
    const mustEvict = (victim: PodInfo) => {
      restore(victim)
      if (fits()) return false
      take(victim)
      return true
    }
    for (const victim of breaking) if (mustEvict(victim)) violations++
    for (const victim of allowed) mustEvict(victim)
  }
  const victims = byImportance([...gone])
  for (const victim of victims) restore(victim)
  // Restore the pod order, because it breaks ties between victims.
  present.splice(0, present.length, ...order)
  if (!fitsAtAll) return set.statuses[slot] as NodeStatus
  // The pod fits without evictions on a node that only an extender has rejected.
  return victims.length === 0 ? noVictims : { slot, victims, violations }
}

/**
 * Sorts pods by descending priority, then by start time and UID. Among pods that have not started, the last one comes first, as in upstream's sort.
 */
export function byImportance(pods: readonly PodInfo[]): PodInfo[] {
  const sorted: PodInfo[] = []
  for (const each of pods) {
    let at = sorted.length
    while (at > 0 && isMoreImportant(each, sorted[at - 1] as PodInfo)) at--
    sorted.splice(at, 0, each)
  }
  return sorted
}

function isMoreImportant(a: PodInfo, b: PodInfo): boolean {
  if (a.priority !== b.priority) return a.priority > b.priority
  const [started, other] = [a.pod.status?.startTime, b.pod.status?.startTime]
  if (started === undefined) return other === undefined
  if (started === other) return a.uid < b.uid
  return other === undefined || Date.parse(started) < Date.parse(other)
}

function startedMs({ pod }: PodInfo, nowMs: number): number {
  return pod.status?.startTime ? Date.parse(pod.status.startTime) : nowMs
}

/** Returns the candidate with the lowest rank. On a tie, the first one wins. */
export function pickOneNodeForPreemption(candidates: readonly Candidate[], nowMs: number): Candidate | undefined {
  let best: Candidate | undefined
  let bestRank: readonly number[] = []
  for (const candidate of candidates) {
    const rank = rankOf(candidate, nowMs)
    if (best && compareRanks(rank, bestRank) >= 0) continue
    best = candidate
    bestRank = rank
  }
  return best
}

/**
 * Ranks a candidate by PDB violations, highest victim priority, sum of priorities, number of victims, and latest start of the
 * highest-priority victims. Lower is better.
 */
function rankOf({ victims, violations }: Candidate, nowMs: number): readonly number[] {
  const highest = victims[0]?.priority ?? Number.NEGATIVE_INFINITY
  let sum = 0
  let earliest = Number.POSITIVE_INFINITY
  for (const victim of victims) {
    // Offset negative priorities, so that an additional victim never lowers the sum.
    sum += victim.priority + 2 ** 31
    if (victim.priority === highest) earliest = Math.min(earliest, startedMs(victim, nowMs))
  }
  return [violations, highest, sum, victims.length, -earliest]
}

function compareRanks(a: readonly number[], b: readonly number[]): number {
  for (const [i, value] of a.entries()) {
    const other = b[i] as number
    if (value !== other) return value < other ? -1 : 1
  }
  return 0
}
