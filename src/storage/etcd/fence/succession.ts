/**
 * Decides which of two etcd clusters replaced the other. Given the same views, two clusters never replace each other. If the evidence
 * conflicts, neither is replaced, because fencing the wrong cluster is worse than reporting a split.
 */
import type { EtcdMember } from '../members.js'
import type { MemberView } from './member-view.js'
import { isEndpoint, type Recovery, type Replacement } from './records.js'

/** The views of one cluster's members. */
type Cluster = readonly MemberView[]

/**
 * Returns the replacement of a cluster, or undefined if these views do not show one. A replaced cluster is fenced, even if it has a quorum.
 * Only the members in `witnesses` can prove that their cluster is the successor.
 */
export function replacementOf(
  clusterId: string,
  views: readonly MemberView[],
  witnesses: readonly MemberView[] = views,
): Replacement | undefined {
  const own = clusterIn(views, clusterId)
  const successors = witnesses.filter((view) => view.clusterId !== clusterId && replaces(clusterIn(witnesses, view.clusterId), own))
  const current = successors.find((view) => !storedReplacement([view]))
  if (current) return { clusterId, successorId: current.clusterId, endpoint: selfOf(current)?.clientUrls.find(isEndpoint) ?? current.url }
  // A successor that has been replaced in turn names the cluster to join.
  const stored = storedReplacement(own) ?? storedReplacement(successors)
  return stored && { ...stored, clusterId }
}

/** Returns the views of one cluster. */
export function clusterIn(views: readonly MemberView[], clusterId: string | undefined): Cluster {
  return views.filter((view) => view.clusterId === clusterId)
}

/** Returns the record in which a cluster itself says that it has been replaced. */
export function storedReplacement(cluster: Cluster): Replacement | undefined {
  return cluster.find(({ clusterId, replacement }) => replacement?.clusterId === clusterId)?.replacement
}

/** Returns the record of the recovery that created a cluster. */
export function recoveryOf(cluster: Cluster): Recovery | undefined {
  return cluster.find(({ clusterId, recovery }) => recovery?.clusterId === clusterId)?.recovery
}

/** Returns whether `next` continues the Kubernetes cluster of `old` on a host that `old` still lists as a member. */
export function tookOverHost(next: Cluster, old: Cluster): boolean {
  return isRelated(next, old) && runsOnHostOf(next, old)
}

function replaces(next: Cluster, old: Cluster): boolean {
  if (!isRelated(next, old) || descendsFrom(old, next)) return false
  if (descendsFrom(next, old)) return true
  const [nextRecovery, oldRecovery] = [recoveryOf(next), recoveryOf(old)]
  if (storedReplacement(next)?.successorId === old[0]?.clusterId) return false
  if (nextRecovery && !oldRecovery) return runsOnHostOf(next, old)
  if (storedReplacement(next) || (oldRecovery && !nextRecovery)) return false
  // A recovery starts a new member list, while the old cluster still lists the recovered host. This needs no record and no clock.
  if (listsAny(old, membersOf(next))) return runsOnHostOf(next, old) && !runsOnHostOf(old, next)
  if (!nextRecovery || !oldRecovery || membersOf(next).length === 0 || membersOf(old).length === 0) return false
  // Two hosts were recovered without knowing of each other. Both sides compute the same order, even from wrong clocks.
  if (nextRecovery.timeMs !== oldRecovery.timeMs) return nextRecovery.timeMs > oldRecovery.timeMs
  return nextRecovery.clusterId > oldRecovery.clusterId
}

/** Excludes another cluster that shares the CA, and the empty cluster that a member can start after it loses its data. */
function isRelated(next: Cluster, old: Cluster): boolean {
  const former = recoveryOf(next)?.formerEndpoints ?? []
  const hasSameData = ({ kubernetesUid: uid }: MemberView) => uid !== undefined && next.some((view) => view.kubernetesUid === uid)
  return old.some((view) => hasSameData(view) || selfOf(view)?.clientUrls.some((url) => former.includes(url)))
}

/** A record that came with a snapshot also counts: it names the cluster that the snapshot was taken from. */
function descendsFrom(next: Cluster, old: Cluster): boolean {
  const ancestors = next.flatMap(({ recovery }) => (recovery ? [recovery.clusterId, ...recovery.replaced] : []))
  return old.some(({ clusterId }) => ancestors.includes(clusterId))
}

function runsOnHostOf(cluster: Cluster, other: Cluster): boolean {
  const responding = cluster.flatMap((view) => selfOf(view) ?? [])
  return listsAny(other, responding)
}

function listsAny(cluster: Cluster, members: readonly EtcdMember[]): boolean {
  const listed = new Set(membersOf(cluster).flatMap(({ peerUrls }) => peerUrls))
  return members.some(({ peerUrls }) => peerUrls.some((url) => listed.has(url)))
}

/** Omits members that have never started. The host of such a member may still run its previous cluster. */
function membersOf(cluster: Cluster): EtcdMember[] {
  return cluster.flatMap(({ members }) => members).filter(({ clientUrls }) => clientUrls.length > 0)
}

/** Returns the member that reported a view. */
export function selfOf({ members, memberId }: MemberView): EtcdMember | undefined {
  return members.find(({ id }) => id === memberId)
}
