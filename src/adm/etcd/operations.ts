/** The maintenance operations on the current etcd cluster: defragmentation, leadership transfer, alarms and membership changes. */
import { QuorateError } from '../../base/errors.js'
import { poll } from '../../base/poll.js'
import { type MemberAlarm, describeMemberError } from '../../storage/etcd/member-client.js'
import type { EtcdMember, EtcdMembers } from '../../storage/etcd/members.js'
import { clusterStateOf, currentState, type ListedMember } from './cluster-state.js'
import { clusterToUse, findAfterElection } from './current-cluster.js'
import { activeAlarms } from './health/health.js'
import { hexId } from './health/report.js'
import { errorAt, ioOf, type SurveyOptions, withMember } from './survey.js'

/**
 * Defragments one member at a time, and the leader last, because a member blocks during defragmentation. Calls `done` for each, and returns
 * the number of failures. During a NOSPACE alarm, it compacts first. The API servers cannot, because they coordinate compaction with a
 * write.
 */
export async function defragment(
  options: SurveyOptions,
  done: (member: string, outcome: { beforeBytes: number; afterBytes: number } | { fault: string }) => void,
  { compacts = false }: { compacts?: boolean } = {},
): Promise<number> {
  const { members, alarms } = await currentState(options)
  const isFull = alarms.some(({ alarm }) => alarm === 'NOSPACE')
  const present = Math.max(...members.map(({ contact }) => contact?.status?.revision ?? 0))
  const order = members.filter(({ name }) => name !== '').toSorted(leaderLast)
  let failures = 0
  for (const [at, { name, contact, fault }] of order.entries()) {
    try {
      if (!contact?.status) throw new Error(fault)
      const afterBytes = await withMember(contact.url, options, async (client) => {
        // A member waits only for a compaction that was sent to it, and a revision can be compacted only once. Each member therefore gets
        // its own revision.
        if (isFull || compacts) await client.compact(present - (order.length - 1 - at))
        await client.defragment()
        return (await client.status()).dbSizeBytes
      })
      done(name, { beforeBytes: contact.status.dbSizeBytes, afterBytes })
    } catch (error) {
      failures++
      done(name, { fault: describeMemberError(error) })
    }
  }
  return failures
}

function leaderLast(a: ListedMember, b: ListedMember): number {
  return Number(a.role === 'leader') - Number(b.role === 'leader')
}

/** Transfers leadership to the member with this name or ID, or else to the follower with the least lag. Returns both leaders' names. */
export async function moveLeader(target: string | undefined, options: SurveyOptions): Promise<{ from: string; to: string }> {
  const { members, quorum } = await currentState(options)
  const leader = members.find(({ role }) => role === 'leader')
  if (!leader?.contact) throw noLeader(quorum.margin)
  const followers = members.filter(({ role, healthy }) => role === 'follower' && healthy)
  const wanted = target === undefined ? undefined : findMember(listOf(members), target)
  const next = wanted ? members.find(({ member }) => member === wanted) : followers.toSorted((a, b) => (a.lag ?? 0) - (b.lag ?? 0))[0]
  if (next === leader) return { from: leader.name, to: leader.name }
  if (members.length === 1) throw new QuorateError('NoFollower', `cannot transfer leadership: ${leader.name} is the only member`)
  if (!next || !followers.includes(next))
    throw new QuorateError(
      'NoFollower',
      `cannot transfer leadership${next ? ` to ${next.name}` : ''}: the new leader must be a healthy voting member`,
      {
        remedy: 'Run "quorate etcd status" to check the members.',
      },
    )
  await withMember(leader.contact.url, options, (client) => client.moveLeader(next.member.id))
  return { from: leader.name, to: next.name }
}

function noLeader(margin: number): QuorateError {
  return new QuorateError('NoQuorum', `etcd has no leader${margin < 0 ? ' because it has lost quorum' : ' at the moment'}`, {
    remedy: 'Run "quorate etcd status" to check the members. If most of them are lost for good, see "quorate etcd recover --help".',
  })
}

/** Disarms all alarms and returns them. etcd raises an alarm again if its cause persists. */
export async function disarm(options: SurveyOptions): Promise<readonly MemberAlarm[]> {
  const { members, quorum } = await currentState(options)
  const alarms = activeAlarms(members.flatMap(({ contact }) => contact ?? []))
  if (alarms.length === 0) return alarms
  // The request goes through Raft, so any healthy voting member can disarm the alarms of all members.
  const urls = workingUrls(members)
  if (urls.length === 0) throw noLeader(quorum.margin)
  const errors: string[] = []
  for (const url of urls) {
    try {
      for (const alarm of alarms) await withMember(url, options, (client) => client.disarm(alarm))
      return alarms
    } catch (error) {
      errors.push(errorAt(url, error))
    }
  }
  throw new QuorateError('EtcdRefused', `cannot disarm the etcd alarms:\n  ${errors.join('\n  ')}`, {
    remedy: 'Run "quorate etcd status" to check the members.',
  })
}

/** Finds a member by name or hexadecimal ID. Throws QuorateError TargetUnknown, which lists the members. */
export function findMember(members: readonly EtcdMember[], target: string): EtcdMember {
  const found = members.filter(({ id, name }) => name === target || hexId(id) === target.toLowerCase())
  if (found.length === 1) return found[0] as EtcdMember
  const known = members.map(({ id, name }) => `${name || 'unstarted'} (${hexId(id)})`).join(', ')
  const isUnknown = found.length === 0
  throw new QuorateError(
    isUnknown ? 'TargetUnknown' : 'TargetAmbiguous',
    `${isUnknown ? 'no' : 'more than one'} etcd member matches "${target}"`,
    { remedy: `Specify the name or ID of one of these members: ${known}.` },
  )
}

function listOf(members: readonly ListedMember[]): EtcdMember[] {
  return members.map(({ member }) => member)
}

/** Returns the URLs of the voting members that have a leader. */
export function workingUrls(members: readonly ListedMember[]): string[] {
  return members.filter(({ healthy, role }) => healthy && role !== 'learner').flatMap(({ contact }) => contact?.url ?? [])
}

/** Runs a membership change in the current cluster. Throws QuorateError NoQuorum if it has none. */
export async function changeMembers<T>(
  options: SurveyOptions,
  change: (members: EtcdMembers, known: readonly EtcdMember[]) => Promise<T>,
): Promise<T> {
  // One lost response must not pass for a lost quorum.
  const polling = { clock: options.clock, timeoutMs: 1_000, intervalMs: 200 }
  const found = await poll(
    polling,
    () => findAfterElection(options),
    ({ kind }) => kind !== 'no-quorum',
  )
  const { members, quorum } = clusterStateOf(clusterToUse(found, options), found)
  if (quorum.margin < 0) throw noLeader(quorum.margin)
  return withMembers(workingUrls(members), options, (client) => change(client, listOf(members)))
}

/** Calls `use` with a client for membership changes through these members, and closes it afterward. */
export async function withMembers<T>(
  urls: readonly string[],
  options: SurveyOptions,
  use: (members: EtcdMembers) => Promise<T>,
): Promise<T> {
  const members = ioOf(options).members(urls)
  try {
    return await use(members)
  } finally {
    members.close()
  }
}
