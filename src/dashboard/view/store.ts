/** The members of the store, from their own reports or from their mirror pods. */
import { alarmText, splitText } from '../../adm/etcd/health/text.js'
import { type StoreMember, storeStatusOf, votersOf } from '../../local/status/store-status.js'
import type { ComponentView, MemberView, NodeView, StoreView } from '../model.js'
import type { HostReadings } from '../observe/host-poller.js'

/** An election takes one to two seconds. Members that have a majority but no leader for longer than this are unhealthy. */
const electionMsMax = 6_000

/** `isElecting` means that a majority of the members respond, but none of them leads. */
export function hostedStore(
  { storeKind: kind, members, reports, powerOf }: HostReadings,
  nodes: ReadonlyMap<string, NodeView>,
  electionMs: number,
): { readonly store: StoreView; readonly isElecting: boolean } {
  if (kind === 'embedded') {
    const member = (name: string): MemberView => ({
      name,
      role: powerOf(name) === 'on' ? 'member' : 'down',
      isHealthy: powerOf(name) === 'on',
      isVoter: true,
    })
    return { store: { kind, members: members.map(member) }, isElecting: false }
  }
  const status = storeStatusOf(
    kind,
    members.map((node) => reports.get(node) ?? { node, url: '', healthy: false }),
  )
  const { quorum, clusterId, split, alarms } = status
  const voters = votersOf(status)
  const sideOf = ({ name }: StoreMember): number | undefined => nodes.get(name)?.partition
  const isIsolated = (member: StoreMember): boolean =>
    sideOf(member) !== undefined && voters.filter((other) => sideOf(other) === sideOf(member)).length < quorum
  const connected = voters.filter((member) => member.term !== undefined && member.clusterId === clusterId && !isIsolated(member))
  // A leader without a majority claims its role until its election timeout, which the timeline must not wait for.
  const leader = connected.length < quorum ? undefined : connected.find((member) => member.leader)
  const isElecting = leader === undefined && connected.length >= quorum
  const stateOf = (member: StoreMember): Omit<MemberView, 'name' | 'isVoter'> => {
    const { healthy, membership, replaced, term, index = 0 } = member
    if (replaced) return { role: 'replaced', isHealthy: false }
    if (membership === 'none' || (member.clusterId ?? clusterId) !== clusterId) return { role: 'outsider', isHealthy: false }
    if (term === undefined) return { role: 'down', isHealthy: false }
    const lag = leader?.index === undefined ? undefined : Math.max(0, leader.index - index)
    if (isIsolated(member)) return { role: 'isolated', isHealthy: false, term, lag }
    if (membership === 'learner') return { role: 'learner', isHealthy: healthy, term, lag }
    if (leader === undefined) return { role: 'leaderless', isHealthy: isElecting && electionMs < electionMsMax, term }
    // Reports arrive one by one, so a member's last one can be from the election that the leader's has already ended.
    const isHealthy = healthy || voters.filter((each) => each.healthy).length < quorum
    return { role: member === leader ? 'leader' : healthy ? 'follower' : 'leaderless', isHealthy, term, lag }
  }
  const store: StoreView = {
    kind,
    members: status.members.map((member) => ({ name: member.name, isVoter: voters.includes(member), ...stateOf(member) })),
    split: split.length > 0 ? splitText(split) : undefined,
    alarms: alarms.length > 0 ? alarmText(alarms) : undefined,
  }
  return { store, isElecting }
}

export function mirroredStore(components: readonly ComponentView[]): StoreView {
  const members = components.filter(({ name }) => name === 'etcd')
  const hasApiServer = (node: string): boolean => components.some((each) => each.name === 'kube-apiserver' && each.node === node)
  return {
    kind: members.length > 0 && members.every(({ node }) => hasApiServer(node)) ? 'stacked' : 'external',
    members: members.map(({ node, ready }) => ({ name: node, role: ready ? 'member' : 'down', isHealthy: ready, isVoter: true })),
  }
}

export function leaderOf({ members }: StoreView): MemberView | undefined {
  return members.find(({ role }) => role === 'leader')
}
