/**
 * Decides from the members' responses which etcd cluster is the current one, by the fence's rules. It cannot see a quorum behind a
 * partition.
 */
import { quorumOf } from '../../base/quorum.js'
import { clientUrlsOf, votersOf } from '../../storage/etcd/fence/cluster-views.js'
import { historyOf, type StoredView } from '../../storage/etcd/fence/history.js'
import type { Replacement } from '../../storage/etcd/fence/records.js'
import { urlsNamedBy } from './contacts.js'
import { type EtcdCluster, etcdClustersOf } from './health/clusters.js'
import { type EtcdReport, hasLeader } from './health/report.js'

/** Says which cluster a command is about. */
export interface Scope {
  readonly endpoints: readonly string[]
  /** Set if the user has named the endpoints. */
  readonly isExplicit?: boolean | undefined
  /** The client URL of this host's member. */
  readonly ownUrl?: string | undefined
  /** That member's data, if the member does not respond. */
  readonly stored?: StoredView | undefined
}

/**
 * - split: several clusters run, and nothing shows which is the right one.
 * - fenced: the cluster was replaced, and its successor does not respond.
 * - electing: enough members run for a quorum, but they have no leader.
 * - untrusted: a member fails the TLS handshake, so it runs and may have a quorum.
 */
export type Doubt = 'split' | 'fenced' | 'electing' | 'untrusted'

type Report = EtcdReport & { readonly error?: string }

export type Verdict<R extends Report> = {
  /** The clusters that respond and have to do with the scope. */
  readonly clusters: readonly EtcdCluster<R>[]
  /** The members of any other cluster. */
  readonly bystanders: readonly R[]
  readonly silent: readonly R[]
  readonly scope: Scope
} & (
  | { readonly kind: 'current'; readonly cluster: EtcdCluster<R> }
  /** `cluster` is undefined if none of its members responds. */
  | { readonly kind: 'no-quorum'; readonly cluster: EtcdCluster<R> | undefined }
  /** `cluster` is only fit to be shown. */
  | { readonly kind: 'unclear'; readonly cluster: EtcdCluster<R> | undefined; readonly doubt: Doubt }
)

export function verdictOf<R extends Report>(reports: readonly R[], scope: Scope): Verdict<R> {
  const related = relatedReports(reports, scope)
  const all = etcdClustersOf(related)
  const clusters = all.filter((cluster) => isInvolved(cluster, all, scope))
  const seen = {
    clusters,
    bystanders: reports.filter((report) => report.status && !clusters.some((each) => each.reports.includes(report))),
    silent: reports.filter(({ status }) => !status),
    scope,
  }
  const [cluster, ...rivals] = candidatesAmong(clusters, scope)
  if (cluster && rivals.some((rival) => !isLaggingPartOf(rival, cluster))) return { ...seen, kind: 'unclear', cluster, doubt: 'split' }
  if (cluster && isServing(cluster)) return { ...seen, kind: 'current', cluster }
  const fenced = clusters.filter(({ replacement }) => replacement && !isOwnSuccessor(replacement, scope))
  if (!cluster && fenced.length > 0) return { ...seen, kind: 'unclear', cluster: fenced[0], doubt: 'fenced' }
  if (cluster && runningVoters(cluster) >= quorumOf(votersOf(cluster).length))
    return { ...seen, kind: 'unclear', cluster, doubt: 'electing' }
  if (seen.silent.some((report) => isUntrusted(report) && mayBeMember(report, related, scope)))
    return { ...seen, kind: 'unclear', cluster, doubt: 'untrusted' }
  return { ...seen, kind: 'no-quorum', cluster }
}

/** Returns whether a cluster accepts writes, unless it is fenced. */
export function isServing({ reports }: EtcdCluster): boolean {
  return reports.some(hasLeader)
}

/** Returns whether a member of a cluster responds at one of these URLs. */
export function respondsAt({ reports }: EtcdCluster, urls: readonly (string | undefined)[]): boolean {
  return reports.some(({ url }) => urls.includes(url))
}

