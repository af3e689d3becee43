/**
 * Adds the local member to a running cluster as a new member, after a restore on another host or after data corruption. It joins as a
 * learner, and is promoted once it has caught up.
 */
import { parseDurationMs } from '../../base/duration.js'
import { QuorateError } from '../../base/errors.js'
import { pollUntil } from '../../base/poll.js'
import { remainingLosses } from '../../base/quorum.js'
import { scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import { rejoinCommand } from '../../storage/etcd/fence/records.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import { clusterStateOf, type ListedMember } from './cluster-state.js'
import { type Finding, findAfterElection, type FoundCluster, seenText } from './current-cluster.js'
import type { MemberHost } from './member-host.js'
import { addMember, promoteMember, removeMember } from './membership.js'
import { withMembers, workingUrls } from './operations.js'
import { responds } from './survey.js'
import { withdrawRecovery } from './unfence.js'
import { fencedAtEndpoints, respondsAt } from './verdict.js'

const nameAMember = 'Specify a member of the cluster to join with --endpoints https://HOST:2379.'

/** Changes nothing unless the other members have quorum. `timeout`, such as "2m0s", applies to each step. */
export async function rejoinCluster(host: MemberHost, timeout: string): Promise<void> {
  const { survey, name, peerUrl, print } = host
  const { clock } = survey
  const found = await findAfterElection(survey)
  const cluster = clusterToJoin(found, host)
  const { members } = clusterStateOf(cluster, found)
  const others = members.filter(({ member }) => !isOwn(member, peerUrl))
  assertQuorumAmong(others, found)
  await withdrawRecovery(host.storedView(), cluster, survey)
  await withMembers(workingUrls(others), survey, async (client) => {
    // The old member is removed while it still votes. In a cluster of two, the other member has no quorum alone.
    for (const { member } of members) if (isOwn(member, peerUrl)) await removeMember(client, member.id, clock)
    await host.discardData()
    const { own, others: rest } = await addMember(client, peerUrl, { timeout, clock })
    print('Starting etcd as a learner and waiting for its promotion to a voting member')
    await host.startAsLearner([...rest.map((each) => `${each.name}=${each.peerUrls[0]}`), `${name}=${peerUrl}`])
    await promoteMember(client, own.id, timeout, clock)
  })
  await waitUntilServing(host, timeout)
  print(`${name} has rejoined the etcd cluster`)
}

/** A promoted member can still be starting. Until it serves clients, the next host to rejoin cannot count on it for a quorum. */
async function waitUntilServing({ clientUrl, survey }: MemberHost, timeout: string): Promise<void> {
  const polling = { clock: survey.clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: 200 }
  if (await pollUntil(polling, () => responds(clientUrl, survey))) return
  throw new QuorateError(
    'ComponentDown',
    `the etcd member has rejoined, but did not respond at ${clientUrl} within ${scaledDuration(timeout)}`,
    {
      remedy: `Run "quorate etcd status" to check the members. ${slowMachineHint}`,
    },
  )
}

function isOwn({ peerUrls }: EtcdMember, peerUrl: string): boolean {
  return peerUrls.includes(peerUrl)
}

function clusterToJoin(found: Finding, { clientUrl }: MemberHost): FoundCluster {
  const { kind, cluster, scope } = found
  if (found.kind === 'unclear' && found.doubt === 'split')
    throw new QuorateError('ClustersDiffer', `the endpoints belong to different etcd clusters${seenText(found)}`, { remedy: nameAMember })
  const replacement = fencedAtEndpoints(found)[0]?.replacement
  // A user who names a fenced cluster wants its data, so the successor is no substitute.
  const isNamed = kind === 'current' && (!scope.isExplicit || respondsAt(cluster, scope.endpoints))
  if (isNamed) return cluster
  if (!replacement)
    throw new QuorateError('NoQuorum', `cannot find another etcd member that is reachable and has a leader${seenText(found)}`, {
      remedy: nameAMember,
    })
  throw new QuorateError('NoQuorum', `cannot join an etcd cluster that has been replaced by the one at ${replacement.endpoint}`, {
    remedy:
      replacement.endpoint === clientUrl
        ? 'This host has the recovered data. Run "quorate etcd rejoin" on the other hosts instead. To keep their data, see "quorate etcd unfence --help".'
        : `Check that the member there is running, then run "${rejoinCommand(replacement)}".`,
  })
}

function assertQuorumAmong(others: readonly ListedMember[], found: Finding): void {
  const voters = others.filter(({ role }) => role !== 'learner')
  if (remainingLosses(voters.length, workingUrls(voters).length) >= 0) return
  throw new QuorateError(
    'NoQuorum',
    `cannot discard the data of this etcd member: the other members have no quorum without it${seenText(found)}`,
    {
      remedy: 'Recover another member first. Run "quorate etcd status" to see which members are down.',
    },
  )
}
