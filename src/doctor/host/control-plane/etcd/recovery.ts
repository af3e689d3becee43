/** Builds the last step for a lost quorum. It is never among a finding's commands, because only the user knows that a host cannot return. */
import { lostFlag } from '../../../../adm/etcd/lost-hosts.js'
import { sh } from '../../../../base/shell-word.js'
import { matchOf } from '../../../errors/components/messages.js'
import type { Hosts } from '../../host.js'
import { type Instance, logOf } from '../instances.js'
import { addressesOf, addressOf, isLoopback } from '../urls.js'
import type { MemberState } from './roster.js'

export async function recoveryAdvice({ cluster }: Hosts, members: readonly MemberState[]): Promise<string> {
  const how = cluster === undefined ? await commandOnHost(members) : `\`${sh`quorate etcd recover -c ${cluster}`}\``
  return `Only if too few members can return, run ${how}, which can lose the latest writes (docs/hosts/etcd.md).`
}

/** Returns the addresses and ports of the other members that a member fails to connect to. */
export async function unreachablePeers(etcd: Instance): Promise<string[]> {
  const servers = (await logOf(etcd)).flatMap((line) => matchOf('unreachable', line)?.server ?? [])
  return [...new Set(servers)].filter((server) => !isLoopback(addressOf(server)?.host ?? '')).toSorted()
}

async function commandOnHost(members: readonly MemberState[]): Promise<string> {
  const responds = ({ answer, standing }: MemberState): boolean => answer?.status !== undefined && !standing
  const survivor = members.find((state) => responds(state) && !state.member?.isLearner) ?? members.find(({ instance }) => instance)
  if (!survivor) return '`quorate etcd recover` on the host of a surviving member'
  const silent = members.filter((state) => state !== survivor && !responds(state) && state.member?.name !== '')
  // A member that starts without a quorum returns no list, so only its log names the others.
  const peers = !survivor.member && survivor.instance ? addressesOf(await unreachablePeers(survivor.instance)) : []
  const names = new Set([...silent.map(nameForFlag), ...peers.map(({ host }) => host)])
  const flags = names.size > 0 ? ` ${lostFlag([...names].toSorted().map((name) => ({ name })))}` : ''
  return `\`quorate etcd recover${flags}\` on ${survivor.name}`
}

/** A host can have another name than its member. */
function nameForFlag({ name, member, instance }: MemberState): string {
  return member?.name ?? instance?.flags.get('name') ?? name
}
