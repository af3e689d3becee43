/** Decides whether an unschedulable pod may preempt others, and chooses the node and victims. preemptor.ts evicts them. */
import { findCondition } from '../../../api/conditions.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { countStatuses, fitMessage } from '../../framework/fit-error.js'
import type { PreemptionOptions } from '../../framework/profile.js'
import { isStatus, type NodeStatus, unresolvable } from '../../framework/status.js'
import type { Random } from '../../../base/random.js'
import { type Candidate, type DryRun, noVictims, pickOneNodeForPreemption, selectVictimsOnNode } from './candidates.js'
import { messageOf } from '../../../base/errors.js'

export type Preemption =
  /** `candidate` is the best of `candidates`. */
  | { readonly kind: 'preempt'; readonly candidate: Candidate; readonly candidates: readonly Candidate[] }
  /** The pod may not preempt now. It keeps its nomination. */
  | { readonly kind: 'not eligible'; readonly message: string }
  /** Preemption would not help. The pod's nomination is cleared. */
  | { readonly kind: 'useless'; readonly message: string }

const notHelpful = unresolvable('DefaultPreemption', 'Preemption is not helpful for scheduling')

export function findPreemption(run: DryRun, options: PreemptionOptions, random: Random, nominatedNode: string): Preemption {
  const reason = ineligibility(run, nominatedNode)
  if (reason) return { kind: 'not eligible', message: `preemption: ${reason}` }
  const { failure, snapshot, nowMs } = run
  const mayHelp = (status: NodeStatus | undefined): boolean => !failure.preFilter && status?.code === 'unschedulable'
  // Without this shortcut, every attempt of every waiting pod would read all pods of the cluster.
  if (!snapshot.index.hasPriorityBelow(run.pod.priority)) {
    const count = [...failure.rejections].reduce((sum, [status, nodes]) => sum + (mayHelp(status) ? nodes : 0), 0)
    return useless(
      failure.nodeCount,
      new Map([
        [noVictims, count],
        [notHelpful, failure.nodeCount - count],
      ]),
    )
  }
  const potential = [...snapshot.nodes.order].filter((slot) => mayHelp(failure.statuses[slot]))
  const { candidates, statuses } = dryRunPreemption(run, potential, options, random)
  const candidate = pickOneNodeForPreemption(candidates, nowMs)
  if (candidate) return { kind: 'preempt', candidate, candidates }
  return useless(failure.nodeCount, countStatuses([...statuses.values()]).set(notHelpful, failure.nodeCount - statuses.size))
}

function useless(nodeCount: number, counts: ReadonlyMap<NodeStatus, number>): Preemption {
  const rejections = new Map([...counts].filter(([, nodes]) => nodes > 0))
  return { kind: 'useless', message: `preemption: ${fitMessage({ nodeCount, rejections })}` }
}

/** Chooses again among the candidates that `review` returns. If none is left, the pod keeps its nomination, as upstream. */
export async function reviewedPreemption(review: Promise<readonly Candidate[]>, nowMs: number): Promise<Preemption> {
  try {
    const candidates = await review
    const candidate = pickOneNodeForPreemption(candidates, nowMs)
    if (candidate) return { kind: 'preempt', candidate, candidates }
    return { kind: 'not eligible', message: 'preemption: no candidate node for preemption' }
  } catch (error) {
    return { kind: 'not eligible', message: `preemption: ${messageOf(error)}` }
  }
}

/** Like upstream, searches from a random offset until it has enough candidates, including one that violates no PDB. */
function dryRunPreemption(run: DryRun, slots: readonly number[], options: PreemptionOptions, random: Random) {
  const share = Math.floor((slots.length * options.minCandidateNodesPercentage) / 100)
  const enough = Math.min(slots.length, Math.max(share, options.minCandidateNodesAbsolute))
  const offset = Math.floor(random.next() * slots.length)
  const statuses = new Map<number, NodeStatus>()
  const candidates: Candidate[] = []
  let keepsBudgets = false
  for (let i = 0; i < slots.length && !(candidates.length >= enough && keepsBudgets); i++) {
    const slot = slots[(offset + i) % slots.length] as number
    const found = selectVictimsOnNode(run, run.failure.filters, slot)
    if (isStatus(found)) statuses.set(slot, found)
    else {
      candidates.push(found)
      if (found.violations === 0) keepsBudgets = true
    }
  }
  return { candidates, statuses }
}

function ineligibility({ pod, failure, snapshot }: DryRun, nominatedNode: string): string | undefined {
  if (pod.pod.spec?.preemptionPolicy === 'Never') return 'not eligible due to preemptionPolicy=Never.'
  const slot = nominatedNode === '' ? undefined : snapshot.nodes.slotOf(nominatedNode)
  if (slot === undefined) return undefined
  // The nominated node can no longer fit the pod, so there is no reason to wait for its victims.
  if (failure.statuses[slot]?.code === 'unresolvable') return undefined
  const leaving = snapshot.nodes.pods[slot]?.some((other) => other.priority < pod.priority && isTerminatingByPreemption(other))
  return leaving ? 'not eligible due to a terminating pod on the nominated node.' : undefined
}

export const preemptedReason = 'PreemptionByScheduler'

export function isTerminatingByPreemption({ pod, isTerminating }: PodInfo): boolean {
  if (!isTerminating) return false
  const condition = findCondition(pod, 'DisruptionTarget')
  return condition?.status === 'True' && condition.reason === preemptedReason
}
