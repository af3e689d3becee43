/** Words the change that keeps enough replicas of a service ready throughout a scenario. */
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import type { WorkloadResult } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { quorumOf } from '../../base/quorum.js'
import { isInferred } from '../../copy/seed/inferred.js'
import type { Workload } from '../inventory.js'
import { asSentence, sentences } from '../phrases.js'
import { needsMajority, type ReplicaGroup, replicasKept } from '../services/groups.js'
import { hasLoneShards } from '../services/quorum-systems.js'
import { adviceAgainstJobs, budgetAdvice, hasOmittedBudget } from './budget-advice.js'
import type { Played } from './played.js'
import { operatorKindOf } from './unknowns.js'

export const unreadyAdvice = 'First fix its replicas that are not ready. "quorate doctor" finds the cause.'

/** `workload` is the member of the group that the scenario affects. */
export function preventionOf(played: Played, group: ReplicaGroup, workload: Workload): Pick<WorkloadResult, 'fix' | 'fixType'> {
  const { scenario, simulation, remainingNodes } = played
  if (workload.kind === 'DaemonSet')
    return {
      fix: !group.isNodeLocal && remainingNodes.length > 0 ? 'Let it also run on nodes that do not fail together with these.' : undefined,
    }
  if (simulation.inventory.nodes.size === 1) return { fix: 'The cluster has one node. Add nodes, and then spread replicas over them.' }
  if (remainingNodes.length === 0)
    return { fix: played.zones > 1 ? undefined : 'Add nodes in other zones, and then spread replicas over the zones.' }
  if (simulation.observer.histories.get(workload.id)?.wasPreempted) return { fix: 'Raise its priority, or add a node.' }
  if (workload.kind === 'Job') return { fix: 'Make sure that its work can be repeated.' }
  if (hasLoneShards(workload, group.total)) return { fix: 'Run a replica of each of its shards on another node, which takes six pods.' }
  if (group.ready < group.total) return { fix: unreadyAdvice }
  const claims = workload.pods.flatMap((pod) => simulation.inventory.volumesOf(pod))
  // The access mode of an inferred claim is only a guess.
  const known = claims.flatMap(({ claim }) => (claim && !isInferred(claim) ? claim : []))
  const hasSingleWriter = known.some(({ spec }) => spec?.accessModes?.every((mode) => mode.startsWith('ReadWriteOnce')))
  const operatorKind = operatorKindOf(workload)
  if (hasSingleWriter && workload.kind !== 'StatefulSet' && !operatorKind && group.members.length === 1)
    return { fix: 'Its volume serves one node at a time. If it can replicate its data, run replicas with volumes of their own.' }
  const isTied = scenario.type === 'lose' && group.total > 1 && claims.some(({ volume }) => volume?.spec?.nodeAffinity)
  const fix = sentences(
    scenario.type === 'drain' ? againstDrain(played, group, workload) : againstLoss(played, group, workload),
    group.total === 1 && `The application must support a second replica${hasSingleWriter ? ', and replicate its data' : ''}.`,
    known.length < claims.length && 'First check whether several nodes can use its volumes.',
    isTied && 'Existing replicas stay with their volumes, so first migrate those that must move to new volumes.',
    operatorKind && `Make the change through the operator of its ${operatorKind}.`,
  )
  return { fix, fixType: 'redundancy' }
}

function againstDrain({ simulation }: Played, group: ReplicaGroup, { namespace }: Workload): string {
  const { total, needed, budgets } = group
  const change = budgetAdvice(budgets, { workloads: group.members.length, mayHaveBudget: hasOmittedBudget(simulation.gaps, namespace) })
  if (total <= needed) {
    const replicas = needsMajority(group) ? 3 : needed + 1
    const isBudgetRight = budgets.some((budget) => replicasKept(budget, replicas) === replicas - 1)
    return isBudgetRight ? `Run ${replicas} replicas.` : `Run ${replicas} replicas, and ${change}.`
  }
  const againstJobs = adviceAgainstJobs(budgets, simulation.inventory)
  if (againstJobs) return againstJobs
  if (group.members.length > 1 && budgets.length !== 1) return asSentence(change)
  if (budgets.some((budget) => replicasKept(budget, total) === total - 1))
    return 'Its pods are removed despite their budget. Make sure that each new pod can become ready before the drain times out.'
  return asSentence(change)
}

function againstLoss({ scenario, simulation, zones, selectedZones }: Played, group: ReplicaGroup, workload: Workload): string {
  const isZonal = zones > 1 && selectedZones === 1 && (scenario.nodes.length > 1 || scenario.name.includes('zone='))
  if (!isZonal && scenario.nodes.length > 1)
    return `Keep at least ${counted(group.needed, 'replica')} on nodes that do not fail together with these.`
  const domain = isZonal ? 'zone' : 'node'
  const domains = isZonal ? zones : simulation.inventory.nodes.size
  const lacksDomain = needsMajority(group) && domains < 3
  const replicas = replicasToSurvive(group, lacksDomain ? 3 : domains)
  const change = group.members.length > 1 ? `place its workloads in different ${domain}s` : spreadConstraint(workload, isZonal)
  // Some systems, such as those that stripe their data, fix the number of their members when they are set up.
  const caveat = group.rule === 'peers' ? ' First check that the application can add members.' : ''
  const advice = replicas > group.total ? `Run ${replicas} replicas, and ${change}.${caveat}` : asSentence(change)
  return lacksDomain
    ? `A majority needs three ${domain}s to survive the loss of any one, so add a third ${domain} first. ${advice}`
    : advice
}

/** Returns the smallest number of evenly spread replicas that tolerates the loss of the fullest domain. */
function replicasToSurvive(group: ReplicaGroup, domains: number): number {
  const neededOf = (replicas: number): number => (needsMajority(group) ? quorumOf(replicas) : group.needed)
  let replicas = group.total
  while (replicas - Math.ceil(replicas / domains) < neededOf(replicas)) replicas++
  return replicas
}

function spreadConstraint({ kind, pods: [pod] }: Workload, isZonal: boolean): string {
  const key = isZonal ? zoneLabel : hostnameLabel
  // The API server rejects a second constraint with the same key and action.
  const exists = pod?.spec?.topologySpreadConstraints?.some(({ topologyKey }) => topologyKey === key)
  const constraint = `${exists ? 'configure its' : 'add a'} topology spread constraint on ${key} with maxSkew: 1, DoNotSchedule`
  // Without matchLabelKeys, the old pods count during the rollout, and all new pods can end up in one other domain.
  if (kind === 'Deployment') return `${constraint}, nodeTaintsPolicy: Honor and matchLabelKeys: [pod-template-hash]`
  return `${constraint} and nodeTaintsPolicy: Honor. Then let its pods be replaced one at a time`
}
