/** Matches the health of etcd with the hosts of its members. */
import type { Standing } from '../../../../adm/etcd/health/clusters.js'
import { type EtcdHealth, etcdHealthOf } from '../../../../adm/etcd/health/health.js'
import { reportName, viewsOf } from '../../../../adm/etcd/health/report.js'
import { QuorateError } from '../../../../base/errors.js'
import { type Cluster, reinstatementOf } from '../../../../storage/etcd/fence/cluster-views.js'
import { replacementOf } from '../../../../storage/etcd/fence/succession.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import { perRun } from '../../../snapshot/per-run.js'
import type { Host, Hosts } from '../../host.js'
import { allInstances, type Instance, listFlag } from '../instances.js'
import type { EtcdAnswer } from './answer.js'
import { etcdAnswers } from './survey.js'

/** A place where a member runs or should run. */
export interface Place {
  /** The name of the host if that is known. */
  readonly name: string
  readonly answer?: EtcdAnswer | undefined
  readonly host?: Host | undefined
  readonly instance?: Instance | undefined
  /** Set if another cluster than the current one responds there. */
  readonly standing?: Standing | undefined
}

export interface MemberState extends Place {
  /** Absent if no member responds, so that the list of members is unknown. */
  readonly member?: EtcdMember | undefined
  readonly healthy: boolean
}

export interface Roster extends Omit<EtcdHealth, 'members' | 'outsiders'> {
  readonly members: readonly MemberState[]
  readonly outsiders: readonly Place[]
}

export const etcdRoster = perRun(async (hosts: Hosts): Promise<Roster> => {
  const [answers, instances] = await Promise.all([etcdAnswers(hosts), allInstances(hosts)])
  const instanceOn = (node?: string): Instance | undefined =>
    instances.find(({ component, host }) => component === 'etcd' && host.node === node)
  const silent = hosts.hosts.filter((host) => shouldRunEtcd(host) && !answers.some(({ node }) => node === host.node))
  const health = etcdHealthOf<EtcdAnswer>([
    ...answers.map((answer) => ({ ...answer, aliases: aliasesOf(instanceOn(answer.node)) })),
    ...silent.map(({ node }) => ({ node, url: '' })),
  ])
  const placeOf = (name: string, answer: EtcdAnswer | undefined): Place => ({
    name,
    answer,
    host: hosts.hosts.find(({ node }) => node === name),
    instance: instanceOn(name),
    standing: health.outsiders.find(({ report }) => report === answer)?.standing,
  })
  const members = health.members.map(({ name, report, member, healthy }) => ({ ...placeOf(name, report), member, healthy }))
  const outsiders = health.outsiders.map(
    ({ report }) => members.find(({ answer }) => answer === report) ?? placeOf(reportName(report), report),
  )
  // A member whose manifest is missing is queried from another host, so its own host has a second, silent report.
  return {
    ...health,
    members,
    outsiders: outsiders.filter(({ name, standing }) => standing || !members.some((each) => each.name === name)),
  }
})

const shouldRunEtcd = ({ role, components }: Host): boolean => role === 'etcd' || components.some(({ name }) => name === 'etcd')

/** A host that is visible without etcd's manifest has been reset, or has not joined yet. */
export const mayHaveData = ({ host, instance }: Place): boolean => host !== undefined && (instance !== undefined || !host.view)

export const namesOf = (places: readonly Place[]): string => places.map(({ name }) => name).join(', ')

/** Returns the views of the members that respond at these places, for the fence's rules. */
export const viewsAt = (places: readonly Place[]): Cluster => viewsOf(places.flatMap(({ answer }) => answer ?? []))

/** Returns whether the operator has kept the current cluster, and rejected the one at this place, with `quorate etcd unfence`. */
export function wasRejected({ members }: Roster, { answer }: Place): boolean {
  const rejected = reinstatementOf(viewsAt(members.filter(({ standing }) => !standing)))?.replaced ?? []
  return rejected.some((clusterId) => clusterId === answer?.status?.clusterId)
}

/** Returns whether the place has restored data that no operator chose, and gives way to the cluster that kept its quorum. */
export function hasYielded({ members, outsiders }: Roster, { answer }: Place): boolean {
  const views = viewsAt([...new Set<Place>([...members, ...outsiders])])
  return answer?.status !== undefined && replacementOf(answer.status.clusterId, views)?.hasYielded === true
}

const aliasesOf = (etcd: Instance | undefined): readonly string[] =>
  ['name', 'advertise-client-urls', 'initial-advertise-peer-urls'].flatMap((flag) => listFlag(etcd, flag))

/** Throws EtcdUnreachable if no member responds and the reason does not show that they are down. */
export function requireAnswer(answers: readonly EtcdAnswer[]): void {
  const unknown = answers.find(({ isUnknown }) => isUnknown)
  if (unknown && !answers.some(({ status }) => status))
    throw new QuorateError('EtcdUnreachable', `cannot query etcd at ${unknown.url}: ${unknown.problem}`)
}

/** Returns the voting members of the current cluster that have a leader. Commands that change etcd must go only to these. */
export const workingMembers = ({ members }: Roster): readonly MemberState[] =>
  members.filter(({ healthy, member }) => healthy && !member?.isLearner)
