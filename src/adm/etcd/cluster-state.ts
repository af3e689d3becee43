/** Pure functions that derive an etcd cluster's leader, replication lag and failure tolerance from the statuses of its members. */
import { quorumOf, remainingLosses } from '../../base/quorum.js'
import type { MemberAlarm, MemberStatus } from '../../storage/etcd/member-client.js'
import type { EtcdMember } from '../../storage/etcd/members.js'

export interface MemberResponse {
  readonly member: EtcdMember
  readonly status?: MemberStatus
  /** The reason why `status` is missing. */
  readonly fault?: string
}

export interface EtcdClusterState {
  readonly clusterId: string
  /** The name of the leader, if there is one. */
  readonly leader?: string
  readonly quorum: {
    /** The number of voting members. */
    readonly voters: number
    readonly needed: number
    readonly healthy: number
    /** The number of additional member failures that etcd can tolerate. It is negative if quorum is lost. */
    readonly margin: number
  }
  readonly members: readonly MemberState[]
  readonly alarms: readonly { readonly member: string; readonly alarm: string }[]
}

export interface MemberState {
  /** Hexadecimal, as etcdctl prints it. */
  readonly id: string
  readonly name: string
  readonly endpoints: readonly string[]
  readonly role: 'leader' | 'follower' | 'learner' | 'unknown'
  /** True if the member responds and has a leader. */
  readonly healthy: boolean
  readonly fault?: string
  readonly version?: string
  readonly dbSizeBytes?: number
  readonly dbSizeInUseBytes?: number
  readonly quotaBytes?: number
  readonly raftTerm?: number
  readonly raftIndex?: number
  /** The number of Raft log entries that this member has not applied yet. */
  readonly lag?: number
}

export function hexId(decimal: string): string {
  return BigInt(decimal).toString(16)
}

export function clusterStateOf(answers: readonly MemberResponse[]): EtcdClusterState {
  const statuses = answers.flatMap(({ status }) => (status ? [status] : []))
  // If members report different leaders, the latest Raft term wins.
  const latest = statuses.filter(({ leaderId }) => leaderId !== '0').toSorted((a, b) => b.raftTerm - a.raftTerm)[0]
  const nameOf = (id: string) => answers.find(({ member }) => member.id === id)?.member.name || hexId(id)
  const indexMax = Math.max(0, ...statuses.map(({ raftIndex }) => raftIndex))
  const members = answers.map((answer) => memberState(answer, { leaderId: latest?.leaderId, indexMax }))
  const voters = members.filter((_, at) => !answers[at]?.member.isLearner)
  const healthy = voters.filter((member) => member.healthy).length
  return {
    clusterId: hexId(statuses[0]?.clusterId ?? '0'),
    ...(latest ? { leader: nameOf(latest.leaderId) } : {}),
    quorum: { voters: voters.length, needed: quorumOf(voters.length), healthy, margin: remainingLosses(voters.length, healthy) },
    members,
    alarms: activeAlarms(answers).map(({ memberId, alarm }) => ({ member: nameOf(memberId), alarm })),
  }
}

/** Returns each alarm that any member reports, once. A member that lags may not know them all. */
export function activeAlarms(answers: readonly MemberResponse[]): MemberAlarm[] {
  const reported = answers.flatMap(({ status }) => status?.alarms ?? [])
  return [...new Map(reported.map((each) => [`${each.memberId} ${each.alarm}`, each])).values()]
}

function memberState(
  { member, status, fault }: MemberResponse,
  { leaderId, indexMax }: { leaderId: string | undefined; indexMax: number },
): MemberState {
  const { id, name, clientUrls: endpoints, isLearner } = member
  const shared = { id: hexId(id), name, endpoints }
  if (!status) return { ...shared, role: isLearner ? 'learner' : 'unknown', healthy: false, ...(fault ? { fault } : {}) }
  const { version, dbSizeBytes, dbSizeInUseBytes, quotaBytes, raftTerm, raftIndex, raftAppliedIndex } = status
  const healthy = status.leaderId !== '0'
  return {
    ...shared,
    role: isLearner ? 'learner' : leaderId === id ? 'leader' : 'follower',
    healthy,
    version,
    dbSizeBytes,
    dbSizeInUseBytes,
    raftTerm,
    raftIndex,
    ...(quotaBytes === undefined ? {} : { quotaBytes }),
    ...(healthy ? {} : { fault: 'the member has no leader' }),
    lag: Math.max(0, indexMax - raftAppliedIndex),
  }
}

/** Describes whether the cluster has quorum and how many member failures it can tolerate. */
export function quorumText({ quorum: { voters, needed, healthy, margin } }: EtcdClusterState): string {
  const count = `${healthy} of ${voters} voting ${voters === 1 ? 'member' : 'members'} healthy, ${needed} needed`
  if (margin < 0) return `No quorum: ${count}. etcd cannot accept writes.`
  if (margin === 0) return `Quorum: ${count}. etcd cannot tolerate a member failure.`
  return `Quorum: ${count}. etcd can tolerate ${margin} member ${margin === 1 ? 'failure' : 'failures'}.`
}
