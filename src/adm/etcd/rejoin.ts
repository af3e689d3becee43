/**
 * Makes the member of this machine a new one of a cluster that runs: after that cluster was restored elsewhere, or when the data of this
 * member is damaged. It follows first, and votes once it has caught up.
 */
import { QuorateError } from '../../base/errors.js'
import { remainingLosses } from '../../base/quorum.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import { clusterStateOf, type EtcdClusterState } from './cluster-state.js'
import { type MemberMachine, memberPlace, setDataAside, setMemberFlags, stopMember } from './member-machine.js'
import { addMember, promoteMember } from './membership.js'
import { changeMembers } from './operations.js'
import { memberClient, surveyMembers, type SurveyOptions } from './survey.js'

/** `timeout`: for each step ("2m0s"). Nothing is changed unless the other members have a quorum. */
export async function rejoinCluster(machine: MemberMachine, timeout: string): Promise<void> {
  const { survey, member, say, clock } = machine
  const { name, peerUrl, clientUrl } = memberPlace(member)
  const others = await otherMembers(survey, clientUrl)
  const options = { ...survey, access: { ...survey.access, endpoints: others } }
  const state = clusterStateOf(await surveyMembers(options))
  assertQuorumWithout(state, clientUrl)
  await changeMembers(options, async (members, known) => {
    // While it still counts: of two members the other one could not do it alone.
    for (const old of known.filter((each) => isOwn(each, peerUrl))) await members.remove(old.id)
    say('[rejoin] Stopping the etcd member and any control plane components on this host')
    await stopMember(machine)
    const aside = setDataAside(machine)
    if (aside.path) say(`[rejoin] Moved the previous etcd data to ${aside.path}`)
    const { own, others: rest } = await addMember(members, peerUrl, { timeout, clock })
    const peers = rest.filter((each) => each.name !== '' && !isOwn(each, peerUrl)).map((each) => `${each.name}=${each.peerUrls[0] ?? ''}`)
    setMemberFlags(machine, { 'initial-cluster': [...peers, `${name}=${peerUrl}`].join(','), 'initial-cluster-state': 'existing' })
    say('[rejoin] Starting etcd as a learner and waiting for its promotion to a voting member')
    await machine.service.start()
    await promoteMember(members, own.id, timeout, clock)
  })
  say(`[rejoin] ${name} has rejoined the etcd cluster`)
}

function isOwn({ peerUrls }: EtcdMember, peerUrl: string): boolean {
  return peerUrls.includes(peerUrl)
}

/** Those of the given endpoints that have a leader, but for the member of this machine. */
async function otherMembers(survey: SurveyOptions, ownUrl: string): Promise<string[]> {
  const clusters = new Map<string, string[]>()
  for (const url of survey.access.endpoints) {
    if (isLocal(url, ownUrl)) continue
    const client = memberClient(url, survey)
    try {
      const { leaderId, clusterId } = await client.status()
      if (leaderId !== '0') clusters.set(clusterId, [...(clusters.get(clusterId) ?? []), url])
    } catch {
      // Whoever does not answer is not asked further; when nobody does, that is said below.
    } finally {
      client.close()
    }
  }
  const found = [...clusters.values()]
  if (found.length === 1) return found[0] as string[]
  throw new QuorateError(
    found.length === 0 ? 'NoQuorum' : 'ClustersDiffer',
    found.length === 0
      ? 'cannot find another etcd member that is reachable and has a leader'
      : `the endpoints belong to different etcd clusters: ${found.map((urls) => urls.join(', ')).join('; ')}`,
    { remedy: 'Specify a member of the cluster to join with --endpoints https://HOST:2379.' },
  )
}

function isLocal(url: string, ownUrl: string): boolean {
  const { hostname } = new URL(url)
  return hostname === new URL(ownUrl).hostname || ['127.0.0.1', '[::1]', 'localhost'].includes(hostname)
}

function assertQuorumWithout({ members }: EtcdClusterState, ownUrl: string): void {
  const others = members.filter(({ endpoints, role }) => role !== 'learner' && !endpoints.includes(ownUrl))
  if (others.length > 0 && remainingLosses(others.length, others.filter(({ healthy }) => healthy).length) >= 0) return
  throw new QuorateError('NoQuorum', 'cannot discard the data of this etcd member: the other members have no quorum without it', {
    remedy: 'Recover another member first. Run "quorate etcd status" to see which members are down.',
  })
}
