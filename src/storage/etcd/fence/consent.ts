/** Decides whether a restored cluster may stop another one. A cluster that kept its quorum stops only by an operator's choice. */
import { quorumOf } from '../../../base/quorum.js'
import {
  type Cluster,
  clientUrlsOf,
  idOf,
  isMajority,
  isSeenWhole,
  recoveryOf,
  reinstatementOf,
  runsOnHostOf,
  selfOf,
  storedReplacement,
  unrecordedOrigin,
  votersOf,
  watchedUrls,
} from './cluster-views.js'
import type { MemberView } from './member-view.js'
import type { Recovery } from './records.js'

/** Returns whether an operator gave up the hosts of `old` for `next`, or `old` had stopped before `next` was restored. */
export function mayReplace(next: Cluster, old: Cluster): boolean {
  const recovery = recoveryOf(next)
  if (!recovery || !old.some((view) => isGivenUp(view, recovery, next))) return false
  return !isUnconfirmed(next) || stoppedWithHost(old, next)
}

/** Returns whether etcd's own tools restored a cluster, and no operator has chosen it since, with `unfence` or by replacing its lost members. */
export function isUnconfirmed(cluster: Cluster): boolean {
  const recovery = recoveryOf(cluster)
  if (reinstatementOf(cluster)) return false
  if (!recovery) return unrecordedOrigin(cluster) !== undefined
  return recovery.isUnconfirmed === true && !isSeenWhole(cluster, recovery)
}

/** Returns whether `restored` must give way to `cluster`, which has its quorum and counts on one of the hosts of `restored`. */
export function mustYield(restored: Cluster, cluster: Cluster): boolean {
  if (!isMajority(cluster) || storedReplacement(cluster)) return false
  const hosts = restored.flatMap((view) => selfOf(view)?.clientUrls ?? [])
  if (isUnconfirmed(restored))
    return (
      cluster.every((view) => watchedUrls([view]).some((url) => hosts.includes(url))) &&
      (!isUnconfirmed(cluster) || isEarlier(cluster, restored))
    )
  // Without a record of its origin, only the member lists show that it is not a cluster in its own right.
  const listed = clientUrlsOf(cluster)
  return (
    !(isUnconfirmed(cluster) && mustYield(cluster, restored)) &&
    cluster.every((view) => runsOnHostOf(restored, [view])) &&
    !runsOnHostOf(cluster, restored) &&
    restored.every((view) => !hasQuorumWithout(view, listed))
  )
}

/** Orders two unconfirmed restores by the time at which they began to serve. Both sides compute the same order. */
function isEarlier(cluster: Cluster, other: Cluster): boolean {
  const [timeMs, otherMs] = [cluster, other].map((each) => recoveryOf(each)?.timeMs ?? Number.POSITIVE_INFINITY) as [number, number]
  return timeMs === otherMs ? idOf(cluster) < idOf(other) : timeMs < otherMs
}

/** Members that a recovery did not know of can still form a quorum. */
function isGivenUp(old: MemberView, { formerEndpoints, retiredEndpoints = [], replaced }: Recovery, next: Cluster): boolean {
  const isKnown = replaced.includes(old.clusterId)
  if (old.members.length === 0) return isKnown
  // The cluster that gave up a host can have added it again since.
  const named = [...formerEndpoints, ...(isKnown ? [] : retiredEndpoints)]
  // A recovery that names only its own host is a separate copy.
  const namesAMember = named.length > 1 && clientUrlsOf([old]).some((url) => named.includes(url))
  return namesAMember && !hasQuorumWithout(old, [...named, ...clientUrlsOf(next)])
}

function hasQuorumWithout(view: MemberView, urls: readonly string[]): boolean {
  const voters = votersOf(view)
  return voters.filter(({ clientUrls }) => !clientUrls.some((url) => urls.includes(url))).length >= quorumOf(voters.length)
}

/** Returns whether the records of `old` show that it did not continue without a host on which `next` runs. */
function stoppedWithHost(old: Cluster, next: Cluster): boolean {
  const wasPresent = (url: string, { clusterId, membership }: MemberView): boolean =>
    membership?.clusterId === clusterId && membership.endpoints.includes(url) && !membership.absent.includes(url)
  return clientUrlsOf(next).some((url) => old.every((view) => wasPresent(url, view)))
}
