/** Sorts the etcd processes that respond into clusters, and decides which cluster is the current one. */
import type { EtcdMember } from '../storage/etcd/members.js'
import { type EtcdReport, type EtcdStatus, hasLeader, isAtPlaceOf } from './etcd-report.js'

/** The responding processes of one Raft cluster. */
export interface EtcdCluster {
  readonly reports: readonly EtcdReport[]
  /** The status of the member with the latest knowledge of the leader. */
  readonly latest: EtcdStatus
  /** Empty if no process returned its list. */
  readonly members: readonly EtcdMember[]
}

type Responding = EtcdReport & { readonly status: EtcdStatus }

/** Returns the clusters that no recovery is known to have replaced, the current one first. */
export function etcdClustersOf(reports: readonly EtcdReport[]): readonly EtcdCluster[] {
  let groups: Responding[][] = []
  for (const report of reports.filter((each): each is Responding => each.status !== undefined)) {
    const related = groups.filter((group) => group.some(({ status }) => agree(status, report.status)))
    groups = [...groups.filter((group) => !related.includes(group)), [...related.flat(), report]]
  }
  const clusters = groups.filter((group) => !group.every(({ isFenced }) => isFenced)).map(clusterOf)
  // Size comes last: after a restore, the old members are usually the majority.
  return highestFirst(clusters, (cluster) => [
    !isReplaced(cluster),
    !isEmpty(cluster),
    !clusters.some((other) => wasRestoredFrom(other, cluster)),
    cluster.reports.some(hasLeader),
    cluster.reports.length,
    cluster.members.length,
  ])
}

export const isReplaced = ({ reports }: EtcdCluster): boolean => reports.some(({ isFenced }) => isFenced)

export const isEmpty = ({ reports }: EtcdCluster): boolean => reports.every(({ hasObjects }) => hasObjects === false)

/** A restored cluster has objects and runs on a host that the older cluster still lists, but does not list the older one's hosts. */
export function wasRestoredFrom(newer: EtcdCluster, older: EtcdCluster): boolean {
  const lists = ({ members }: EtcdCluster, { reports }: EtcdCluster): boolean =>
    members.some((member) => reports.some((report) => isAtPlaceOf(member, report)))
  return newer.reports.some(({ hasObjects }) => hasObjects) && lists(older, newer) && !lists(newer, older)
}

/** The cluster ID alone is not enough: a first member that restarts without data, or with --force-new-cluster, keeps it. */
function agree(a: EtcdStatus, b: EtcdStatus): boolean {
  const lists = ({ members }: EtcdStatus, { memberId }: EtcdStatus): boolean =>
    members.length === 0 || members.some(({ id }) => id === memberId)
  return a.clusterId === b.clusterId && lists(a, b) && lists(b, a)
}

function clusterOf(reports: readonly Responding[]): EtcdCluster {
  // A deposed leader claims its role until it learns of the new term, and a member that lags has an outdated list.
  const statuses = highestFirst(
    reports.map(({ status }) => status),
    ({ leaderId, raftTerm = 0, raftIndex = 0 }) => [leaderId !== '0', raftTerm, raftIndex],
  )
  return { reports, latest: statuses[0] as EtcdStatus, members: statuses.find(({ members }) => members.length > 0)?.members ?? [] }
}

/** Sorts by several criteria, of which the first is the most important. */
function highestFirst<T>(items: readonly T[], rankOf: (item: T) => readonly (number | boolean)[]): T[] {
  return items.toSorted((a, b) => {
    const [first, second] = [rankOf(a), rankOf(b)]
    return second.map((value, at) => Number(value) - Number(first[at])).find(Boolean) ?? 0
  })
}
