/**
 * Checks whether etcd keeps its quorum without the local member. It queries each member once, instead of waiting for the removal to fail.
 */
import { quorumOf } from '../../../base/quorum.js'
import type { Clock } from '../../../base/clock.js'
import { scaled } from '../../../base/timeout-scale.js'
import { etcdAccess } from '../../etcd/access.js'
import { clusterStateOf, type EtcdClusterState } from '../../etcd/cluster-state.js'
import { ownMember } from '../../etcd/own-member.js'
import { surveyMembers } from '../../etcd/survey.js'
import type { NodeFiles } from '../../machine/node-files.js'

const responseTimeoutMs = 2_000

/** Returns the reason why the local member cannot be removed, or undefined if it can. Throws if no member responds. */
export async function removalBlocker(files: NodeFiles, clock: Clock): Promise<string | undefined> {
  const state = clusterStateOf(await surveyMembers({ access: etcdAccess({}, files), clock, timeoutMs: scaled(responseTimeoutMs) }))
  return removalBlockerOf(state, ownMember(files)?.flag('name') ?? '')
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
