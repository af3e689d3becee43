/** Presents the health of an etcd cluster, for the `quorate etcd` commands. */
import { memberQuota } from '../../storage/etcd/member-quota.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import type { Contact } from './contacts.js'
import { clusterToUse, type Finding, findCurrentCluster, type FoundCluster, hostsOf, unreachableError } from './current-cluster.js'
import { type EtcdAlarm, etcdHealthOf, type EtcdQuorum, type MemberHealth, type SplitSide } from './health/health.js'
import { hexId } from './health/report.js'
import { runningMembersText, splitText, yieldedAdvice, yieldedText } from './health/text.js'
import type { SurveyOptions } from './survey.js'
import { fencedAtEndpoints, isServing } from './verdict.js'

export interface EtcdClusterState {
  readonly clusterId: string
  /** The name of the leader, if there is one. */
  readonly leader?: string
  readonly quorum: EtcdQuorum
  readonly members: readonly MemberState[]
  readonly alarms: readonly EtcdAlarm[]
  /** The clusters that run at the same time. It is absent unless there are several. */
  readonly split?: readonly SplitSide[]
  /** Absent unless a fenced member responds. */
  readonly fenced?: readonly FencedCluster[]
}

export interface FencedCluster {
  /** Hexadecimal. */
  readonly clusterId: string
  /** The names of its members that respond. */
  readonly members: readonly string[]
  readonly hasQuorum: boolean
  /** The client URL of a member of the cluster that replaced it. */
  readonly replacedBy: string
  /** Set if it has restored data that no operator chose, and `replacedBy` belongs to the cluster that kept its quorum. */
  readonly hasYielded?: true
  /** True if it responds on this host, or at one of the command's endpoints. */
  readonly isAtEndpoint: boolean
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

/** A member of a cluster, with its response. */
export interface ListedMember extends MemberState {
  readonly member: EtcdMember
  /** Undefined unless the member responds as a part of that cluster. */
  readonly contact: Contact | undefined
}

const quotaTimeoutMs = 2_000

/** Describes the current cluster. If it is unclear which one that is, it describes the one at the endpoints, and reports why. */
export async function surveyCluster(survey: SurveyOptions): Promise<EtcdClusterState> {
  const found = await findCurrentCluster(survey)
  const cluster = clusterToShow(found, survey)
  const withQuota = async ({ member: _, contact, ...state }: ListedMember): Promise<MemberState> => {
    if (state.quotaBytes !== undefined || !contact?.url.startsWith('http')) return state
    const quotaBytes = await memberQuota(contact.url, { timeoutMs: quotaTimeoutMs, tls: survey.access.tls })
    return quotaBytes === undefined ? state : { ...state, quotaBytes }
  }
  const state = clusterStateOf(cluster, found)
  return { ...state, members: await Promise.all(state.members.map(withQuota)) }
}

/** Returns the cluster that a report describes. Throws QuorateError EtcdUnreachable if no member returns its list. */
export function clusterToShow(found: Finding, survey: SurveyOptions): FoundCluster {
  const cluster = found.cluster ?? found.clusters[0]
  if (cluster && cluster.members.length > 0) return cluster
  throw unreachableError(found, survey)
}

/** Describes the cluster for a command to act on. Throws like `clusterToUse`. */
export async function currentState(survey: SurveyOptions): Promise<ReturnType<typeof clusterStateOf>> {
  const found = await findCurrentCluster(survey)
  return clusterStateOf(clusterToUse(found, survey), found)
}

export function clusterStateOf(cluster: FoundCluster, found: Finding): Omit<EtcdClusterState, 'members'> & { members: ListedMember[] } {
  const list = cluster.members.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const atEndpoints = fencedAtEndpoints(found)
  // Old members that wait to rejoin elsewhere are fenced, so they are no split of the cluster that replaced them.
  const others = found.clusters.filter((each) => each !== cluster && (!each.replacement || atEndpoints.includes(each)))
  const { leader, quorum, members, alarms, split } = etcdHealthOf([cluster, ...others].flatMap(distinctMembers), list)
  const indexMax = Math.max(...cluster.reports.map(({ status }) => status?.raftIndex ?? 0))
  const fenced = found.clusters.flatMap((each) => fencedClusterOf(each, atEndpoints.includes(each)) ?? [])
  return {
    clusterId: hexId(cluster.latest.clusterId),
    ...(leader === undefined ? {} : { leader }),
    quorum,
    members: list.map((member, at) => {
      const { role, healthy } = members[at] as MemberHealth
      const contact = contactOf(member, cluster)
      const shared = { id: hexId(member.id), name: member.name, endpoints: member.clientUrls, role, healthy, member, contact }
      return { ...shared, ...(contact?.status ? measurementsOf(contact.status, healthy, indexMax) : { fault: whySilent(member, found) }) }
    }),
    alarms,
    ...(split.length > 0 ? { split } : {}),
    ...(fenced.length > 0 ? { fenced } : {}),
  }
}

/** A member can respond at several URLs. The advertised one is preferred, because an endpoint can be a proxy of several members. */
function contactOf({ id, clientUrls }: EtcdMember, { reports }: FoundCluster): Contact | undefined {
  const own = reports.filter(({ status }) => status?.memberId === id)
  return own.find(({ url }) => clientUrls.includes(url)) ?? own[0]
}

function distinctMembers({ reports }: FoundCluster): Contact[] {
  return [...new Map(reports.map((report) => [report.status?.memberId, report])).values()]
}

function fencedClusterOf(cluster: FoundCluster, isAtEndpoint: boolean): FencedCluster | undefined {
  const { replacement, latest } = cluster
  if (!replacement) return undefined
  const members = hostsOf(cluster)
  const { endpoint: replacedBy, hasYielded } = replacement
  const fenced = { clusterId: hexId(latest.clusterId), members, hasQuorum: isServing(cluster), replacedBy, isAtEndpoint }
  return hasYielded ? { ...fenced, hasYielded } : fenced
}

function whySilent({ clientUrls }: EtcdMember, { clusters, bystanders, silent }: Finding): string {
  if (clientUrls.length === 0) return 'the member has never started'
  const there = [...clusters.flatMap(({ reports }) => reports), ...bystanders, ...silent].filter(({ url }) => clientUrls.includes(url))
  return there
    .map(({ status, error }) => (status ? `a separate cluster with the ID ${hexId(status.clusterId)} responds at its URL` : error))
    .join('; ')
}

function measurementsOf(status: NonNullable<Contact['status']>, healthy: boolean, indexMax: number): Partial<MemberState> {
  const { version, dbSizeBytes, dbSizeInUseBytes, quotaBytes, raftTerm, raftIndex, raftAppliedIndex } = status
  return {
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
export function quorumText({ clusterId, quorum, members, split, fenced = [] }: EtcdClusterState): string {
  const { voters, needed, healthy, margin } = quorum
  if (split) return `${splitText(split)}. Writes to one are missing from the other. Run "quorate doctor" for the next steps.`
  const count = `${healthy} of ${voters} voting ${voters === 1 ? 'member' : 'members'} healthy, ${needed} needed`
  const running = members.filter(({ role }) => role === 'follower').length
  if (margin < 0) return `No quorum: ${healthy > 0 ? count : runningMembersText(running, voters, needed)}. etcd cannot accept writes.`
  if (fenced.some((each) => each.clusterId === clusterId)) return `Fenced: ${count}, but the API servers do not use this cluster.`
  if (margin === 0) return `Quorum: ${count}. etcd cannot tolerate a member failure.`
  return `Quorum: ${count}. etcd can tolerate ${margin} member ${margin === 1 ? 'failure' : 'failures'}.`
}

/** Describes a fence, and both ways to end it. */
export function fenceText({ members, replacedBy, hasYielded }: FencedCluster): string {
  if (hasYielded) return `FENCED ${members.join(', ')}: ${yieldedText(replacedBy)}. ${yieldedAdvice(replacedBy)}`
  return (
    `FENCED ${members.join(', ')}: replaced by the cluster at ${replacedBy}. ` +
    `To join that cluster, run "quorate etcd rejoin --endpoints ${replacedBy}" on each fenced host. ` +
    'To keep the fenced data instead, see "quorate etcd unfence --help".'
  )
}
