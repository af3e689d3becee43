/** Checks each member of the current etcd cluster with a read that needs a quorum. */
import { describeMemberError } from '../../storage/etcd/member-client.js'
import { clusterStateOf, clusterToShow, type FencedCluster, type ListedMember } from './cluster-state.js'
import { findCurrentCluster, type FoundCluster } from './current-cluster.js'
import { type SurveyOptions, withMember } from './survey.js'
import { fencedAtEndpoints } from './verdict.js'

export interface MemberCheck {
  readonly member: string
  readonly endpoint: string
  readonly health: boolean
  readonly tookMs?: number
  readonly error?: string
}

/** The members of a fenced cluster fail if it responds at the endpoints, or if no other cluster does. */
export async function checkMembers(survey: SurveyOptions): Promise<{ checks: MemberCheck[]; fenced: readonly FencedCluster[] }> {
  const found = await findCurrentCluster(survey)
  const cluster = clusterToShow(found, survey)
  const { members, fenced = [] } = clusterStateOf(cluster, found)
  const checks = await Promise.all(members.map((member) => checkMember(member, cluster, survey)))
  for (const other of fencedAtEndpoints(found).filter((each) => each !== cluster))
    for (const member of clusterStateOf(other, found).members) if (member.contact) checks.push(await checkMember(member, other, survey))
  return { checks, fenced }
}

async function checkMember(
  { member, contact, fault }: ListedMember,
  { replacement }: FoundCluster,
  survey: SurveyOptions,
): Promise<MemberCheck> {
  const subject = { member: member.name || 'unstarted', endpoint: member.clientUrls[0] ?? member.peerUrls[0] ?? '' }
  if (!contact) return { ...subject, health: false, error: fault }
  if (replacement)
    return { ...subject, health: false, error: `it is fenced, because the cluster at ${replacement.endpoint} has replaced it` }
  const startedAtMs = survey.clock.monotonic()
  try {
    await withMember(contact.url, survey, (client) => client.prove())
    return { ...subject, health: true, tookMs: Math.round(survey.clock.monotonic() - startedAtMs) }
  } catch (error) {
    return { ...subject, health: false, error: describeMemberError(error) }
  }
}
