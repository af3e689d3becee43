/** Explains an etcd member that does not respond. */
import { hexId } from '../../../../adm/etcd/health/report.js'
import { sh } from '../../../../base/shell-word.js'
import { resources } from '../../../../client/resources.js'
import { type Finding, withReason } from '../../../findings/check.js'
import { knownRemedy } from '../../../errors/components/statement.js'
import { isMessage } from '../../../errors/components/messages.js'
import { shownLines, errorLine } from '../../../logs/log-lines.js'
import {
  componentSubject,
  etcdMemberSubject,
  machineSubject,
  nodeSubject,
  oldMemberSubject,
  processSubject,
} from '../../../objects/subject.js'
import type { Hosts } from '../../host.js'
import { ifReadable } from '../../per-host.js'
import { unitOn } from '../../systemd.js'
import { logOf } from '../instances.js'
import { listIfAllowed } from '../rules/rule.js'
import { etcdCommands } from './advice.js'
import { recoveryAdvice, unreachablePeers } from './recovery.js'
import { rejoinAdvice } from './rejoin.js'
import type { MemberState } from './roster.js'

type Explanation = Pick<Finding, 'cause' | 'remedy'> & Partial<Finding>

const recentLines = 20

export async function memberDown(hosts: Hosts, state: MemberState, states: readonly MemberState[], hasQuorum: boolean): Promise<Finding> {
  const { name, answer, host } = state
  const { evidence = [], ...explanation } =
    (hasQuorum ? ((await leftOver(hosts, state, states)) ?? (await outdatedData(hosts, state))) : undefined) ??
    (await notServing(hosts, state, states, hasQuorum))
  return {
    about: [etcdMemberSubject(name), ...(states.length === 1 ? [processSubject('store')] : [])],
    because: [componentSubject('etcd', name), machineSubject(name), oldMemberSubject(name), ...(host ? [] : [nodeSubject(name)])],
    evidence: [...(answer?.problem ? [`${answer.url}: ${answer.problem}`] : []), ...evidence],
    ...explanation,
  }
}

/** Detects a member that a failed join or a removed node has left behind. */
async function leftOver(
  hosts: Hosts,
  { name, member, host, instance }: MemberState,
  states: readonly MemberState[],
): Promise<Explanation | undefined> {
  if (!member) return undefined
  const remove = sh`member remove ${hexId(member.id)}`
  const [listing, removal] = await etcdCommands(
    hosts,
    { quorate: 'members', etcdctl: 'member list -w table' },
    { quorate: remove, etcdctl: remove, needsSnapshot: true },
  )
  const commands = listing && removal ? [listing, { lastResort: removal }] : []
  const harm = member.isLearner ? 'It prevents other nodes from joining.' : 'It counts as a failed member.'
  if (member.name === '')
    return {
      cause: `etcd ${member.isLearner ? 'learner' : 'member'} ${name} was added with the peer URL ${member.peerUrls.join(',')}, but has never started`,
      remedy: `Unless a node is joining now, remove the member. ${harm}`,
      commands,
      confidence: 'likely',
      symptom: 'status',
    }
  if (instance || (host && !host.view)) return undefined
  const nodes = (await listIfAllowed(hosts, resources.nodes)).map(({ metadata }) => metadata.name)
  // The members of external etcd never have Nodes.
  if (nodes.includes(name) || !states.some((other) => nodes.includes(other.name))) return undefined
  return {
    cause: `etcd still lists the member ${name}, which does not respond and whose Node no longer exists`,
    about: [etcdMemberSubject(name), componentSubject('etcd', name)],
    because: [],
    remedy: `Remove the stale member. ${harm}`,
    commands,
  }
}

/** Detects a member that runs with the data of an earlier cluster. It never serves, so only its log shows that. */
async function outdatedData(hosts: Hosts, { name, instance }: MemberState): Promise<Explanation | undefined> {
  if (!instance) return undefined
  // A current member logs the same when an old one contacts it, and may have failed later for another reason.
  const lastLines = (await logOf(instance)).slice(-recentLines)
  if (!lastLines.some((line) => isMessage(line, 'etcdClusterId'))) return undefined
  const { remedy, scripts = [] } = await rejoinAdvice(hosts, instance)
  return {
    cause: `etcd member ${name} has the data of another cluster than the other members, as after the return of an old disk`,
    about: [etcdMemberSubject(name), componentSubject('etcd', name)],
    because: [],
    evidence: shownLines(lastLines),
    remedy,
    commands: scripts.map(instance.view.command),
    confidence: 'likely',
    symptom: 'status',
  }
}

async function notServing(
  hosts: Hosts,
  { name, answer, instance }: MemberState,
  states: readonly MemberState[],
  hasQuorum: boolean,
): Promise<Explanation> {
  if (answer?.startCommand) return { cause: `etcd member ${name} is stopped`, remedy: 'Start the member.', commands: [answer.startCommand] }
  if (!instance)
    return {
      cause: `etcd member ${name} does not respond`,
      remedy: 'Check that etcd runs on its host, that the host is reachable, and that --etcd-servers has the right URL.',
    }
  const { view, manifest } = instance
  const unit = manifest ? undefined : await ifReadable(unitOn(view, 'etcd'))
  if (unit?.isStopped) {
    const unmask = unit.loadState === 'masked' ? ['systemctl unmask etcd'] : []
    const commands = [...unmask, 'systemctl enable --now etcd'].map(view.command)
    return { cause: `etcd.service on ${name} is stopped`, remedy: 'Start the service.', commands }
  }
  const log = await logOf(instance)
  const shared = { evidence: shownLines(log), commands: unit ? [view.command('journalctl -u etcd -n 50 --no-pager')] : [] }
  const error = unit?.isRunning === false ? errorLine(log) : undefined
  if (error)
    return {
      ...shared,
      ...withReason(`etcd.service on ${name} fails`, error),
      remedy: knownRemedy(log, 'etcd') ?? 'Read its journal, and fix the error.',
    }
  // A member that starts without a quorum serves no clients, so only its log names the other members.
  const peers = (await unreachablePeers(instance)).join(', ')
  const cutOff = { ...shared, confidence: 'likely', symptom: 'status' } as const
  if (peers && hasQuorum)
    return {
      ...cutOff,
      cause: `etcd member ${name} does not serve, because it cannot reach the members at ${peers}`,
      remedy: 'Check that the network and any firewall allow connections between the peer URLs.',
    }
  if (peers)
    return {
      ...cutOff,
      cause: `etcd member ${name} has no quorum, because it cannot reach the members at ${peers}`,
      // With several known members, the finding about the lost quorum has the last step.
      remedy: states.length > 1 ? 'Start those members.' : `Start those members. ${await recoveryAdvice(hosts, states)}`,
    }
  const isSlow = log.some((line) => isMessage(line, 'etcdSlow'))
  return {
    ...shared,
    cause: `etcd member ${name} does not respond${isSlow ? ' in time, and its log reports slow requests' : ''}`,
    remedy: isSlow ? 'Check the load on the disk and the CPUs of its host.' : 'Read its log.',
  }
}
