/** Reports a split of etcd, and the hosts whose data does not belong to the current cluster. */
import { hexId } from '../../../../adm/etcd/health/report.js'
import { splitText } from '../../../../adm/etcd/health/text.js'
import { sh } from '../../../../base/shell-word.js'
import type { Advice, Finding } from '../../../findings/check.js'
import {
  componentSubject,
  etcdMemberSubject,
  machineSubject,
  oldMemberSubject,
  processSubject,
  type Subject,
} from '../../../objects/subject.js'
import type { Hosts } from '../../host.js'
import { listFlag } from '../instances.js'
import { addressOf } from '../urls.js'
import { fenceChoice } from './fence-choice.js'
import { blocksJoins } from './peer-url.js'
import { rejoinAdvice, rejoinScript, rejoinUrl } from './rejoin.js'
import { hasYielded, type MemberState, mayHaveData, namesOf, type Place, type Roster, wasRejected, workingMembers } from './roster.js'
import { hasKey, kubeadmConfigKey } from './survey.js'

export async function outsiderFindings(hosts: Hosts, roster: Roster): Promise<readonly Finding[]> {
  const { outsiders, split } = roster
  if (outsiders.some(({ standing }) => standing === 'rival')) return [undecidedSplit(roster)]
  const strays = outsiders.filter(({ standing }) => standing === 'stray')
  const unlisted = outsiders.filter(
    (place) => place.standing === 'removed' || (!place.standing && mayHaveData(place) && !isFailedJoin(roster, place)),
  )
  const old = [
    ...outsiders.filter(({ standing }) => standing === 'replaced'),
    ...(unlisted.length > 0 && !hosts.storeAnswers && (await isEstablished(roster)) ? unlisted : []),
  ]
  const findings = await Promise.all([
    ...strays.map((place) => strayMember(hosts, place)),
    ...(old.length > 0 ? [oldMembers(hosts, roster, old)] : []),
  ])
  return findings.map((finding) => (split.length > 0 ? { ...finding, isFirst: true } : finding))
}

/** A host whose member was added but never started has a problem of its own, unless a recovery explains why it left. */
function isFailedJoin(roster: Roster, place: Place): boolean {
  const wasRecovered = roster.members.some(({ answer }) => answer?.lineage?.recovery)
  const hasOldCluster = roster.outsiders.some(({ standing }) => standing === 'replaced')
  return !wasRecovered && !hasOldCluster && unfinishedRejoin(roster, place) !== undefined
}

/** A first member that has lost its data also lists only itself. The other hosts then have the only data, and must not give it up. */
async function isEstablished({ members }: Roster): Promise<boolean> {
  const [{ answer, instance } = {}] = members
  if (members.length > 1 || answer?.lineage?.recovery) return true
  return instance !== undefined && hasKey(instance, kubeadmConfigKey)
}

const subjectsOf = ({ name }: Place): readonly Subject[] => [oldMemberSubject(name), etcdMemberSubject(name), machineSubject(name)]

function clusterEvidence({ split, clusterId, members }: Roster): readonly string[] {
  if (split.length === 0) return clusterId === undefined ? [] : [`the cluster with the ID ${clusterId} lists only ${namesOf(members)}`]
  return split.map(
    ({ clusterId: id, nodes, hasLeader }) => `the cluster on ${nodes.join(', ')} has the ID ${id} and ${hasLeader ? 'a' : 'no'} leader`,
  )
}

/** It has no commands, because each side can have writes that the other lacks. */
function undecidedSplit(roster: Roster): Finding {
  return {
    cause: splitText(roster.split),
    about: [processSubject('store'), ...roster.outsiders.flatMap(subjectsOf)],
    evidence: clusterEvidence(roster),
    remedy:
      'Nothing shows which cluster has the right data. Save a snapshot of each, and choose one. On each host of the other, run `quorate etcd rejoin --endpoints URL` with the URL of a member that you keep (docs/hosts/etcd.md).',
    isClusterWide: true,
    isFirst: true,
  }
}

async function strayMember(hosts: Hosts, { name, answer, instance }: Place): Promise<Finding> {
  const { remedy, scripts = [] } = await rejoinAdvice(hosts, instance)
  return {
    cause: `etcd on ${name} runs a separate cluster with the cluster ID ${hexId(answer?.status?.clusterId ?? '0')}, because its data directory was emptied or replaced`,
    about: [etcdMemberSubject(name)],
    // A manifest that names the wrong directory has a better fix.
    because: [componentSubject('etcd', name)],
    evidence: [],
    remedy,
    commands: scripts.flatMap((script) => instance?.view.command(script) ?? []),
    isClusterWide: true,
  }
}

