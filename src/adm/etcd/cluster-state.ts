/** Presents the health of the etcd cluster behind an endpoint, for the `quorate etcd` commands. */
import { type EtcdAlarm, etcdHealthOf, type EtcdQuorum, type MemberHealth, type SplitSide } from './health/health.js'
import { type EtcdReport, hexId } from './health/report.js'
import { splitText } from './health/text.js'
import type { MemberStatus } from '../../storage/etcd/member-client.js'
import type { EtcdMember } from '../../storage/etcd/members.js'

export { activeAlarms } from './health/health.js'
export { hexId }

export interface MemberResponse {
  readonly member: EtcdMember
  readonly status?: MemberStatus
  /** The member list as this member knows it. */
  readonly peers?: readonly EtcdMember[]
  /** The reason why `status` is missing. */
  readonly fault?: string
}

export interface EtcdClusterState {
  readonly clusterId: string
  /** The name of the leader, if there is one. */
  readonly leader?: string
  readonly quorum: EtcdQuorum
  readonly members: readonly MemberState[]
  readonly alarms: readonly EtcdAlarm[]
  /** The clusters that run at the same time. It is absent unless there are several. */
  readonly split?: readonly SplitSide[]
}

export interface MemberState {
  /** Hexadecimal, as etcdctl prints it. */
  readonly id: string
  readonly name: string
  readonly endpoints: readonly string[]
  readonly role: MemberHealth['role']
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

/** `others` are the reports of endpoints that the member list lacks. */
export function clusterStateOf(answers: readonly MemberResponse[], others: readonly EtcdReport[] = []): EtcdClusterState {
  const reports = answers.map(reportOf)
  const list = answers.map(({ member }) => member)
  const { clusterId = '0', leader, quorum, members, outsiders, alarms, split } = etcdHealthOf([...reports, ...others], list)
  const own = answers.map((answer, at): MemberResponse => {
    const foreign = outsiders.find(({ report }) => report === reports[at])?.report.status
    return foreign
      ? { member: answer.member, fault: `a separate cluster with the ID ${hexId(foreign.clusterId)} responds at its URL` }
      : answer
  })
  const indexMax = Math.max(0, ...own.map(({ status }) => status?.raftIndex ?? 0))
  return {
    clusterId,
    ...(leader === undefined ? {} : { leader }),
    quorum,
    members: own.map((answer, at) => memberState(answer, members[at] as MemberHealth, indexMax)),
    alarms,
    ...(split.length > 0 ? { split } : {}),
  }
}

function reportOf({ member, status, peers = [] }: MemberResponse): EtcdReport {
  return { node: member.name || undefined, url: member.clientUrls[0] ?? '', status: status && { ...status, members: peers } }
}

function memberState({ member, status, fault }: MemberResponse, { role, healthy }: MemberHealth, indexMax: number): MemberState {
  const shared = { id: hexId(member.id), name: member.name, endpoints: member.clientUrls, role, healthy }
  if (!status) return { ...shared, ...(fault ? { fault } : {}) }
  const { version, dbSizeBytes, dbSizeInUseBytes, quotaBytes, raftTerm, raftIndex, raftAppliedIndex } = status
  return {
    ...shared,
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
export function quorumText({ quorum: { voters, needed, healthy, margin }, split }: EtcdClusterState): string {
  if (split) return `${splitText(split)}. Writes to one are missing from the other. Run "quorate doctor" for the next steps.`
  const count = `${healthy} of ${voters} voting ${voters === 1 ? 'member' : 'members'} healthy, ${needed} needed`
  if (margin < 0) return `No quorum: ${count}. etcd cannot accept writes.`
  if (margin === 0) return `Quorum: ${count}. etcd cannot tolerate a member failure.`
  return `Quorum: ${count}. etcd can tolerate ${margin} member ${margin === 1 ? 'failure' : 'failures'}.`
}
