/** Groups the workloads whose replicas stand in for each other, and decides how many ready replicas each group needs. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { ReplicaCounts } from '../../availability/rehearsal.js'
import { quorumOf } from '../../base/quorum.js'
import { scaledValue } from '../../controllers/common/int-or-percent.js'
import { isHeadless } from '../../controllers/common/service-pods.js'
import { objectsOfKind } from '../../copy/copy.js'
import type { Inventory, Workload } from '../inventory.js'
import type { Start } from '../play/simulation.js'
import { autoscalersOf, hasRange } from './autoscaled.js'
import { type Backends, backendsOf } from './backends.js'
import { servesOnlyItsNode } from './daemons.js'
import { annotatedNeed, needsAnnotation } from './needs.js'
import { hasIdentities, hasOneReplica, hasStorage, numberedSets, peersMin } from './peers.js'
import { ServedPorts } from './ports.js'
import { componentLabel, hasLoneShards, isIndependentSystem, membershipOf, serverImagesOf, votingEvidenceOf } from './quorum-systems.js'

/** A service in the sense of the report. Most have one workload. */
export interface ReplicaGroup extends Need {
  readonly members: readonly Workload[]
  /** NAMESPACE/NAME of the narrowest Service that selects all members. */
  readonly service: string | undefined
  /** The budgets that select any member. */
  readonly budgets: readonly PodDisruptionBudget[]
  /** The desired number of replicas. A member that is not ready still counts in the size of a quorum. */
  readonly total: number
  readonly ready: number
  /** True for a DaemonSet that nothing misses once its nodes are lost. */
  readonly isNodeLocal: boolean
}

interface Need extends Pick<ReplicaCounts, 'needed' | 'rule'> {
  /** The rule as a clause, such as "etcd needs a majority". Undefined if any replica is enough, or if the need is unknown. */
  readonly basis?: string
}

interface Coverage {
  readonly budget: PodDisruptionBudget
  readonly workloads: readonly Workload[]
}

/** The facts about a group from which its need is inferred. */
interface Signs {
  readonly hasPeers: boolean
  readonly isAutoscaled: boolean
  readonly coverages: readonly Coverage[]
}

const anyReplica: Need = { needed: 1, rule: 'any-replica' }
/** Peers may vote, but only evidence of that can fail a rehearsal. */
const unknownNeed: Need = { needed: 1, rule: 'peers' }

/** Returns the group of every workload, by the workload's ID. `needs` has the counts of `--needs`. */
export function replicaGroupsOf(
  start: Pick<Start, 'inventory' | 'services'>,
  needs: ReadonlyMap<string, number>,
): Map<string, ReplicaGroup> {
  const { inventory } = start
  const workloads = [...inventory.workloads.values()]
  const backends = backendsOf(start).toSorted((a, b) => a.pods.length - b.pods.length)
  const servicesOf = indexByWorkload(backends)
  const coveragesOf = indexByWorkload(listCoverages(inventory))
  const ports = new ServedPorts(backends, inventory)
  const shared = backends.flatMap((each) => standingIn(each, coveragesOf, ports)).toSorted((a, b) => b.length - a.length)
  const joined = [...labeledQuorums(workloads), ...shared.filter(({ length }) => length > 1)]
  const taken = new Set(joined.flat())
  const others = workloads.filter((workload) => !taken.has(workload))
  const numbered = numberedSets(others, (workload) => coveragesOf(workload).map(({ budget }) => budget), ports)
  const autoscalers = autoscalersOf(inventory)
  const groups = new Map<string, ReplicaGroup>()
  for (const candidates of [...joined, ...numbered, ...workloads.map((workload) => [workload])]) {
    const members = candidates.filter(({ id }) => !groups.has(id))
    const [first] = members
    if (!first) continue
    const coverages = [...new Set(members.flatMap(coveragesOf))]
    const total = members.reduce((sum, { object, pods, ready }) => sum + Math.max(ready, object?.spec?.replicas ?? pods.length), 0)
    const services = servicesOf(first).filter((service) => members.every((member) => servicesOf(member).includes(service)))
    const signs: Signs = {
      hasPeers: total >= peersMin && arePeers(members, services),
      isAutoscaled: members.every(({ id }) => hasRange(autoscalers.get(id))),
      coverages,
    }
    const group: ReplicaGroup = {
      members,
      service: services[0]?.key,
      budgets: coverages.map(({ budget }) => budget),
      total,
      ready: members.reduce((sum, { ready }) => sum + ready, 0),
      isNodeLocal: servesOnlyItsNode(first, services),
      ...(declaredNeed(members, needs) ?? inferredNeed(members, total, signs)),
    }
    for (const { id } of members) groups.set(id, group)
  }
  return groups
}

export function needsMajority({ rule }: Need): boolean {
  return rule === 'quorum-system' || rule === 'majority-budget'
}

/** Returns whether a change that is unsafe for a quorum could harm the replicas. */
export function mayVote(need: Need): boolean {
  return needsMajority(need) || isUnknownNeed(need)
}

export function isUnknownNeed({ rule }: Need): boolean {
  return rule === 'peers'
}

function listCoverages(inventory: Inventory): Coverage[] {
  return objectsOfKind<PodDisruptionBudget>(inventory.objects, 'policy/v1', 'PodDisruptionBudget').map((budget) => {
    const pods = inventory.podsMatching(budget.metadata.namespace, labelSelectorOf(budget.spec?.selector))
    // A chart's Jobs often have the labels of its servers.
    return { budget, workloads: inventory.workloadsOf(pods).filter(({ kind }) => kind !== 'Job') }
  })
}

