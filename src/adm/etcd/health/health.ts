/**
 * The health of etcd, for `status`, `etcd status`, the doctor and the dashboard. The members are those of etcd's own list. The places
 * that were queried stand in for that list only if no member returns it. A cluster that does not respond cannot be seen.
 */
import { quorumOf, remainingLosses } from '../../../base/quorum.js'
import type { MemberAlarm } from '../../../storage/etcd/member-client.js'
import type { EtcdMember } from '../../../storage/etcd/members.js'
import { type EtcdCluster, etcdClustersOf, type Standing } from './clusters.js'
import { type EtcdReport, hasLeader, hexId, isAtPlaceOf, reportName } from './report.js'

export interface EtcdHealth<Report extends EtcdReport = EtcdReport> {
  /** The hexadecimal ID of the current cluster, if one of its members responds. */
  readonly clusterId: string | undefined
  /** The name of the leader that the members know. */
  readonly leader: string | undefined
  readonly quorum: EtcdQuorum
  readonly members: readonly MemberHealth<Report>[]
  /** The places that run another cluster, with its standing, and the silent ones that the member list lacks. */
  readonly outsiders: readonly { readonly report: Report; readonly standing: Standing | undefined }[]
  readonly alarms: readonly EtcdAlarm[]
  /** The clusters that run at the same time, the current one first. It is empty unless there are several. */
  readonly split: readonly SplitSide[]
}

export interface EtcdQuorum {
  /** The number of voting members. */
  readonly voters: number
  readonly needed: number
  readonly healthy: number
  /** The number of additional member failures that etcd can tolerate. It is negative if quorum is lost. */
  readonly margin: number
}

export interface MemberHealth<Report extends EtcdReport = EtcdReport> {
  /** The name of the member's host if that is known. */
  readonly name: string
  /** Absent if the member list is unknown. */
  readonly member: EtcdMember | undefined
  readonly report: Report | undefined
  readonly role: 'leader' | 'follower' | 'learner' | 'unknown'
  /** True if the member responds as a part of the current cluster, and has a leader. */
  readonly healthy: boolean
}

export interface EtcdAlarm {
  readonly member: string
  /** NOSPACE or CORRUPT */
  readonly alarm: string
}

export interface SplitSide {
  /** Hexadecimal. */
  readonly clusterId: string
  readonly nodes: readonly string[]
  /** A cluster with a leader accepts writes. */
  readonly hasLeader: boolean
  /** True if a recovery is known to have replaced it. */
  readonly isReplaced: boolean
}

/** `selected` is the member list of the cluster to describe, for a command that acts on the cluster of a given endpoint. */
export function etcdHealthOf<Report extends EtcdReport>(reports: readonly Report[], selected?: readonly EtcdMember[]): EtcdHealth<Report> {
  const clusters = etcdClustersOf(reports)
  const current = clusters.find((cluster) => (selected ? hasMemberOf(cluster, selected) : cluster.standing !== 'replaced'))
  const own = reports.filter((report) => current?.reports.includes(report))
  const isForeign = (report: Report): boolean => !own.includes(report) && report.status !== undefined
  const list = selected ?? current?.members ?? []
  const reportOf = (member: EtcdMember): Report | undefined =>
    own.find(({ status }) => status?.memberId === member.id) ?? reports.find((each) => !own.includes(each) && isAtPlaceOf(member, each))
  const members =
    list.length > 0
      ? list.map((member) => memberHealth(member, reportOf(member), current))
      : reports.filter((report) => !isForeign(report)).map((report) => memberHealth(undefined, report, current))
  const nameOf = (id: string): string =>
    members.find(({ member, report }) => (member?.id ?? report?.status?.memberId) === id)?.name ?? hexId(id)
  return {
    clusterId: current && hexId(current.latest.clusterId),
    leader: current && own.some(hasLeader) ? nameOf(current.latest.leaderId) : undefined,
    quorum: quorumAmong(members),
    members,
    outsiders: reports
      .filter((each) => isForeign(each) || !(own.includes(each) || members.some(({ report }) => report === each)))
      .map((report) => ({ report, standing: clusters.find((cluster) => cluster.reports.includes(report))?.standing })),
    alarms: activeAlarms(own).map(({ memberId, alarm }) => ({ member: nameOf(memberId), alarm })),
    split: current ? splitOf(current, clusters) : [],
  }
}

/** Returns each alarm that any member reports, once. A member that lags may not know them all. */
export function activeAlarms(reports: readonly { readonly status?: { readonly alarms: readonly MemberAlarm[] } }[]): MemberAlarm[] {
  const reported = reports.flatMap(({ status }) => status?.alarms ?? [])
  return [...new Map(reported.map((each) => [`${each.memberId} ${each.alarm}`, each])).values()]
}

function hasMemberOf({ reports }: EtcdCluster, members: readonly EtcdMember[]): boolean {
  return reports.some(({ status }) => members.some(({ id }) => id === status?.memberId))
}

function memberHealth<Report extends EtcdReport>(
  member: EtcdMember | undefined,
  report: Report | undefined,
  current: EtcdCluster | undefined,
): MemberHealth<Report> {
  const status = report && current?.reports.includes(report) ? report.status : undefined
  const healthy = hasLeader({ status })
  const role = healthy && status?.memberId === current?.latest.leaderId ? 'leader' : status ? 'follower' : 'unknown'
  const name = report?.node ?? (member ? member.name || hexId(member.id) : (report?.url ?? ''))
  return { name, member, report, role: member?.isLearner ? 'learner' : role, healthy }
}

function quorumAmong(members: readonly MemberHealth[]): EtcdQuorum {
  const voters = members.filter(({ role }) => role !== 'learner')
  const healthy = voters.filter((each) => each.healthy).length
  return { voters: voters.length, needed: quorumOf(voters.length), healthy, margin: remainingLosses(voters.length, healthy) }
}

function splitOf(current: EtcdCluster, clusters: readonly EtcdCluster[]): readonly SplitSide[] {
  const others = clusters.filter((cluster) => cluster !== current && cluster.standing !== 'removed')
  return (others.length > 0 ? [current, ...others] : []).map(({ latest, reports, standing }) => ({
    clusterId: hexId(latest.clusterId),
    nodes: reports.map(reportName).sort(),
    hasLeader: reports.some(hasLeader),
    isReplaced: standing === 'replaced',
  }))
}
