/** Presents the health of a local cluster's store for `quorate status`. Its keys are a public interface. */
import { type EtcdAlarm, etcdHealthOf, type MemberHealth, type SplitSide } from '../../adm/etcd/health/health.js'
import { hexId } from '../../adm/etcd/health/report.js'
import type { StoreKind } from '../home/cluster-state.js'
import type { MemberReport } from './probes.js'

export interface StoreStatus {
  readonly kind: StoreKind
  /** The members that etcd lists, and the nodes that should be members but are not. */
  readonly members: readonly StoreMember[]
  /** The number of voting members that must be healthy. */
  readonly quorum: number
  readonly clusterId?: string | undefined
  readonly alarms: readonly EtcdAlarm[]
  /** The etcd clusters that run at the same time. It is empty unless there are several. */
  readonly split: readonly SplitSide[]
}

export interface StoreMember {
  readonly name: string
  /** The member's client URL. */
  readonly endpoint: string
  /** Whether the member responds as a part of the current cluster, and has a leader. */
  readonly healthy: boolean
  readonly leader: boolean
  /** Only voters count toward the quorum. */
  readonly membership: 'voter' | 'learner' | 'none'
  /** Set if a recovery has replaced the cluster that the node runs. */
  readonly replaced?: true
  readonly clusterId?: string
  readonly version?: string
  readonly sizeBytes?: number
  /** The Raft term, which rises with each election. */
  readonly term?: number
  /** The index of the last Raft entry that the member knows to be committed. */
  readonly index?: number
}

export function storeStatusOf(kind: StoreKind, reports: readonly MemberReport[]): StoreStatus {
  if (kind === 'embedded') return { kind, members: reports.map(embeddedMember), quorum: 1, alarms: [], split: [] }
  const { members, outsiders, quorum, clusterId, alarms, split } = etcdHealthOf(reports)
  const ofReport = (report: MemberReport): StoreMember => {
    const listed = members.find((each) => each.report === report)
    const isReplaced = outsiders.some((each) => each.report === report && each.standing === 'replaced')
    return { ...(listed ? listedMember(listed) : outsider(report)), ...detailsOf(report), ...(isReplaced ? { replaced: true } : {}) }
  }
  const withoutNode = members.filter(({ report }) => !report).map(listedMember)
  return { kind, members: [...reports.map(ofReport), ...withoutNode], quorum: quorum.needed, clusterId, alarms, split }
}

export const votersOf = ({ members }: StoreStatus): readonly StoreMember[] => members.filter(({ membership }) => membership === 'voter')

function embeddedMember({ node, url, healthy }: MemberReport): StoreMember {
  return { name: node, endpoint: url, healthy, leader: healthy, membership: 'voter' }
}

function listedMember({ name, member, report, role, healthy }: MemberHealth): StoreMember {
  const endpoint = report?.url ?? member?.clientUrls[0] ?? ''
  return { name, endpoint, healthy, leader: role === 'leader', membership: role === 'learner' ? 'learner' : 'voter' }
}

function outsider({ node, url }: MemberReport): StoreMember {
  return { name: node, endpoint: url, healthy: false, leader: false, membership: 'none' }
}

function detailsOf({ status }: MemberReport): Partial<StoreMember> {
  if (!status) return {}
  const { clusterId, version, dbSizeBytes, raftTerm, raftIndex } = status
  return { clusterId: hexId(clusterId), version, sizeBytes: dbSizeBytes, term: raftTerm, index: raftIndex }
}
