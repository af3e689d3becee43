/**
 * Decides which of two etcd clusters replaced the other. Given the same views, two clusters never replace each other. If the evidence
 * conflicts, neither is replaced, because fencing the wrong cluster is worse than reporting a split.
 */
import type { EtcdMember } from '../members.js'
import {
  type Cluster,
  clientUrlsOf,
  clusterIn,
  endpointOf,
  isMajority,
  membersOf,
  recoveryOf,
  reinstatementOf,
  roundOf,
  selfOf,
  storedReplacement,
  watchedUrls,
} from './cluster-views.js'
import type { MemberView } from './member-view.js'
import type { Replacement } from './records.js'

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
  const storedIn = (view: MemberView): Replacement | undefined => storedReplacement(clusterIn(views, view.clusterId))
  const naming = (successorId: string, endpoint: string): Replacement => {
    const round = Math.max(roundOf(own), roundOf(clusterIn(views, successorId)))
    return { clusterId, successorId, endpoint, ...(round > 0 ? { round } : {}) }
  }
  const current = successors.find((view) => !storedIn(view))
  if (current) return naming(current.clusterId, endpointOf(current))
  // A successor that has been replaced in turn names the cluster to join, unless that is this one or the operator has rejected it.
  const rejected = [clusterId, ...(reinstatementOf(own)?.replaced ?? [])]
  const next = successors.flatMap((view) => storedIn(view) ?? []).find(({ successorId }) => !rejected.includes(successorId))
  return storedReplacement(own) ?? (next && naming(next.successorId, next.endpoint))
}

/** Returns whether `next` continues the Kubernetes cluster of `old` on a host that `old` still lists as a member. */
export function tookOverHost(next: Cluster, old: Cluster): boolean {
  return isRelated(next, old) && runsOnHostOf(next, old)
}

function replaces(next: Cluster, old: Cluster): boolean {
  const [nextRound, oldRound] = [roundAgainst(next, old), roundAgainst(old, next)]
  if (nextRound + oldRound > 0) return isLater([nextRound, next], [oldRound, old])
  if (!isRelated(next, old) || hasRetired(old, next)) return false
  // A copy that does not query the cluster is left alone.
  if (hasRetired(next, old)) return clientUrlsOf(next).some((url) => watchedUrls(old).includes(url))
  if (descendsFrom(old, next)) return false
  return descendsFrom(next, old) || isNewer(next, old)
}

/** Orders two clusters that do not know of each other. */
function isNewer(next: Cluster, old: Cluster): boolean {
  const [nextRecovery, oldRecovery] = [recoveryOf(next), recoveryOf(old)]
  if (storedReplacement(next)?.successorId === idOf(old)) return false
  if (nextRecovery && !oldRecovery) return runsOnHostOf(next, old)
  if (storedReplacement(next) || (oldRecovery && !nextRecovery)) return false
  // A recovery starts a new member list, while the old cluster still lists the recovered host. This needs no record and no clock.
  if (listsAny(old, membersOf(next))) return runsOnHostOf(next, old) && !runsOnHostOf(old, next)
  if (!nextRecovery || !oldRecovery || membersOf(next).length === 0) return false
  // A recovery that does not know the other's hosts did not look for a quorum there, and may be a test of an old backup.
  if (!clientUrlsOf(old).some((url) => nextRecovery.formerEndpoints.includes(url))) return false
  // Both sides compute the same order, even from wrong clocks.
  return isLater([nextRecovery.timeMs, next], [oldRecovery.timeMs, old])
}

/** The IDs break a tie. */
function isLater([position, cluster]: [number, Cluster], [otherPosition, other]: [number, Cluster]): boolean {
  return position === otherPosition ? idOf(cluster) > idOf(other) : position > otherPosition
}

function idOf([view]: Cluster): string {
  return view?.clusterId ?? '0'
}

/** Returns the round in which an operator chose `cluster` over `other`, or 0. */
function roundAgainst(cluster: Cluster, other: Cluster): number {
  const reinstatement = reinstatementOf(cluster)
  return reinstatement?.replaced.includes(idOf(other)) ? reinstatement.round : 0
}

/** Excludes another cluster that shares the CA, and the empty cluster that a member can start after it loses its data. */
function isRelated(next: Cluster, old: Cluster): boolean {
  const former = recoveryOf(next)?.formerEndpoints ?? []
  const hasSameData = ({ kubernetesUid: uid }: MemberView) => uid !== undefined && next.some((view) => view.kubernetesUid === uid)
  return old.some((view) => hasSameData(view) || selfOf(view)?.clientUrls.some((url) => former.includes(url)))
}

/**
 * Returns whether `other` runs only on former members that `cluster` has forgotten. `cluster` no longer queries them, so `other` must
 * give way. A minority proves nothing, because it may have missed their return.
 */
function hasRetired(cluster: Cluster, other: Cluster): boolean {
  const urls = clientUrlsOf(other)
  const [former, watched] = [recoveryOf(cluster)?.formerEndpoints, watchedUrls(cluster)]
  const isForgotten = urls.some((url) => former?.includes(url)) && !urls.some((url) => watched.includes(url))
  return isForgotten && isMajority(cluster) && !storedReplacement(cluster)
}

function descendsFrom(next: Cluster, old: Cluster): boolean {
  const own = recoveryOf(next)
  if (own) return own.replaced.includes(idOf(old))
  // After a restore with etcd's own tools, the snapshot's record names the origin. Only on a member's host is that more than a copy.
  const origins = next.flatMap(({ recovery }) => (recovery ? [recovery.clusterId, ...recovery.replaced] : []))
  return origins.includes(idOf(old)) && runsOnHostOf(next, old)
}

function runsOnHostOf(cluster: Cluster, other: Cluster): boolean {
  const responding = cluster.flatMap((view) => selfOf(view) ?? [])
  return listsAny(other, responding)
}

function listsAny(cluster: Cluster, members: readonly EtcdMember[]): boolean {
  const listed = new Set(membersOf(cluster).flatMap(({ peerUrls }) => peerUrls))
  return members.some(({ peerUrls }) => peerUrls.some((url) => listed.has(url)))
}
