/** Reads the facts about one etcd cluster from the views of its members. Some members can lag behind the others. */
import { quorumOf } from '../../../base/quorum.js'
import type { EtcdMember } from '../members.js'
import type { MemberView } from './member-view.js'
import { isEndpoint, type Membership, type Recovery, type Reinstatement, type Replacement } from './records.js'

/** The views of one cluster's members. */
export type Cluster = readonly MemberView[]

/** Returns the views of one cluster. */
export function clusterIn(views: readonly MemberView[], clusterId: string | undefined): Cluster {
  return views.filter((view) => view.clusterId === clusterId)
}

/** Returns the ID of a cluster, or "0" if it has no views. */
export function idOf([view]: Cluster): string {
  return view?.clusterId ?? '0'
}

/** Returns the member that reported a view. */
export function selfOf({ members, memberId }: MemberView): EtcdMember | undefined {
  return members.find(({ id }) => id === memberId)
}

/** Returns the URL at which other hosts reach the member that reported a view. */
export function endpointOf(view: MemberView): string {
  return selfOf(view)?.clientUrls.find(isEndpoint) ?? view.url
}

/** Omits members that have never started. The host of such a member may still run its previous cluster. */
export function membersOf(cluster: readonly Pick<MemberView, 'members'>[]): EtcdMember[] {
  return cluster.flatMap(({ members }) => members).filter(({ clientUrls }) => clientUrls.length > 0)
}

export function clientUrlsOf(cluster: readonly Pick<MemberView, 'members'>[]): string[] {
  const urls: string[] = []
  for (const { members } of cluster) for (const { clientUrls } of members) urls.push(...clientUrls)
  return urls
}

/** Returns the voting members in one member list. */
export function votersOf(list: Pick<MemberView, 'members'>): EtcdMember[] {
  return membersOf([list]).filter(({ isLearner }) => !isLearner)
}

/** Returns whether the views come from a majority of the voters, by every member's list. */
export function isMajority(cluster: Cluster): boolean {
  const isMajorityOf = (voters: readonly EtcdMember[]): boolean =>
    voters.filter(({ id }) => cluster.some(({ memberId }) => memberId === id)).length >= quorumOf(voters.length)
  return cluster.length > 0 && cluster.map(votersOf).every(isMajorityOf)
}

/** Returns the record of the recovery that created a cluster. */
export function recoveryOf(cluster: Cluster): Recovery | undefined {
  return cluster.find(({ clusterId, recovery }) => recovery?.clusterId === clusterId)?.recovery
}

/** Returns the latest record with which an operator has lifted a cluster's fence. */
export function reinstatementOf(cluster: Cluster): Reinstatement | undefined {
  const records = cluster.flatMap(({ clusterId, reinstatement }) => (reinstatement?.clusterId === clusterId ? reinstatement : []))
  return records.toSorted((a, b) => b.round - a.round)[0]
}

/** Returns 0 for a cluster whose fence was never lifted. */
export function roundOf(cluster: Cluster): number {
  return reinstatementOf(cluster)?.round ?? 0
}

/** Returns whether an operator has lifted a cluster's fence since this replacement was found. */
export function isLifted({ round = 0 }: Replacement, cluster: Cluster): boolean {
  return round < roundOf(cluster)
}

/** Returns the record in which a cluster itself says that it has been replaced. */
export function storedReplacement(cluster: Cluster): Replacement | undefined {
  const records = cluster.flatMap(({ clusterId, replacement }) => (replacement?.clusterId === clusterId ? replacement : []))
  return records.find((replacement) => !isLifted(replacement, cluster))
}

/** Returns the number of voters with which a recovered cluster is whole again. */
export function wholeSizeOf({ voters, formerEndpoints }: Recovery): number {
  return voters ?? formerEndpoints.length
}

/** Returns whether a recovered cluster with this member list has, or once had, as many voters as before. */
export function isWhole(list: Pick<MemberView, 'members'>, recovery: Recovery): boolean {
  return recovery.wasWhole === true || votersOf(list).length >= wholeSizeOf(recovery)
}

/** Returns whether any member shows that its recovered cluster is, or once was, whole. */
export function isSeenWhole(cluster: Cluster, recovery: Recovery): boolean {
  return cluster.some((view) => isWhole(view, recoveryOf([view]) ?? recovery))
}

/** Returns the record that a cluster's snapshot brought from another cluster. */
export function inheritedMembership(cluster: Cluster): Membership | undefined {
  return cluster.find(({ clusterId, membership }) => membership && membership.clusterId !== clusterId)?.membership
}

/** Returns the origin of a cluster that etcd's own tools restored on a member's host, until an API server has recorded that restore. */
export function unrecordedOrigin(cluster: Cluster): Membership | undefined {
  const origin = inheritedMembership(cluster)
  if (!origin || recoveryOf(cluster)) return undefined
  const listed = clientUrlsOf(cluster)
  const kept = origin.endpoints.filter((url) => listed.includes(url))
  return kept.length > 0 && kept.length < origin.endpoints.length ? origin : undefined
}

/** Returns the client URLs of the members, and of the former members that the cluster has not forgotten. Its API servers query these. */
export function watchedUrls(cluster: Cluster): string[] {
  const recovery = recoveryOf(cluster)
  const isRemembered = recovery && !isSeenWhole(cluster, recovery)
  return [...clientUrlsOf(cluster), ...(isRemembered ? recovery.formerEndpoints : (unrecordedOrigin(cluster)?.endpoints ?? []))]
}

/** Returns whether a member of `cluster` responds on a host that `other` lists. */
export function runsOnHostOf(cluster: Cluster, other: Cluster): boolean {
  const responding = cluster.flatMap((view) => selfOf(view) ?? [])
  return listsAny(other, responding)
}

/** Without flags, etcd's restore tools give a member a peer URL on localhost, so its client URLs count too. */
export function listsAny(cluster: Cluster, members: readonly EtcdMember[]): boolean {
  const urlsOf = ({ peerUrls, clientUrls }: EtcdMember): string[] => [...peerUrls, ...clientUrls]
  const listed = new Set(membersOf(cluster).flatMap(urlsOf))
  return members.some((member) => urlsOf(member).some((url) => listed.has(url)))
}
