/** Sorts the etcd processes that respond into clusters, and decides which cluster is the current one. */
import { recoveryOf } from '../../../storage/etcd/fence/cluster-views.js'
import type { Replacement } from '../../../storage/etcd/fence/records.js'
import { replacementOf } from '../../../storage/etcd/fence/succession.js'
import type { EtcdMember } from '../../../storage/etcd/members.js'
import { type EtcdReport, type EtcdStatus, hasLeader, isAtPlaceOf, viewsOf } from './report.js'

/** The responding processes of one Raft cluster. */
interface Group<Report extends EtcdReport = EtcdReport> {
  readonly reports: readonly Report[]
  /** The status of the member with the latest knowledge of the leader. */
  readonly latest: EtcdStatus
  /** Empty if no process returned its list. */
  readonly members: readonly EtcdMember[]
}

/**
 * - replaced: a recovery has replaced the cluster. Quorate's API servers fence themselves by the same rule.
 * - stray: a member of another cluster has started it without that cluster's data.
 * - removed: its members were removed from another cluster while they were cut off.
 * - rival: nothing shows that it is not the right one.
 */
export type Standing = 'replaced' | 'stray' | 'removed' | 'rival'

export interface EtcdCluster<Report extends EtcdReport = EtcdReport> extends Group<Report> {
  readonly standing: Standing
  /** Set if the standing is "replaced". */
  readonly replacement?: Replacement
}

type Responding<Report extends EtcdReport> = Report & { readonly status: EtcdStatus }

/** Returns the clusters with the best claim to be the current one first. */
export function etcdClustersOf<Report extends EtcdReport>(reports: readonly Report[]): readonly EtcdCluster<Report>[] {
  let groups: Responding<Report>[][] = []
  const responding = reports.filter((each): each is Responding<Report> => each.status !== undefined)
  for (const report of responding) {
    const related = groups.filter((group) => group.some(({ status }) => agree(status, report.status)))
    groups = [...groups.filter((group) => !related.includes(group)), [...related.flat(), report]]
  }
  const all = groups.map(groupOf)
  const replacements = new Map(all.map((group) => [group, replacementIn(group, all)]))
  const clusters = all.map((group): EtcdCluster<Report> => {
    const replacement = replacements.get(group)
    if (replacement) return { ...group, standing: 'replaced', replacement }
    const others = all.filter((other) => other !== group && !replacements.get(other))
    // A recovery from another cluster's snapshot also has other data than the cluster that it replaced.
    const origins = recoveryOf(viewsOf(group.reports)) ? others : all
    if (origins.some((other) => hasStrayedFrom(group, other))) return { ...group, standing: 'stray' }
    return { ...group, standing: others.some((other) => wasRemovedFrom(group, other)) ? 'removed' : 'rival' }
  })
  // Size comes last: after a restore, the old members are usually the majority.
  return highestFirst(clusters, (each) => [
    each.standing === 'rival',
    each.reports.some(hasLeader),
    each.reports.length,
    each.members.length,
  ])
}

/** A new cluster on the first member's host has the same ID as the old one, and must not share its fence. */
function replacementIn(group: Group, all: readonly Group[]): Replacement | undefined {
  const { clusterId } = group.latest
  const isNamesake = (other: Group): boolean => other.latest.clusterId === clusterId && kubernetesUidOf(other) !== kubernetesUidOf(group)
  const reports = all.filter((other) => !isNamesake(other)).flatMap((other) => other.reports)
  return replacementOf(clusterId, viewsOf(reports.filter(({ lineage }) => lineage)))
}

export const kubernetesUidOf = ({ reports }: Group): string | undefined =>
  reports.map(({ lineage }) => lineage?.kubernetesUid).find(Boolean)

function listsHostOf({ members }: Group, { reports }: Group): boolean {
  return members.some((member) => reports.some((report) => isAtPlaceOf(member, report)))
}

function hasStrayedFrom(group: Group, origin: Group): boolean {
  const hasOtherData =
    group.reports.some(({ lineage }) => lineage) &&
    kubernetesUidOf(origin) !== undefined &&
    kubernetesUidOf(group) !== kubernetesUidOf(origin)
  return hasOtherData && listsHostOf(origin, group) && !listsHostOf(group, origin)
}

function wasRemovedFrom(group: Group, origin: Group): boolean {
  const hasSameData =
    kubernetesUidOf(group) !== undefined &&
    kubernetesUidOf(group) === kubernetesUidOf(origin) &&
    group.latest.clusterId === origin.latest.clusterId
  return hasSameData && !group.reports.some(hasLeader) && origin.reports.some(hasLeader)
}

/** The cluster ID alone is not enough: a first member that restarts without data, or with --force-new-cluster, keeps it. */
function agree(a: EtcdStatus, b: EtcdStatus): boolean {
  const lists = ({ members }: EtcdStatus, { memberId }: EtcdStatus): boolean =>
    members.length === 0 || members.some(({ id }) => id === memberId)
  return a.clusterId === b.clusterId && lists(a, b) && lists(b, a)
}

function groupOf<Report extends EtcdReport>(reports: readonly Responding<Report>[]): Group<Report> {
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
