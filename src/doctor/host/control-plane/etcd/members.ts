/** Reports etcd members that are down, stale, wrongly registered or part of another cluster, and the loss of quorum. */
import { hexId } from '../../../../adm/etcd/health/report.js'
import { runningMembersText } from '../../../../adm/etcd/health/text.js'
import { sh } from '../../../../base/shell-word.js'
import type { Check, Finding } from '../../../findings/check.js'
import { componentSubject, etcdMemberSubject, machineSubject, processSubject, type Subject } from '../../../objects/subject.js'
import type { Hosts } from '../../host.js'
import { unlessPartial } from '../../per-host.js'
import { failedRead } from '../../view.js'
import { etcdCommands } from './advice.js'
import { memberDown } from './member-down.js'
import { outsiderFindings } from './outsiders.js'
import { hasWrongPeerUrl, wrongPeerUrl } from './peer-url.js'
import { recoveryAdvice } from './recovery.js'
import { etcdRoster, type MemberState, requireAnswer, type Roster } from './roster.js'
import { hasServingApi } from './serving-api.js'
import { etcdAnswers } from './survey.js'

export const etcdMembers: Check<Hosts> = {
  id: 'etcd-members',
  area: 'control-plane',
  title: 'an etcd cluster that is split or without quorum, and members that are down, stale or left out by a recovery',
  explanation: {
    reads: 'The etcd manifests and the status of each member.',
    manually: 'Check that all members respond, and that they report the same cluster ID and leader.',
    commands: ['etcdctl endpoint status --cluster -w table'],
  },
  async run(hosts) {
    const roster = await etcdRoster(hosts)
    const { members: states, quorum } = roster
    // The shared-parts check covers the embedded store.
    if (states.some(({ name }) => name === 'store')) return []
    if (!states.some(isKnownToFail)) requireAnswer(await etcdAnswers(hosts))
    const voters = votersAmong(states)
    // A leader proves a quorum, even if the doctor cannot reach a majority.
    const hasQuorum =
      roster.leader !== undefined ||
      (hosts.api !== undefined && !voters.some(({ answer }) => answer?.status)) ||
      voters.some((state) => state.answer?.isUnknown && !isKnownToFail(state)) ||
      // After a split, an API server can use the other cluster.
      (roster.split.length === 0 && (await hasServingApi(hosts)))
    const down = states.filter((state) => !state.answer?.status && (!state.answer?.isUnknown || isKnownToFail(state)))
    // Without a quorum, a member that has restarted does not respond although nothing is wrong with it.
    const stopped = down.filter((state) => !componentOf(state)?.isRunning)
    const isExplained = !hasQuorum && voters.length - stopped.length < quorum.needed
    const failed = isExplained ? stopped : down
    const findings = await Promise.all(
      states.map((state) =>
        failed.includes(state) ? memberDown(hosts, state, states, hasQuorum) : memberProblem(hosts, roster, state, hasQuorum),
      ),
    )
    const lost = hasQuorum || voters.length < 2 ? [] : [await quorumLost(hosts, states, failed, quorum.needed)]
    const unknown = states.filter((state) => state.answer?.isUnknown && !isKnownToFail(state))
    return unlessPartial(
      [
        ...(await outsiderFindings(hosts, roster)),
        ...findings.flat(),
        ...lost,
        ...states.filter(({ answer }) => answer?.isSlow).map(slowMember),
      ],
      unknown.map(({ name, answer }) => failedRead(`cannot query etcd member ${name}: ${answer?.problem}`)),
    )
  },
}

const votersAmong = (states: readonly MemberState[]): MemberState[] => states.filter(({ member }) => !member?.isLearner)
const componentOf = ({ host }: MemberState) => host?.components.find(({ name }) => name === 'etcd')
const isKnownToFail = (state: MemberState): boolean => componentOf(state)?.isServing === false

const isolationOf = ({ name, host }: MemberState): readonly Subject[] => (host?.isolation ? [machineSubject(name)] : [])

function slowMember({ name }: MemberState): Finding {
  return {
    cause: `etcd member ${name} responds slowly`,
    about: [etcdMemberSubject(name)],
    evidence: ['a request for its status timed out, and succeeded with a longer time limit'],
    remedy: 'Check the load on the disk, the CPUs and the network of its host.',
    isObservation: true,
  }
}

async function quorumLost(hosts: Hosts, states: readonly MemberState[], failed: readonly MemberState[], needed: number): Promise<Finding> {
  const voters = votersAmong(states)
  const down = voters.filter((state) => failed.includes(state) || state.standing)
  const up = voters.filter((state) => !down.includes(state))
  const shared = {
    about: [processSubject('store')],
    isClusterWide: true as const,
    evidence: up.map(({ name }) => `member ${name} has no leader`),
  }
  if (up.length >= needed)
    return {
      ...shared,
      cause: `etcd has no quorum, because its members ${up.map(({ name }) => name).join(', ')} are running but cannot reach each other`,
      because: voters.flatMap((state) => [etcdMemberSubject(state.name), componentSubject('etcd', state.name), ...isolationOf(state)]),
      remedy: 'Check that the network and any firewall allow connections between their peer URLs.',
    }
  return {
    ...shared,
    cause: `etcd has lost quorum (${runningMembersText(up.length, voters.length, needed)})`,
    because: down.map(({ name }) => etcdMemberSubject(name)),
    remedy: await recoveryAdvice(hosts, states),
    isJoint: true,
  }
}

async function memberProblem(hosts: Hosts, roster: Roster, state: MemberState, hasQuorum: boolean): Promise<Finding[]> {
  const { name, member, answer } = state
  if (!answer?.status || state.standing) return []
  const shared = { about: [etcdMemberSubject(name)], because: [componentSubject('etcd', name), ...isolationOf(state)], evidence: [] }
  if (!member || !hasQuorum) return []
  const id = hexId(member.id)
  if (hasWrongPeerUrl(state)) return [{ ...shared, ...(await wrongPeerUrl(hosts, roster, state, member)) }]
  if (!state.healthy)
    return [
      {
        ...shared,
        cause: `etcd member ${name} is running but has no leader, because it cannot reach the other members`,
        remedy: `Check that the network and any firewall allow connections to and from ${member.peerUrls.join(',')}.`,
      },
    ]
  if (!member.isLearner) return []
  return [
    {
      ...shared,
      cause: `etcd member ${name} is still a learner, so it does not count toward the quorum`,
      remedy: 'Unless its node is joining now, promote the member.',
      commands: await etcdCommands(hosts, { quorate: sh`member promote ${id}`, etcdctl: sh`member promote ${id}` }),
      isRisk: true,
    },
  ]
}
