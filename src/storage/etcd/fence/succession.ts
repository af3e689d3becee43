/**
 * Decides which of two etcd clusters replaced the other. Given the same views, two clusters never replace each other. If the evidence
 * conflicts, neither is replaced, because fencing the wrong cluster is worse than reporting a split.
 */
import {
  type Cluster,
  clientUrlsOf,
  clusterIn,
  endpointOf,
  idOf,
  isMajority,
  listsAny,
  membersOf,
  recoveryOf,
  reinstatementOf,
  roundOf,
  runsOnHostOf,
  selfOf,
  storedReplacement,
  watchedUrls,
} from './cluster-views.js'
import { mayReplace, mustYield } from './consent.js'
import type { MemberView } from './member-view.js'
import type { Replacement } from './records.js'

/** Why one cluster replaces another. */
type Grounds = 'choice' | 'restore' | 'kept-quorum'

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
  const groundsFor = ({ clusterId: id }: MemberView): Grounds | undefined =>
    id === clusterId ? undefined : groundsToReplace(clusterIn(witnesses, id), own)
  const successors = witnesses.filter(groundsFor)
  const storedIn = (view: MemberView): Replacement | undefined => storedReplacement(clusterIn(views, view.clusterId))
  const naming = (successorId: string, endpoint: string): Replacement => {
    const round = Math.max(roundOf(own), roundOf(clusterIn(views, successorId)))
    return { clusterId, successorId, endpoint, ...(round > 0 ? { round } : {}) }
  }
  const current = successors.find((view) => !storedIn(view))
  if (current)
    return { ...naming(current.clusterId, endpointOf(current)), ...(groundsFor(current) === 'kept-quorum' ? { hasYielded: true } : {}) }
  // A successor that has been replaced in turn names the cluster to join, unless that is this one or the operator has rejected it.
  const rejected = [clusterId, ...(reinstatementOf(own)?.replaced ?? [])]
  const next = successors.flatMap((view) => storedIn(view) ?? []).find(({ successorId }) => !rejected.includes(successorId))
  return storedReplacement(own) ?? (next && naming(next.successorId, next.endpoint))
}

/** Returns whether `next` continues the Kubernetes cluster of `old` on a host that `old` still lists as a member. */
export function tookOverHost(next: Cluster, old: Cluster): boolean {
  return isRelated(next, old) && runsOnHostOf(next, old)
}

/** The first rule that applies decides. */
function groundsToReplace(next: Cluster, old: Cluster): Grounds | undefined {
  const [nextRound, oldRound] = [roundAgainst(next, old), roundAgainst(old, next)]
  if (nextRound + oldRound > 0) return isLater([nextRound, next], [oldRound, old]) ? 'choice' : undefined
  if (succeeds(next, old)) return 'restore'
  return isRelated(old, next) && mustYield(old, next) && !succeeds(old, next) ? 'kept-quorum' : undefined
}

/** Returns whether `next` is a restore or recovery that takes the place of `old`. */
function succeeds(next: Cluster, old: Cluster): boolean {
  if (!isRelated(next, old) || !mayReplace(next, old)) return false
  // A copy that does not query the cluster is left alone.
  const isQueried = clientUrlsOf(next).some((url) => watchedUrls(old).includes(url))
  if (hasRetired(next, old)) return isQueried
  if (!mayReplace(old, next)) return descendsFrom(next, old) || (isQueried && !hasStoredFence(next, old))
  if (hasRetired(old, next) || descendsFrom(old, next)) return false
  return descendsFrom(next, old) || isNewer(next, old)
}

function hasStoredFence(cluster: Cluster, successor: Cluster): boolean {
  return storedReplacement(cluster)?.successorId === idOf(successor)
}

/** Orders two recoveries that each gave up the other's hosts, and do not know of each other. */
function isNewer(next: Cluster, old: Cluster): boolean {
  if (storedReplacement(next)) return false
  // A recovery starts a new member list, while the old cluster still lists the recovered host. This needs no clock.
  if (listsAny(old, membersOf(next))) return runsOnHostOf(next, old) && !runsOnHostOf(old, next)
  // Both sides compute the same order, even from wrong clocks.
  return isLater([recoveryOf(next)?.timeMs ?? 0, next], [recoveryOf(old)?.timeMs ?? 0, old])
}

/** The IDs break a tie. */
function isLater([position, cluster]: [number, Cluster], [otherPosition, other]: [number, Cluster]): boolean {
  return position === otherPosition ? idOf(cluster) > idOf(other) : position > otherPosition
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
  return recoveryOf(next)?.replaced.includes(idOf(old)) === true
}
