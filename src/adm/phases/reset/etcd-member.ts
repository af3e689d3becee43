/** Decides whether the local member can leave its etcd cluster, and whether other members keep its data. Silence proves neither. */
import { messageOf } from '../../../base/errors.js'
import { quorumOf } from '../../../base/quorum.js'
import { clusterStateOf, type EtcdClusterState, type ListedMember } from '../../etcd/cluster-state.js'
import { type Finding, findAfterElection, isAmbiguous, unclearError, unreachableError } from '../../etcd/current-cluster.js'
import { removeMember } from '../../etcd/membership.js'
import { withMembers, workingUrls } from '../../etcd/operations.js'
import type { SurveyOptions } from '../../etcd/survey.js'

export interface Departure {
  /** The other members that keep this member's data once it has left. If there are none, the data must not be deleted. */
  readonly keptBy: readonly string[]
  /** The reason why the member cannot leave, although its cluster may need it. */
  readonly blocker?: string
  /** Set if the member still has to be removed, through these members. */
  readonly removal?: { readonly id: string; readonly urls: readonly string[] }
}

/** Finds out what `leaveCluster` would do. It changes nothing, and never rejects. */
export async function planDeparture(peerUrl: string, survey: SurveyOptions): Promise<Departure> {
  const found = await findAfterElection(survey)
  if (isAmbiguous(found)) return blocked(unclearError(found))
  if (!found.cluster || found.cluster.members.length === 0) {
    const hasPeers = found.scope.stored?.members.some(({ peerUrls, isLearner }) => !isLearner && !peerUrls.includes(peerUrl))
    return hasPeers ? blocked(unreachableError(found, survey)) : { keptBy: [] }
  }
  const state = clusterStateOf(found.cluster, found)
  const own = state.members.find(({ member }) => member.peerUrls.includes(peerUrl))
  const voters = state.members.filter((member) => member !== own && member.role !== 'learner')
  if (voters.length === 0) return { keptBy: [] }
  const blocker = own && removalBlockerOf(state, own.name)
  if (blocker !== undefined) return { keptBy: [], blocker }
  const healthy = voters.filter((member) => member.healthy)
  const isIntact = healthy.length >= quorumOf(voters.length) && !state.alarms.some(({ alarm }) => alarm === 'CORRUPT')
  const keptBy = isIntact && hasSameData(own, state.members, found) ? healthy.map(({ name }) => name) : []
  // The request goes to the other members, because a member that removes itself stops responding.
  return own ? { keptBy, removal: { id: own.member.id, urls: workingUrls(voters) } } : { keptBy }
}

/** Removes the member, unless something blocks that or it is the last one. A removal that fails becomes the blocker. */
export async function leaveCluster(peerUrl: string, survey: SurveyOptions): Promise<Departure> {
  const { removal, ...departure } = await planDeparture(peerUrl, survey)
  if (!removal) return departure
  try {
    await withMembers(removal.urls, survey, (members) => removeMember(members, removal.id, survey.clock))
    return departure
  } catch (error) {
    return blocked(error)
  }
}

export function blocked(error: unknown): Departure {
  return { keptBy: [], blocker: messageOf(error).replaceAll(/(:?)\n\s*/g, (_, colon) => (colon ? ': ' : '; ')) }
}

/**
 * Returns whether this host's data belongs to the cluster with these members, and not to a predecessor or a copy. For a stopped member, one
 * shared ID is no proof: etcdctl gives a restored member the ID that the first member of the original cluster had.
 */
function hasSameData(own: ListedMember | undefined, members: readonly ListedMember[], { scope }: Finding): boolean {
  if (own?.contact) return true
  return members.filter(({ member }) => scope.stored?.members.some(({ id }) => id === member.id)).length >= 2
}

export function removalBlockerOf({ members, quorum }: Pick<EtcdClusterState, 'members' | 'quorum'>, own: string): string | undefined {
  const others = members.filter(({ name, role }) => name !== own && role !== 'learner')
  if (others.length === 0) return undefined
  const silent = members.filter(({ healthy }) => !healthy).map(({ name }) => name)
  const who = `${silent.join(', ')} ${silent.length === 1 ? 'is' : 'are'} unhealthy`
  if (quorum.margin < 0) return `etcd has lost quorum (${who}), so no member can be removed`
  const healthy = others.filter((member) => member.healthy).length
  return healthy < quorumOf(others.length) ? `etcd would lose quorum without this member because ${who}` : undefined
}
