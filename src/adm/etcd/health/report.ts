/** The facts that one etcd process reports about itself, from which health.ts derives the health of the cluster. */
import type { MemberView } from '../../../storage/etcd/fence/member-view.js'
import type { MemberAlarm } from '../../../storage/etcd/member-client.js'
import type { EtcdMember } from '../../../storage/etcd/members.js'

/** The result of querying one place where a member is expected. It is plain data, so that a bundle of the doctor can hold it. */
export interface EtcdReport {
  readonly url: string
  /** The host or process that runs the member, if it is known. */
  readonly node?: string | undefined
  /** Other names and peer URLs under which the member list can have it. */
  readonly aliases?: readonly string[]
  /** Absent if the member did not respond. */
  readonly status?: EtcdStatus | undefined
  /** Absent if it was not read. */
  readonly lineage?: Lineage | undefined
}

/** The stored facts that show where a member's data came from. */
export type Lineage = Pick<MemberView, 'kubernetesUid' | 'recovery' | 'replacement' | 'reinstatement' | 'membership'>

/** IDs are decimal, as in etcd's API. */
export interface EtcdStatus {
  readonly clusterId: string
  readonly memberId: string
  /** "0" if the member has no leader. */
  readonly leaderId: string
  readonly revision: number
  readonly dbSizeBytes: number
  readonly dbSizeInUseBytes: number
  readonly version?: string | undefined
  readonly raftTerm?: number
  readonly raftIndex?: number
  readonly alarms: readonly MemberAlarm[]
  /** Empty if the member did not return its list, which a learner never does. */
  readonly members: readonly EtcdMember[]
}

/** Returns the facts that the fence's rules need, for each member that responds. */
export function viewsOf(reports: readonly EtcdReport[]): MemberView[] {
  return reports.flatMap(({ url, status, lineage }) =>
    status ? { ...lineage, url, clusterId: status.clusterId, memberId: status.memberId, members: status.members } : [],
  )
}

export const hasLeader = ({ status }: Pick<EtcdReport, 'status'>): boolean => status !== undefined && status.leaderId !== '0'

/** Returns an ID as etcdctl prints it. */
export const hexId = (decimal: string): string => (/^\d+$/.test(decimal) ? BigInt(decimal).toString(16) : decimal)

export const reportName = ({ node, url }: EtcdReport): string => node ?? url

/** Returns whether the report comes from the place at which a member list expects this member, whichever cluster runs there now. */
export function isAtPlaceOf({ name, clientUrls, peerUrls }: EtcdMember, { node, url, aliases = [] }: EtcdReport): boolean {
  return name !== '' && [node, url, ...aliases].some((each = '') => [name, ...clientUrls, ...peerUrls].includes(each))
}
