/**
 * Queries all etcd members concurrently, each with its own timeout, so that a failed member is identified and does not delay the others.
 */
import type { EtcdReport } from './health/report.js'
import { QuorateError } from '../../base/errors.js'
import type { Clock } from '../../base/clock.js'
import { MemberClient, type MemberStatus, describeMemberError } from '../../storage/etcd/member-client.js'
import { memberQuota } from '../../storage/etcd/member-quota.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import type { EtcdAccess } from './access.js'
import { clusterStateOf, type EtcdClusterState, type MemberResponse } from './cluster-state.js'

export interface SurveyOptions {
  readonly access: EtcdAccess
  readonly clock: Clock
  /** The timeout of each request. Defaults to 5 seconds. */
  readonly timeoutMs?: number
  /** Returns a problem of the local member that is visible on this host. */
  readonly localError?: () => string | undefined
}

const quotaTimeoutMs = 2_000

export function memberClient(url: string, { access, localError: _, ...options }: SurveyOptions): MemberClient {
  return new MemberClient({ url, ...options, ...(access.tls ? { tls: access.tls } : {}) })
}

/**
 * Returns the members, sorted by name, from the first endpoint that responds. Throws QuorateError EtcdUnreachable with each endpoint's
 * error.
 */
export async function findMembers(options: SurveyOptions): Promise<EtcdMember[]> {
  const errors: string[] = []
  for (const url of options.access.endpoints) {
    const client = memberClient(url, options)
    try {
      return (await client.members()).toSorted((a, b) => (a.name < b.name ? -1 : 1))
    } catch (error) {
      errors.push(errorAt(url, error))
    } finally {
      client.close()
    }
  }
  const own = options.localError?.()
  if (own !== undefined) errors.push(own)
  throw new QuorateError('EtcdUnreachable', `no etcd member is reachable:\n  ${errors.join('\n  ')}`, {
    remedy:
      'Check that etcd is running (see docs/hosts/etcd.md). To try other members, pass --endpoints https://HOST:2379. To use other certificates, pass --cacert, --cert and --key.',
  })
}

export async function surveyMembers(options: SurveyOptions): Promise<MemberResponse[]> {
  return Promise.all((await findMembers(options)).map((member) => queryMember(member, options)))
}

/** Also queries the endpoints that the member list lacks, because they can belong to a second cluster. */
export async function surveyCluster(options: SurveyOptions): Promise<EtcdClusterState> {
  const answers = await surveyMembers(options)
  const unlisted = options.access.endpoints.filter((url) => !answers.some(({ member }) => member.clientUrls.includes(url)))
  const reports = await Promise.all(unlisted.map((url) => queryEndpoint(url, options)))
  const others = reports.filter(
    (report) =>
      !answers.some(({ status }) => status?.memberId === report.status?.memberId && status?.clusterId === report.status?.clusterId),
  )
  return clusterStateOf(answers, others)
}

async function queryEndpoint(url: string, options: SurveyOptions): Promise<EtcdReport> {
  const client = memberClient(url, options)
  try {
    const [status, members] = await statusAndPeers(client)
    return { url, status: { ...status, members } }
  } catch {
    return { url }
  } finally {
    client.close()
  }
}

/** Returns a member's status and its member list. The list of a learner is empty, because it rejects that request. */
export function statusAndPeers(client: MemberClient): Promise<[MemberStatus, EtcdMember[]]> {
  return Promise.all([client.status(), client.members().catch(() => [])])
}

async function queryMember(member: EtcdMember, options: SurveyOptions): Promise<MemberResponse> {
  if (member.clientUrls.length === 0) return { member, fault: 'the member has never started' }
  const errors: string[] = []
  for (const url of member.clientUrls) {
    const client = memberClient(url, options)
    try {
      const [status, peers] = await statusAndPeers(client)
      const { tls } = options.access
      const quotaBytes =
        status.quotaBytes ?? (url.startsWith('http') ? await memberQuota(url, { timeoutMs: quotaTimeoutMs, tls }) : undefined)
      return { member, status: { ...status, quotaBytes }, peers }
    } catch (error) {
      errors.push(errorAt(url, error))
    } finally {
      client.close()
    }
  }
  return { member, fault: errors.join('; ') }
}

/** Returns a description of a member's error that includes its URL. */
export function errorAt(url: string, error: unknown): string {
  const text = describeMemberError(error)
  return text.includes(url) ? text : `${url}: ${text}`
}
