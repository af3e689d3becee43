/** Turns the history of each service into the outcome of its workloads, the reason and the smallest fix. */
import type { ReadyCount, WorkloadResult } from '../../availability/rehearsal.js'
import { isServing, type Workload } from '../inventory.js'
import { sentences } from '../phrases.js'
import type { ReplicaGroup } from '../services/groups.js'
import { fewestReady, lastReady, outcomeOf, secondsBelow, sumOfTimelines } from '../services/timelines.js'
import { certaintyOf } from './certainties.js'
import { type Obstacle, obstacleOf } from './obstacles.js'
import type { Played } from './played.js'
import { preventionOf, unreadyAdvice } from './prevention.js'
import { causeOf, countSentence, replicaCountsOf } from './replicas.js'
import { foreignManagerOf, missingVolumeOf, operatorCondition } from './unknowns.js'

type Verdict = Omit<WorkloadResult, 'kind' | 'namespace' | 'name' | 'timeline'>

interface Disruption {
  readonly group: ReplicaGroup
  /** The member whose history explains the outcome. */
  readonly workload: Workload
  /** The sum over all members. */
  readonly timeline: readonly ReadyCount[]
}

const unaffected: Verdict = { outcome: 'unaffected' }

/** Returns the results in the order of the inventory. */
export function workloadResults(played: Played, groups: ReadonlyMap<string, ReplicaGroup>): WorkloadResult[] {
  const verdicts = new Map<ReplicaGroup | undefined, Verdict>()
  for (const group of new Set(groups.values())) verdicts.set(group, verdictOf(played, group))
  return [...played.simulation.inventory.workloads.values()].map((workload) => {
    const { kind, namespace, name, id } = workload
    const result = { kind, namespace, name, ...(verdicts.get(groups.get(id)) ?? unaffected) }
    return result.outcome === 'unaffected' ? result : { ...result, timeline: [...timelineOf(played, workload)] }
  })
}

function timelineOf({ simulation }: Played, { id, ready }: Workload): readonly ReadyCount[] {
  return simulation.observer.histories.get(id)?.timeline ?? [{ seconds: 0, ready }]
}

function verdictOf(played: Played, group: ReplicaGroup): Verdict {
  const { histories } = played.simulation.observer
  const { members, needed } = group
  if (group.total === 0) return unaffected
  const involved = members.filter(({ id, pods }) => histories.has(id) || pods.some(({ spec }) => played.selected.has(spec?.nodeName)))
  if (involved.length === 0 && group.ready >= needed) return unaffected
  const timeline = sumOfTimelines(members.map((member) => timelineOf(played, member)))
  if (group.ready < needed) return alreadyShort(group, timeline)
  const outcome = outcomeOf(timeline, needed)
  for (const workload of involved) {
    const lacksRoom = fewestReady(timeline) < needed && histories.get(workload.id)?.unschedulable
    const unseen = unseenManagerOf(played, workload) ?? (lacksRoom && played.missingNodes)
    if (unseen) return certainVerdict(played, { group, workload, timeline }, unseen)
  }
  const workload =
    involved.find((member) => lastReady(timelineOf(played, member)) < member.ready) ??
    involved.find((member) => fewestReady(timelineOf(played, member)) < member.ready)
  if (!workload || outcome === 'unaffected') return unaffected
  if (group.isNodeLocal && group.rule === 'any-replica' && played.scenario.type === 'lose' && outcome === 'down') return lostDaemon(group)
  const isRestartedJob = workload.kind === 'Job' && group.rule === 'any-replica' && outcome === 'interrupted'
  return isRestartedJob ? restartedJob(group, timeline) : observedVerdict(played, { group, workload, timeline })
}

function unseenManagerOf({ simulation, hasControlPlane }: Played, { kind, pods }: Workload): string | undefined {
  const pod = pods.find(isServing)
  // No manager could move the pod in these cases.
  if (!pod || !hasControlPlane || kind === 'DaemonSet') return undefined
  return foreignManagerOf(pod, simulation.inventory)
}

function alreadyShort(group: ReplicaGroup, timeline: readonly ReadyCount[]): Verdict {
  const { ready, total, needed, rule } = group
  const replicas = replicaCountsOf(group, fewestReady(timeline), lastReady(timeline))
  const count = countSentence(group, replicas.fewest)
  if (ready === 0 && rule !== 'declared')
    return { outcome: 'unknown', replicas, reason: `It has no ready replica even before the failure. ${count}` }
  return {
    outcome: 'down',
    replicas,
    reason: `It has too few ready replicas even before the failure. ${count}`,
    fix: total < needed ? `Run more than ${needed} replicas, or declare a lower need.` : unreadyAdvice,
  }
}