const repairFirst = 'Repair the current etcd cluster first. Then run the doctor again for the commands that rejoin these hosts.'

async function oldMembers(hosts: Hosts, roster: Roster, old: readonly Place[]): Promise<Finding> {
  const isReplaced = old.some(({ standing }) => standing === 'replaced')
  const problem = isReplaced
    ? whyFenced(roster, old)
    : `etcd no longer lists ${namesOf(old)} as ${old.length === 1 ? 'a member' : 'members'}, as after a restore or a recovery`
  const unfinished = old.flatMap((place) => unfinishedRejoin(roster, place) ?? [])
  const shared = {
    cause: isReplaced && roster.split.length > 0 ? `${splitText(roster.split)}: ${problem}` : problem,
    about: [...old.flatMap(subjectsOf), ...unfinished.map(({ name }) => oldMemberSubject(name))],
    evidence: clusterEvidence(roster),
    isClusterWide: true as const,
  }
  const choice = await fenceChoice(hosts)
  if (choice)
    return {
      ...shared,
      cause: `${shared.cause}, but ${choice.why}`,
      about: [processSubject('store'), ...shared.about],
      evidence: [...shared.evidence, ...choice.evidence],
      remedy: choice.remedy,
      isFirst: true,
    }
  if (blocksJoins(roster))
    return {
      ...shared,
      // The host may never have been a member.
      ...(isReplaced ? {} : { cause: `${namesOf(old)} cannot join the etcd cluster` }),
      because: old.map(({ name }) => oldMemberSubject(name)),
      remedy: repairFirst,
    }
  if (workingMembers(roster).length > 0) return { ...shared, ...(await rejoinSequence(hosts, roster, old)) }
  return { ...shared, because: [processSubject('store')], remedy: repairFirst }
}

function whyFenced(roster: Roster, old: readonly Place[]): string {
  if (old.every((place) => hasYielded(roster, place)))
    return `the restored data on ${namesOf(old)} is fenced in favor of the running cluster`
  const action = old.some((place) => wasRejected(roster, place)) ? 'quorate etcd unfence has rejected' : 'a recovery has replaced'
  return `${action} the etcd cluster of ${namesOf(old)}`
}

/** Returns the member that an interrupted rejoin of this host has added. */
function unfinishedRejoin({ members }: Roster, { instance, host }: Place): MemberState | undefined {
  const isOwn = (url: string): boolean =>
    instance ? listFlag(instance, 'initial-advertise-peer-urls').includes(url) : addressOf(url)?.host === host?.address
  return members.find(({ member }) => member?.name === '' && member.peerUrls.some(isOwn))
}

async function rejoinSequence(hosts: Hosts, roster: Roster, old: readonly Place[]): Promise<Advice> {
  // etcd accepts one learner at a time. A host starts only after the running ones have left, so that it cannot give them a quorum.
  const turnOf = (place: Place): number => (unfinishedRejoin(roster, place) ? 0 : place.instance ? 1 : 2)
  const steps = await Promise.all(old.toSorted((a, b) => turnOf(a) - turnOf(b)).map((place) => rejoinSteps(hosts, roster, place)))
  const healing = hosts.hosts.flatMap(({ isolation }) => (isolation?.how === 'partitioned' ? isolation.undoCommand : []))
  const elsewhere = steps.some(({ length }) => length === 0) ? ' For a host that has no command here, see docs/hosts/etcd.md.' : ''
  const restored = old.find((place) => hasYielded(roster, place))
  const advice = restored
    ? `To replace the running cluster with the restored data, which leaves its later writes behind, run \`quorate etcd unfence\` on ${restored.name}. Otherwise, rejoin one host at a time, which sets its data aside.`
    : 'Rejoin one host at a time, which sets its old data aside. Old members that start together form a second cluster.'
  return {
    remedy: advice + elsewhere,
    commands: [...new Set(healing), ...steps.flat()],
  }
}

async function rejoinSteps(hosts: Hosts, roster: Roster, { name, host, instance }: Place): Promise<readonly string[]> {
  const url = rejoinUrl(workingMembers(roster))
  if (hosts.cluster === undefined || hosts.storeAnswers || !host || url === undefined)
    return instance ? ((await rejoinAdvice(hosts, instance)).scripts ?? []).map(instance.view.command) : []
  const wake = host.isOn ? (host.isolation?.how === 'paused' ? host.isolation.undoCommand : undefined) : host.startCommand
  // `start` fails for a host that is fenced, but leaves it running. Every host of a lab has Quorate, whichever etcd it runs.
  return [...(wake ? [`(${wake} || true)`] : []), sh`quorate ssh ${name} -c ${hosts.cluster} -- ${rejoinScript(url)}`]
}
