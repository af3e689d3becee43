/** Explains a member that etcd lists under another peer URL than its own, as after a restore without --initial-advertise-peer-urls. */
import { hexId } from '../../../../adm/etcd/health/report.js'
import { sh } from '../../../../base/shell-word.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import type { Finding } from '../../../findings/check.js'
import { componentSubject, etcdMemberSubject, oldMemberSubject } from '../../../objects/subject.js'
import type { Hosts } from '../../host.js'
import { listFlag } from '../instances.js'
import { etcdCommands } from './advice.js'
import { type MemberState, mayHaveData, type Roster } from './roster.js'

const advertisedBy = ({ instance }: MemberState): readonly string[] => listFlag(instance, 'initial-advertise-peer-urls')

export function hasWrongPeerUrl(state: MemberState): boolean {
  const advertised = advertisedBy(state)
  const isListed = (url: string): boolean => state.member?.peerUrls.includes(url) !== false || url.includes('$(')
  return advertised.length > 0 && !advertised.some(isListed)
}

/** Returns whether no host can join, because it would look for each started member at a wrong URL. */
export function blocksJoins({ members }: Roster): boolean {
  const started = members.filter(({ member }) => member?.name)
  return started.length > 0 && started.every(hasWrongPeerUrl)
}

export async function wrongPeerUrl(
  hosts: Hosts,
  roster: Roster,
  state: MemberState,
  { id, peerUrls }: EtcdMember,
): Promise<Pick<Finding, 'cause' | 'about' | 'remedy' | 'commands' | 'isRisk'>> {
  const advertised = advertisedBy(state).join(',')
  const unstarted = roster.members.filter(({ member }) => member?.name === '')
  const waiting = blocksJoins(roster) ? [...unstarted, ...roster.outsiders.filter(mayHaveData)] : []
  return {
    cause: `etcd member ${state.name} is registered with the peer URL ${peerUrls.join(',')}, but listens at ${advertised}`,
    about: [etcdMemberSubject(state.name), ...waiting.flatMap(({ name }) => [oldMemberSubject(name), componentSubject('etcd', name)])],
    remedy: `Update the peer URL of the member.${waiting.length > 0 ? ' No host can join before that. Then run the doctor again.' : ''}`,
    commands: await etcdCommands(hosts, { etcdctl: sh`member update ${hexId(id)} --peer-urls=${advertised}`, needsSnapshot: true }),
    // The only member of a cluster has no peers yet.
    ...(roster.members.length === 1 && waiting.length === 0 ? { isRisk: true } : {}),
  }
}
