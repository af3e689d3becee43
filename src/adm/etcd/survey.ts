/** The settings with which a command finds etcd's members, and its connections to them. */
import type { Clock } from '../../base/clock.js'
import { silentLogger } from '../../base/logger.js'
import type { StoredView } from '../../storage/etcd/fence/history.js'
import { describeMemberError, MemberClient, type MemberStatus } from '../../storage/etcd/member-client.js'
import { type EtcdMember, type EtcdMembers, etcdMembers } from '../../storage/etcd/members.js'
import type { SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import type { EtcdAccess } from './access.js'
import { downloadSnapshot } from './snapshot-writer.js'

export interface SurveyOptions {
  readonly access: EtcdAccess
  readonly clock: Clock
  /** The timeout of each request. Defaults to 5 seconds. */
  readonly timeoutMs?: number
  /** Returns a problem of the local member that is visible on this host. */
  readonly localError?: () => string | undefined
  /** Set if the command runs on a member's host, and is about that member's cluster. */
  readonly host?: OwnHost | undefined
  /** Set if the user has named the endpoints. That choice settles a split which no evidence decides. */
  readonly isExplicit?: boolean
  /** Selects the fenced cluster at the endpoints instead of the current one. */
  readonly wantsFenced?: boolean
  /** Defaults to real connections and files. */
  readonly io?: EtcdIo
}

/** The facts that a host has about its cluster, even while its member is down. */
export interface OwnHost {
  readonly clientUrl: string
  /** Reads the member's database, or the latest one that was set aside if that is unreadable. */
  storedView(): StoredView
  /** Returns the client URLs that the member's flags and the Kubernetes API name. It never rejects. */
  otherUrls(): Promise<string[]>
  /**
   * Returns the API servers that etcd still serves, among those that this host or the snapshot knows, or that run on the hosts of these
   * members. It never rejects.
   */
  servingApis(memberUrls: readonly string[], snapshotFile?: string): Promise<ServingApi[]>
}

/** An API server that has completed a request for which etcd needs a quorum. */
export interface ServingApi {
  readonly url: string
  /** The UID of its kube-system namespace, if this host may read it. */
  readonly kubernetesUid?: string | undefined
}

export type Member = Pick<MemberClient, keyof MemberClient>

export interface EtcdIo {
  member(url: string): Member
  members(endpoints: readonly string[]): EtcdMembers
  /** Replaces `file` with a verified snapshot of a member. */
  saveSnapshot(file: string, member: Member): Promise<SnapshotInfo>
}

export function ioOf({ io, access: { tls }, clock, timeoutMs }: SurveyOptions): EtcdIo {
  return (
    io ?? {
      member: (url) => new MemberClient({ url, clock, tls, timeoutMs }),
      members: (endpoints) => etcdMembers({ endpoints, clock, tls, logger: silentLogger }),
      saveSnapshot: downloadSnapshot,
    }
  )
}

/** Calls `use` with a connection to one member, and closes it afterward. */
export async function withMember<T>(url: string, survey: SurveyOptions, use: (member: Member) => Promise<T>): Promise<T> {
  const member = ioOf(survey).member(url)
  try {
    return await use(member)
  } finally {
    member.close()
  }
}

export function responds(url: string, survey: SurveyOptions): Promise<boolean> {
  return withMember(url, survey, (member) => member.status()).then(
    () => true,
    () => false,
  )
}

/** Returns a member's status and its member list. The list of a learner is empty, because it rejects that request. */
export function statusAndPeers(client: Member): Promise<[MemberStatus, EtcdMember[]]> {
  return Promise.all([client.status(), client.members().catch(() => [])])
}

/** Returns a description of a member's error that includes its URL. */
export function errorAt(url: string, error: unknown): string {
  const text = describeMemberError(error)
  return text.includes(url) ? text : `${url}: ${text}`
}
