/** Decides what an API server records about the members of its cluster, after it has queried all of them. */
import { type Cluster, isMajority, unrecordedOrigin, votersOf } from './cluster-views.js'
import type { MemberView } from './member-view.js'
import { boundedList, isEndpoint, type KeyedRecord, type Membership, membershipKey, recoveryKey } from './records.js'

/** Returns the record that is due in a cluster that is not fenced, if any. `responding` has the current views of its members. */
export function dueRecord(own: MemberView, responding: Cluster, nowMs: number): KeyedRecord | undefined {
  if (!isMajority(responding)) return undefined
  const { clusterId, membership: stored } = own
  const origin = unrecordedOrigin([own])
  if (origin) {
    const formerEndpoints = origin.endpoints
    const voters = formerEndpoints.length
    return { key: recoveryKey, record: { clusterId, timeMs: nowMs, replaced: [], formerEndpoints, voters, isUnconfirmed: true } }
  }
  const voters = votersOf(own)
  // A cluster of one keeps the record of its origin, to which it yields if its host joins that cluster.
  if (voters.length < 2 && stored?.clusterId !== clusterId) return undefined
  const urlsOf = (members: typeof voters): string[] =>
    boundedList(members.flatMap(({ clientUrls }) => clientUrls.find(isEndpoint) ?? [])).toSorted()
  const absent = voters.filter(({ id }) => !responding.some(({ memberId }) => memberId === id))
  const record: Membership = { clusterId, endpoints: urlsOf(voters), absent: urlsOf(absent) }
  return JSON.stringify(record) === JSON.stringify(stored) ? undefined : { key: membershipKey, record }
}
