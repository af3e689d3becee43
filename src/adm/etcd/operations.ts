/** The maintenance operations on an etcd cluster: snapshots, defragmentation, leadership transfer and membership changes. */
import { randomBytes } from 'node:crypto'
import { closeSync, fsyncSync, openSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { silentLogger } from '../../base/logger.js'
import { renameSync, rmSync } from '../../base/node/busy-files.js'
import { syncDirectory } from '../../base/node/files.js'
import { type MemberAlarm, describeMemberError } from '../../storage/etcd/member-client.js'
import { type EtcdMember, type EtcdMembers, etcdMembers } from '../../storage/etcd/members.js'
import { readSnapshot, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { activeAlarms, clusterStateOf, hexId, type MemberResponse, type MemberState } from './cluster-state.js'
import { errorAt, memberClient, surveyMembers, type SurveyOptions } from './survey.js'

export interface SavedSnapshot extends SnapshotInfo {
  readonly member: string
  /** False if the snapshot was taken without quorum, so that it may lack the latest writes. */
  readonly hasQuorum: boolean
}

/**
 * Atomically saves one member's database to a file, and verifies it. Among the up-to-date members, it prefers a follower to avoid loading
 * the leader.
 */
export async function saveSnapshot(path: string, options: SurveyOptions): Promise<SavedSnapshot> {
  const state = clusterStateOf(await surveyMembers(options))
  const order = { follower: 0, learner: 2, leader: 1, unknown: 3 }
  const best = state.members
    .filter(({ raftIndex }) => raftIndex !== undefined)
    .toSorted((a, b) => Number(b.healthy) - Number(a.healthy) || (a.lag ?? 0) - (b.lag ?? 0) || order[a.role] - order[b.role])[0]
  if (!best) throw new QuorateError('EtcdUnreachable', 'no etcd member is reachable')
  const client = memberClient(best.endpoints[0] ?? '', options)
  try {
    const info = await writeSnapshotFile(path, (file) => client.snapshot((piece) => writeFileSync(file, piece)))
    return { ...info, member: best.name, hasQuorum: state.quorum.margin >= 0 }
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('SnapshotFailed', `cannot save a snapshot from member ${best.name}: ${describeMemberError(error)}`, {
      cause: error,
    })
  } finally {
    client.close()
  }
}

/** Replaces `path` with the snapshot that `write` writes to a file descriptor, but only if its checksum is right. */
export async function writeSnapshotFile(path: string, write: (file: number) => Promise<unknown>): Promise<SnapshotInfo> {
  // Saves to one path can overlap, also from several hosts, so each writes its own file. The last to finish wins.
  const partial = `${path}.${randomBytes(4).toString('hex')}.part`
  const file = openPartial(partial, path)
  try {
    try {
      await write(file)
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
    const info = readSnapshot(partial)
    renameSync(partial, path)
    syncDirectory(dirname(path))
    return info
  } finally {
    rmSync(partial, { force: true })
  }
}

function openPartial(partial: string, path: string): number {
  try {
    return openSync(partial, 'wx', 0o600)
  } catch (error) {
    throw new QuorateError('FileUnwritable', `cannot write ${path}: ${messageOf(error)}`, {
      remedy: 'Specify a file in a writable directory.',
      cause: error,
    })
  }
}

/**
 * Defragments one member at a time, and the leader last, because a member blocks during defragmentation. Calls `done` for each, and returns
 * the number of failures. During a NOSPACE alarm, it compacts first. The API servers cannot, because they coordinate compaction with a
 * write.
 */
export async function defragment(
  options: SurveyOptions,
  done: (member: string, outcome: { beforeBytes: number; afterBytes: number } | { fault: string }) => void,
): Promise<number> {
  const answers = await surveyMembers(options)
  const { members, alarms } = clusterStateOf(answers)
  const isFull = alarms.some(({ alarm }) => alarm === 'NOSPACE')
  const present = Math.max(...answers.map(({ status }) => status?.revision ?? 0))
  const order = members.filter(({ name }) => name !== '').toSorted(leaderLast)
  let failures = 0
  for (const [at, { name, endpoints, fault, dbSizeBytes: beforeBytes }] of order.entries()) {
    const client = memberClient(endpoints[0] ?? '', options)
    try {
      if (beforeBytes === undefined) throw new QuorateError('EtcdUnreachable', fault ?? 'the member is unreachable')
      // A member waits only for a compaction that was sent to it, and a revision can be compacted only once. Each member therefore gets its
      // own revision.
      if (isFull) await client.compact(present - (order.length - 1 - at))
      await client.defragment()
      done(name, { beforeBytes, afterBytes: (await client.status()).dbSizeBytes })
    } catch (error) {
      failures++
      done(name, { fault: describeMemberError(error) })
    } finally {
      client.close()
    }
  }
  return failures
}

function leaderLast(a: MemberState, b: MemberState): number {
  return Number(a.role === 'leader') - Number(b.role === 'leader')
}

/** Transfers leadership to the member with this name or ID, or else to the follower with the least lag. Returns both leaders' names. */
export async function moveLeader(target: string | undefined, options: SurveyOptions): Promise<{ from: string; to: string }> {
  const answers = await surveyMembers(options)
  const { members, quorum } = clusterStateOf(answers)
  const leader = members.find(({ role }) => role === 'leader')
  if (!leader) throw noLeader(quorum.margin)
  const followers = members.filter(({ role, healthy }) => role === 'follower' && healthy)
  const wanted = target === undefined ? undefined : hexId(findMember(membersOf(answers), target).id)
  const next = wanted === undefined ? followers.toSorted((a, b) => (a.lag ?? 0) - (b.lag ?? 0))[0] : members.find(({ id }) => id === wanted)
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
  const client = memberClient(leader.endpoints[0] ?? '', options)
  try {
    await client.moveLeader(String(BigInt(`0x${next.id}`)))
  } finally {
    client.close()
  }
  return { from: leader.name, to: next.name }
}

function noLeader(margin: number): QuorateError {
  return new QuorateError('NoQuorum', `etcd has no leader${margin < 0 ? ' because it has lost quorum' : ' at the moment'}`, {
    remedy: 'Run "quorate etcd status" to check the members. If most of them are lost for good, see "quorate etcd recover --help".',
  })
}

/** Disarms all alarms and returns them. etcd raises an alarm again if its cause persists. */
export async function disarm(options: SurveyOptions): Promise<readonly MemberAlarm[]> {
  const answers = await surveyMembers(options)
  if (!answers.some(({ status }) => status)) throw new QuorateError('EtcdUnreachable', 'no etcd member is reachable')
  const alarms = activeAlarms(answers)
  if (alarms.length === 0) return alarms
  const { members, quorum } = clusterStateOf(answers)
  // The request goes through Raft, so any healthy voting member can disarm the alarms of all members.
  const voters = members.filter(({ healthy, role }) => healthy && role !== 'learner')
  if (voters.length === 0) throw noLeader(quorum.margin)
  const errors: string[] = []
  for (const url of voters.flatMap(({ endpoints }) => endpoints)) {
    const client = memberClient(url, options)
    try {
      for (const alarm of alarms) await client.disarm(alarm)
      return alarms
    } catch (error) {
      errors.push(errorAt(url, error))
    } finally {
      client.close()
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

function membersOf(answers: readonly MemberResponse[]): EtcdMember[] {
  return answers.map(({ member }) => member)
}

/** Runs a membership change with a client for all healthy members. */
export async function changeMembers<T>(
  options: SurveyOptions,
  change: (members: EtcdMembers, known: readonly EtcdMember[]) => Promise<T>,
): Promise<T> {
  const answers = await surveyMembers(options)
  const state = clusterStateOf(answers)
  if (state.quorum.margin < 0) throw noLeader(state.quorum.margin)
  const endpoints = state.members.filter(({ healthy }) => healthy).flatMap((member) => member.endpoints)
  const { access, clock } = options
  const members = etcdMembers({ endpoints, clock, logger: silentLogger, ...(access.tls ? { tls: access.tls } : {}) })
  try {
    return await change(members, membersOf(answers))
  } finally {
    members.close()
  }
}
