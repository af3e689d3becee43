/** Removes the local member from the current etcd cluster, if that cluster keeps its quorum without it. */
import { quorumOf } from '../../../base/quorum.js'
import { clusterStateOf, type EtcdClusterState } from '../../etcd/cluster-state.js'
import { clusterToUse, findCurrentCluster, isAmbiguous, unclearError } from '../../etcd/current-cluster.js'
import { removeMember } from '../../etcd/membership.js'
import { withMembers, workingUrls } from '../../etcd/operations.js'
import type { SurveyOptions } from '../../etcd/survey.js'

/** Slightly longer than etcd takes to consider a new member healthy. */
const removalTimeoutMs = 8_000

/**
 * Returns the number of other members, or the reason why nothing was changed. It checks first, instead of waiting for the removal to fail.
 * The last member is never removed. Throws if no member responds.
 */
export async function leaveCluster(peerUrl: string, survey: SurveyOptions): Promise<{ others: number } | { blocker: string }> {
  const found = await findCurrentCluster(survey)
  if (isAmbiguous(found)) return { blocker: unclearError(found).message.replaceAll(/(:?)\n\s*/g, (_, colon) => (colon ? ': ' : '; ')) }
  const state = clusterStateOf(clusterToUse(found, survey), found)
  const own = state.members.find(({ member }) => member.peerUrls.includes(peerUrl))
  const others = state.members.filter((member) => member !== own)
  if (!own || others.length === 0) return { others: others.length }
  const blocker = removalBlockerOf(state, own.name)
  if (blocker !== undefined) return { blocker }
  // The request goes to the other members, because a member that removes itself stops responding.
  await withMembers(workingUrls(others), survey, (members) => removeMember(members, own.member.id, survey.clock, removalTimeoutMs))
  return { others: others.length }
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