function restartedJob(group: ReplicaGroup, timeline: readonly ReadyCount[]): Verdict {
  return {
    outcome: 'degraded',
    replicas: { ...replicaCountsOf(group, 0, lastReady(timeline)), needed: 0 },
    reason: `It runs 0 of ${group.total} pods for a while. That is no outage, because the Job starts its work again in a new pod.`,
    condition: 'This holds only if its work can be repeated.',
  }
}

function lostDaemon(group: ReplicaGroup): Verdict {
  return {
    outcome: 'degraded',
    replicas: { ...replicaCountsOf(group, 0, 0), needed: 0 },
    reason: 'All of its pods are on lost nodes. That is no outage, because no Service or host port offers them to other nodes.',
  }
}

/** `unseen` names the thing that the copy lacks. */
function certainVerdict(played: Played, { group, workload, timeline }: Disruption, unseen: string): Verdict {
  const { outcome, fewest, obstacle } = certaintyOf(played, group, timeline)
  const openEnd = outcome === 'interrupted' && 'The interruption is certain, but its end is not.'
  const isBestCase = outcome === 'unknown' && played.scenario.type === 'drain'
  return {
    outcome,
    replicas: replicaCountsOf(group, fewest, Math.max(fewest, lastReady(timeline))),
    reason: sentences(causeOf(played, group, fewest), countSentence(group, fewest), obstacle?.reason ?? unseen, openEnd),
    ...(outcome === 'unknown' || obstacle?.fix ? { fix: obstacle?.fix } : preventionOf(played, group, workload)),
    condition: sentences(obstacle?.condition, isBestCase && 'The count holds only if evicted pods are replaced before the next eviction.'),
  }
}

function observedVerdict(played: Played, { group, workload, timeline }: Disruption): Verdict {
  const outcome = outcomeOf(timeline, group.needed)
  const replicas = replicaCountsOf(group, fewestReady(timeline), lastReady(timeline))
  const { fewest, remaining, total } = replicas
  const aftermath = aftermathOf(played, workload)
  // A set that is pinned to its zone is meant to fail with it while the other sets serve, so it needs no advice.
  const obstacle: Obstacle = outcome === 'degraded' && group.members.length > 1 ? { reason: aftermath.reason } : aftermath
  const partialRecovery = remaining > fewest && remaining < group.ready && `It ends with ${remaining} of ${total}.`
  const pod = workload.pods.find(isServing)
  const missingVolume = outcome === 'interrupted' && pod && missingVolumeOf(pod, played.simulation.inventory)
  const { fix, fixType } = outcome === 'degraded' || obstacle.fix ? obstacle : preventionOf(played, group, workload)
  return {
    outcome,
    replicas,
    interruptedSeconds: outcome === 'interrupted' ? secondsBelow(timeline, group.needed) : undefined,
    reason: sentences(causeOf(played, group, fewest), countSentence(group, fewest), partialRecovery, obstacle.reason, missingVolume),
    fix,
    fixType,
    condition: sentences(
      missingVolume && 'It recovers only if its new pod can reach that volume.',
      obstacle.condition,
      played.hasControlPlane && operatorCondition(workload),
    ),
  }
}

/** Returns the thing that delayed the workload's recovery, or that still prevents it. */
function aftermathOf(played: Played, workload: Workload): Obstacle {
  const { simulation, hasControlPlane, isBlocked, remainingNodes } = played
  const history = simulation.observer.histories.get(workload.id)
  if (remainingNodes.length === 0) return { reason: 'No node remains.' }
  if (!hasControlPlane) return { reason: 'The control plane is down, so no pod is replaced.' }
  if (history && lastReady(history.timeline) < workload.ready) return obstacleOf(played, workload, history)
  const { rejection = '', unschedulable } = history ?? {}
  const webhook = /failed calling webhook "([^"]+)"/.exec(rejection)?.[1]
  return {
    reason: sentences(
      webhook && `Its new pod has to wait for the webhook ${webhook}.`,
      unschedulable && `For a while, its new pod fits no node: ${unschedulable}`,
    ),
    condition: sentences(isBlocked && unschedulable && 'The wait can last until someone uncordons a node whose drain is blocked.'),
  }
}
