/**
 * Decides what etcd needs before a host is deleted. Only a cluster with a quorum has a current member list, so only such a cluster can
 * show that a host which may hold a member is not needed.
 */
import { QuorateError } from '../../../../base/errors.js'
import { quorumOf } from '../../../../base/quorum.js'
import type { EtcdView, HostReport } from './host-report.js'

export interface MemberRemoval {
  readonly memberId: string
  /** The host on which to run the removal. */
  readonly through: string
}

type ViewReport = HostReport & { readonly view: EtcdView }
/** Returns a Quorate command for the lab, as the user would type it. */
type CommandOf = (words: string) => string

/** Returns the members to remove first. Throws QuorateError if deleting the host can cost a cluster its quorum or its only member. */
export function planRemoval(target: HostReport, others: readonly HostReport[], command: CommandOf): MemberRemoval[] {
  // The target comes last, because a member that removes itself cannot respond.
  const running = [...others, target].filter((report): report is ViewReport => report.view?.hasQuorum === true)
  const clusters = running.filter(({ view }, at) => running.findIndex((each) => each.view.clusterId === view.clusterId) === at)
  const doubts = target.hasMember === false ? [] : doubtsAbout(target, others, clusters)
  if (doubts.length > 0)
    throw new QuorateError('NoQuorum', `cannot remove ${target.host}, because it may hold an etcd member: ${describe(doubts)}`, {
      remedy: `Nothing was changed. Start or reconnect the hosts, or run \`${command('etcd recover')}\` if most members are lost. If you no longer need this host's data, reset the host first.`,
    })
  return clusters.flatMap(({ host: through, view }) => {
    const own = view.members.filter(({ host }) => host === target.host)
    const isSeparate = through === target.host && own.length === view.members.length && clusters.length > 1
    if (own.length === 0 || isSeparate) return []
    checkRemaining(target.host, view, command)
    return own.map(({ id }) => ({ memberId: id, through }))
  })
}

/** Returns the reports that leave open whether a cluster without a quorum needs the target. */
function doubtsAbout(target: HostReport, others: readonly HostReport[], clusters: readonly ViewReport[]): HostReport[] {
  const all = [target, ...others]
  // A host that is off in a lab of empty hosts has nothing that another host could need.
  if (clusters.length === 0) return target.hasMember || others.some(isInUse) ? all.filter(({ view, problem }) => view ?? problem) : []
  const isCounted = (name: string): boolean => clusters.some(({ view }) => lists(view, name))
  return all.filter(({ host, view, hasMember }) => {
    if (isCounted(host)) return false
    // An outdated list still shares a host with the cluster that has replaced it.
    if (view) return lists(view, target.host) && !view.members.some((member) => isCounted(member.host))
    return hasMember && host !== target.host && !isCounted(target.host)
  })
}

function isInUse({ isNode, view, problem }: HostReport): boolean {
  return Boolean(isNode || view || problem)
}

function lists({ members }: EtcdView, name: string): boolean {
  return members.some(({ host }) => host === name)
}

function describe(reports: readonly HostReport[]): string {
  return reports.map(({ host, problem = 'finds no quorum' }) => `${host} ${problem}`).join('; ')
}

function checkRemaining(target: string, { members }: EtcdView, command: CommandOf): void {
  const voters = members.filter(({ host, isVoter }) => isVoter && host !== target)
  if (voters.length === 0)
    throw new QuorateError('MemberNeeded', `cannot remove ${target}: it has the only voting etcd member`, {
      remedy: "Join another member first. If you no longer need the cluster's data, reset the host first.",
    })
  const unhealthy = voters.filter(({ isHealthy }) => !isHealthy).map(({ host, id }) => host || id)
  if (voters.length - unhealthy.length < quorumOf(voters.length))
    throw new QuorateError(
      'MemberNeeded',
      `cannot remove ${target}: etcd would lose its quorum. Unhealthy members: ${unhealthy.join(', ')}`,
      {
        remedy: `Nothing was changed. Start, reconnect or remove those members first. \`${command('status')}\` shows their hosts.`,
      },
    )
}
