/** Matches the members of the etcd cluster with their answers and their hosts. */
import { QuorateError } from '../../../../base/errors.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import type { Host, Hosts } from '../../host.js'
import { allInstances, type Instance } from '../instances.js'
import type { EtcdAnswer, EtcdStatus } from './answer.js'
import { etcdAnswers } from './survey.js'

export interface MemberState {
  /** The name of the member's host if that is known. */
  readonly name: string
  /** Absent if no member responds, so that the list of members is unknown. */
  readonly member?: EtcdMember
  readonly answer?: EtcdAnswer
  readonly host?: Host
  readonly instance?: Instance
  /** Set if the member responds as part of another cluster. */
  readonly isInOtherCluster: boolean
}

/** Returns an ID as etcdctl prints it. */
export const hexId = (decimal: string): string => (/^\d+$/.test(decimal) ? BigInt(decimal).toString(16) : decimal)

/** Throws EtcdUnreachable if no member responds and the reason does not show that they are down. */
export function requireAnswer(answers: readonly EtcdAnswer[]): void {
  const unknown = answers.find(({ isUnknown }) => isUnknown)
  if (unknown && !answers.some(({ status }) => status))
    throw new QuorateError('EtcdUnreachable', `cannot query etcd at ${unknown.url}: ${unknown.problem}`)
}

/** Two members agree if they have the same cluster ID and list each other. A first member that restarts without data keeps both IDs. */
const agree = (a: EtcdStatus, b: EtcdStatus): boolean =>
  a.clusterId === b.clusterId &&
  [
    [a, b],
    [b, a],
  ].every(([one, other]) => one?.members.length === 0 || one?.members.some(({ id }) => id === other?.memberId))

/** Returns the members of the cluster to which most answers belong, and each host that runs etcd without being one of them. */
export async function memberStates(hosts: Hosts): Promise<readonly MemberState[]> {
  const [answers, instances] = await Promise.all([etcdAnswers(hosts), allInstances(hosts)])
  const statuses = answers.flatMap(({ status }) => status ?? [])
  const support = (status: EtcdStatus) => statuses.filter((other) => agree(status, other)).length
  const [main] = statuses.toSorted((a, b) => support(b) - support(a) || b.members.length - a.members.length)
  const etcds = instances.filter(({ component }) => component === 'etcd')
  const stateOf = (given: string, member?: EtcdMember, found?: EtcdAnswer): MemberState => {
    const name = found?.node ?? etcds.find(({ flags }) => flags.get('name') === given)?.host.node ?? given
    const answer = found ?? answers.find(({ node }) => node === name)
    const isInOtherCluster = main !== undefined && answer?.status !== undefined && !agree(main, answer.status)
    const instance = etcds.find(({ host }) => host.node === name)
    return { name, member, answer, host: hosts.hosts.find(({ node }) => node === name), instance, isInOtherCluster }
  }
  const listed = (main?.members ?? []).map((member) => {
    const answer = answers.find(({ url, status }) => status?.memberId === member.id || member.clientUrls.includes(url))
    return stateOf(member.name || hexId(member.id), member, answer)
  })
  const unlisted = answers
    .filter((answer) => !listed.some((each) => each.answer === answer))
    .map((answer) => stateOf(answer.url, undefined, answer))
  if (listed.length > 0) return [...listed, ...unlisted.filter(({ isInOtherCluster }) => isInOtherCluster)]
  const silent = hosts.hosts.filter(
    ({ node, role, components }) =>
      (role === 'etcd' || components.some(({ name }) => name === 'etcd')) && !unlisted.some(({ name }) => name === node),
  )
  return [...unlisted, ...silent.map(({ node }) => stateOf(node))]
}
