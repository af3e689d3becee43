/** Turns the history of each workload into its outcome, the reason and the smallest fix. */
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import type { Outcome, ReadyCount, WorkloadResult } from '../../availability/rehearsal.js'
import { isServing, type Workload } from '../inventory.js'
import { sentences } from '../phrases.js'
import type { History } from '../play/observer.js'
import type { Simulation } from '../play/simulation.js'
import type { Scenario } from '../scenarios.js'
import { type Obstacle, obstacleOf } from './obstacles.js'
import { foreignManagerOf, missingNodesOf, missingVolumeOf, operatorCondition } from './unknowns.js'

export interface Played {
  readonly simulation: Simulation
  readonly scenario: Scenario
  readonly hasControlPlane: boolean
  readonly isBlocked: boolean
}

type Verdict = Omit<WorkloadResult, 'kind' | 'namespace' | 'name'>

export function workloadResult(played: Played, workload: Workload): WorkloadResult {
  const { kind, namespace, name } = workload
  return { kind, namespace, name, ...verdictOf(played, workload) }
}

function verdictOf(played: Played, workload: Workload): Verdict {
  const { simulation, hasControlPlane } = played
  const { inventory, observer } = simulation
  const pod = workload.pods.find(isServing)
  if (!pod) {
    const isWanted = workload.pods.length > 0 || Boolean(workload.object?.spec?.replicas)
    return isWanted ? { outcome: 'unknown', reason: 'It has no ready replica even before the failure.' } : { outcome: 'unaffected' }
  }
  const history = observer.histories.get(workload.id)
  const timeline = [...(history?.timeline ?? [])]
  const outcome = outcomeOf(timeline)
  const manager = hasControlPlane ? foreignManagerOf(pod, inventory) : undefined
  if (!history || outcome === 'unaffected') {
    const isDrained = manager && workload.pods.some(({ spec }) => played.scenario.nodes.includes(spec?.nodeName ?? ''))
    return isDrained && workload.kind !== 'DaemonSet' ? { outcome: 'unknown', reason: manager } : { outcome }
  }
  const hasOutage = outcome !== 'degraded'
  const cause = causeOf(played.scenario, workload, history, hasOutage)
  const unknown =
    manager ||
    (outcome === 'interrupted' && missingVolumeOf(pod, inventory)) ||
    (hasOutage && history.unschedulable && missingNodesOf(inventory))
  if (unknown) return { outcome: 'unknown', timeline, reason: sentences(cause, unknown) }
  const { reason, fix, condition } = aftermathOf(played, workload, history)
  return {
    outcome,
    timeline,
    interruptedSeconds: outcome === 'interrupted' ? secondsWithoutReplica(timeline) : undefined,
    reason: sentences(cause, reason),
    fix: fix ?? (hasOutage ? prevention(played, workload, history) : undefined),
    condition: sentences(condition, hasControlPlane && operatorCondition(workload)),
  }
}

function outcomeOf(timeline: readonly ReadyCount[]): Outcome {
  if (timeline.at(-1)?.ready === 0) return 'down'
  if (timeline.some(({ ready }) => ready === 0)) return 'interrupted'
  return timeline.some(({ ready }) => ready < (timeline[0]?.ready ?? 0)) ? 'degraded' : 'unaffected'
}

function secondsWithoutReplica(timeline: readonly ReadyCount[]): number {
  const gaps = timeline.map(({ seconds, ready }, at) => (ready === 0 ? (timeline[at + 1]?.seconds ?? seconds) - seconds : 0))
  return Math.max(1, Math.round(gaps.reduce((sum, gap) => sum + gap, 0)))
}

function causeOf({ type }: Scenario, { ready }: Workload, { wasPreempted }: History, hasOutage: boolean): string {
  if (wasPreempted) return 'The scheduler preempts it for a pod with a higher priority.'
  if (ready === 1) return type === 'lose' ? 'Its only replica is on a lost node.' : 'Its only replica is evicted.'
  if (!hasOutage) return type === 'lose' ? 'Some of its replicas are on a lost node.' : 'Some of its replicas are evicted at a time.'
  return type === 'lose' ? 'All of its replicas are on lost nodes.' : 'Its last replica is evicted before a new one is ready.'
}

/** Returns the thing that delayed the workload's recovery, or that still prevents it. */
function aftermathOf({ simulation, hasControlPlane, isBlocked }: Played, workload: Workload, history: History): Obstacle {
  if (!hasControlPlane) return { reason: 'The control plane is down, so no pod is replaced.' }
  if ((history.timeline.at(-1)?.ready ?? 0) < workload.ready) return obstacleOf(simulation, workload, history)
  const webhook = /failed calling webhook "([^"]+)"/.exec(history.rejection ?? '')?.[1]
  return {
    reason: sentences(
      webhook && `Its new pod has to wait for the webhook ${webhook}.`,
      history.unschedulable && `For a while, its new pod fits no node: ${history.unschedulable}`,
    ),
    condition: sentences(isBlocked && history.unschedulable && 'The wait can last until someone uncordons a node whose drain is blocked.'),
  }
}

/** Returns the change that keeps a replica ready throughout. */
function prevention({ scenario, simulation: { inventory } }: Played, { kind, ready, pods }: Workload, { wasPreempted }: History): string {
  if (wasPreempted) return 'Raise its priority, or add a node.'
  if (kind === 'Job') return 'Make sure that its work can be repeated.'
  const claims = pods.flatMap((pod) => inventory.volumesOf(pod))
  const hasSingleWriter = claims.some(({ claim }) => claim?.spec?.accessModes?.every((mode) => mode.startsWith('ReadWriteOnce')))
  if (hasSingleWriter && kind !== 'StatefulSet') return 'Its volume serves one node at a time. Run replicas with volumes of their own.'
  const key = scenario.nodes.length > 1 || scenario.name.includes('zone=') ? zoneLabel : hostnameLabel
  const rule = scenario.type === 'drain' ? 'a PodDisruptionBudget with maxUnavailable: 1' : `a topology spread constraint on ${key}`
  if (ready === 1) return `${hasSingleWriter ? 'If it can replicate its data, run' : 'Run'} 2 replicas, and add ${rule}.`
  if (scenario.type === 'drain')
    return pods.some((pod) => inventory.budgetsOf(pod).length > 0) ? 'Change its PodDisruptionBudget to maxUnavailable: 1.' : `Add ${rule}.`
  if (hasSingleWriter) return `Add ${rule}, and a replica, because the existing ones stay with their volumes.`
  return `Use ${rule}, with DoNotSchedule and nodeTaintsPolicy: Honor, and roll out its pods again.`
}