/** Returns the fenced clusters that respond at the endpoints or on this host. */
export function fencedAtEndpoints<R extends Report>({ clusters, scope }: Verdict<R>): EtcdCluster<R>[] {
  return clusters.filter((cluster) => cluster.replacement && respondsAt(cluster, [...scope.endpoints, scope.ownUrl]))
}

export function runningVoters(cluster: EtcdCluster): number {
  return votersOf(cluster).filter(({ id }) => cluster.reports.some(({ status }) => status?.memberId === id)).length
}

export function isUntrusted({ error = '' }: Report): boolean {
  return /certificate/i.test(error)
}

/** Returns whether a member's list has a member of the cluster that this data belongs to. */
export function sharesMembers({ status }: EtcdReport, stored: StoredView | undefined): boolean {
  return (status?.members ?? []).some(({ id }) => stored?.members.some((member) => member.id === id))
}

/** Returns whether a member responds at an endpoint, or belongs to a cluster that this host is or was a member of. */
function isInScope(report: EtcdReport, { endpoints, ownUrl, stored }: Scope): boolean {
  const { url, status, lineage } = report
  if (endpoints.includes(url) || sharesMembers(report, stored)) return true
  const listed = status ? clientUrlsOf([status]) : []
  const former = lineage?.recovery?.clusterId === status?.clusterId ? lineage?.recovery?.formerEndpoints : undefined
  return [url, ...listed, ...(former ?? [])].some((each) => each === ownUrl)
}

/** Returns the members in scope, and those that their API servers would query. A snapshot can name others, which must not count. */
function relatedReports<R extends Report>(reports: readonly R[], scope: Scope): R[] {
  const related = new Set(reports.filter((report) => isInScope(report, scope)))
  for (const report of related) {
    const named = urlsNamedBy(report)
    for (const other of reports) if (named.includes(other.url)) related.add(other)
  }
  return reports.filter((report) => related.has(report))
}

/** A host that only an old snapshot or old flags name can belong to anyone by now. It counts only if this host has no better source. */
function mayBeMember({ url }: EtcdReport, related: readonly EtcdReport[], { endpoints, stored }: Scope): boolean {
  const known = stored && historyOf(stored).formerEndpoints
  return known?.length === 0 || [...endpoints, ...related.flatMap(urlsNamedBy), ...(known ?? [])].includes(url)
}

/** Excludes a separate cluster that merely runs on the host of a former member. */
function isInvolved(cluster: EtcdCluster, all: readonly EtcdCluster[], scope: Scope): boolean {
  const others = all.filter((other) => other !== cluster)
  const listed = clientUrlsOf(others)
  return (
    cluster.standing !== 'rival' ||
    cluster.reports.some((report) => isInScope(report, scope)) ||
    respondsAt(cluster, listed) ||
    others.some(({ replacement }) => replacement?.successorId === cluster.latest.clusterId)
  )
}

/** Returns the clusters that may be the current one. */
function candidatesAmong<R extends Report>(clusters: readonly EtcdCluster<R>[], scope: Scope): EtcdCluster<R>[] {
  const rivals = clusters.filter(({ standing }) => standing === 'rival')
  const named = rivals.filter((cluster) => respondsAt(cluster, scope.endpoints))
  return scope.isExplicit && named.length > 0 ? named : [...named, ...rivals.filter((cluster) => !named.includes(cluster))]
}

/** Members of one cluster can have different lists, if one of them was cut off before another joined. */
function isLaggingPartOf(part: EtcdCluster, cluster: EtcdCluster): boolean {
  return part.latest.clusterId === cluster.latest.clusterId && !isServing(part) && !isServing(cluster)
}

/** If this host holds the successor, its silence is known to be a failure and not a partition. */
function isOwnSuccessor({ endpoint, successorId }: Replacement, { ownUrl, stored }: Scope): boolean {
  return stored !== undefined && (endpoint === ownUrl || stored.recovery?.clusterId === successorId)
}