function indexByWorkload<T extends Backends | Coverage>(selections: readonly T[]): (workload: Workload) => T[] {
  const pairs = selections.flatMap((selection) => selection.workloads.map((workload) => ({ workload, selection })))
  const index = groupBy(pairs, ({ workload }) => workload)
  return (workload) => index.get(workload)?.map(({ selection }) => selection) ?? []
}

function labeledQuorums(workloads: readonly Workload[]): Workload[][] {
  const quorums = groupBy(workloads, (workload) => {
    const cluster = membershipOf(workload)?.cluster
    return cluster && `${workload.namespace}/${cluster}`
  })
  quorums.delete(undefined)
  return [...quorums.values()]
}

/**
 * Returns the sets of a Service's workloads that share a budget or, like a canary and its stable release, run the same server. A Service
 * and a budget can cover a whole chart, whose components do not stand in for each other. Those stay apart.
 */
function standingIn({ service, workloads }: Backends, coveragesOf: (workload: Workload) => Coverage[], ports: ServedPorts): Workload[][] {
  const bondsOf = (workload: Workload): string[] => [
    ...coveragesOf(workload).map(({ budget }) => keyOf(budget)),
    ...(isHeadless(service) ? [] : statelessServerOf(workload)),
  ]
  const pairs = workloads.flatMap((workload) => bondsOf(workload).map((bond) => ({ workload, bond })))
  const sets = groupBy(pairs, ({ workload, bond }) => {
    const [pod] = workload.pods
    // A headless Service can serve only for discovery, so it does not show that different programs handle the same requests.
    const program = isHeadless(service) ? serverImagesOf(pod?.spec?.containers ?? [])[0] : ''
    const role = [pod?.metadata.labels?.[componentLabel], ports.roleOf(workload, { sharesService: true })]
    return [bond, role, membershipOf(workload)?.system, program].join('\n')
  })
  return [...sets.values()].map((set) => set.map(({ workload }) => workload))
}

/** Returns a text that is equal for Deployments with the same images and ports, or nothing for any other workload. */
function statelessServerOf(workload: Workload): string[] {
  const containers = workload.pods[0]?.spec?.containers ?? []
  const ports = containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort))
  return workload.kind === 'Deployment' && !hasStorage(workload) && ports.length > 0 ? [[serverImagesOf(containers), ports].join(' ')] : []
}

function declaredNeed(members: readonly Workload[], needs: ReadonlyMap<string, number>): Need | undefined {
  const flagged = members.flatMap(({ id }) => needs.get(id) ?? [])
  if (flagged.length > 0) return { needed: Math.max(...flagged), rule: 'declared', basis: '--needs declares that' }
  const annotated = members.flatMap((member) => annotatedNeed(member) ?? [])
  if (annotated.length === 0) return undefined
  return { needed: Math.max(...annotated), rule: 'declared', basis: `the annotation ${needsAnnotation} declares that` }
}

/** Workloads of one replica each are peers if they have data, or if clients find them only through a headless Service. */
function arePeers(members: readonly Workload[], services: readonly Backends[]): boolean {
  if (members.every(hasIdentities)) return true
  const areAddressed = services.length > 0 && services.every(({ service }) => isHeadless(service))
  return members.every(hasOneReplica) && (members.every(hasStorage) || areAddressed)
}

function inferredNeed(members: readonly Workload[], total: number, { hasPeers, isAutoscaled, coverages }: Signs): Need {
  const majority = quorumOf(total)
  const system = members[0] && membershipOf(members[0])?.system
  if (system) return { needed: majority, rule: 'quorum-system', basis: `${system} needs a majority` }
  if (members.every(isPlaceholder)) return { needed: 0, rule: 'any-replica', basis: 'its pods only hold room for others' }
  if (!hasPeers) return anyReplica
  if (members.every((member) => hasLoneShards(member, total)))
    return { needed: total, rule: 'quorum-system', basis: 'a Redis Cluster of that size has a shard without a replica' }
  const evidence = members.map(votingEvidenceOf).find(Boolean)
  if (evidence) return { needed: majority, rule: 'quorum-system', basis: evidence }
  const memberSet = new Set(members)
  const own = coverages
    .filter(({ workloads }) => workloads.length === members.length && workloads.every((each) => memberSet.has(each)))
    .map(({ budget }) => ({ name: `PodDisruptionBudget ${keyOf(budget)}`, kept: replicasKept(budget, total) }))
  const exact = own.find(({ kept }) => kept === majority)
  if (exact && !members.every(isIndependentSystem))
    return { needed: majority, rule: 'majority-budget', basis: `${exact.name} keeps exactly a majority` }
  // A majority is counted among fixed members.
  if (isAutoscaled) return anyReplica
  // A budget that keeps no replica only allows evictions, and one that keeps more than a majority leaves the need open.
  const loose = own.find(({ kept }) => kept > 0 && kept < majority)
  return loose ? { needed: loose.kept, rule: 'minority-budget', basis: `${loose.name} keeps that many` } : unknownNeed
}

/** Overprovisioning runs pods that do nothing, and that any other pod preempts. */
function isPlaceholder({ pods: [pod] }: Workload): boolean {
  const { priority = 0, containers = [] } = pod?.spec ?? {}
  return priority < 0 && !containers[0]?.ports?.length && /^(?:pause|busybox|alpine)$/.test(serverImagesOf(containers).join())
}

/** Returns how many of `total` replicas a budget keeps. The disruption controller rounds both kinds of percentages up. */
export function replicasKept({ spec }: PodDisruptionBudget, total: number): number {
  if (spec?.maxUnavailable === undefined) return scaledValue(spec?.minAvailable, total, 'up')
  return total - scaledValue(spec.maxUnavailable, total, 'up')
}
