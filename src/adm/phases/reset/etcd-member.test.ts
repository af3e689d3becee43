import { describe, expect, it } from 'vitest'
import { quorumOf } from '../../../base/quorum.js'
import type { MemberState } from '../../etcd/cluster-state.js'
import { peerUrlOf } from '../../etcd/testdata/model/host.js'
import { situation } from '../../etcd/testdata/model/situations.js'
import { leaveCluster, planDeparture, removalBlockerOf } from './etcd-member.js'

/** Builds a cluster from a string such as "a b- c", where "-" marks an unhealthy member. */
function cluster(text: string): Parameters<typeof removalBlockerOf>[0] {
  const members = text
    .split(' ')
    .map((word): MemberState => ({ id: word, name: word.replace('-', ''), endpoints: [], role: 'follower', healthy: !word.endsWith('-') }))
  const healthy = members.filter((member) => member.healthy).length
  const needed = quorumOf(members.length)
  return { members, quorum: { voters: members.length, needed, healthy, margin: healthy - needed } }
}

describe('removing an etcd member', () => {
  it.each([
    ['a', undefined],
    ['a b c', undefined],
    ['a b- c d e', undefined],
    ['a b', undefined],
    ['a b- c', 'etcd would lose quorum without this member because b is unhealthy'],
    ['a b- c-', 'etcd has lost quorum (b, c are unhealthy), so no member can be removed'],
  ])('from %s: %s', (members, fault) => {
    expect(removalBlockerOf(cluster(members), 'a')).toBe(fault)
  })

  it('is allowed if that member is the unhealthy one', () => {
    expect(removalBlockerOf(cluster('a- b c'), 'a')).toBeUndefined()
  })
})

describe('leaving the current cluster', () => {
  const blockedBy = (text: RegExp) => ({ keptBy: [], blocker: expect.stringMatching(text) })
  const removeA = (s) => leaveCluster(peerUrlOf('a'), s.on('a').survey).then(() => s.off('a'))

  it.each([
    ['a running member', () => undefined, 'a', { keptBy: ['b', 'c'] }, ['remove a']],
    ['a stopped member', (s) => s.off('a'), 'a', { keptBy: ['b', 'c'] }, ['remove a']],
    ['a member that was already removed', removeA, 'a', { keptBy: ['b', 'c'] }, []],
    ['a member with unreadable data', (s) => [s.off('b'), s.damage('b')], 'b', { keptBy: [] }, ['remove b']],
    ['a member of a corrupt cluster', (s) => s.raise('a', 'CORRUPT', 'b'), 'a', { keptBy: [] }, ['remove a']],
    ['a member that the others need', (s) => s.off('b'), 'a', blockedBy(/would lose quorum/), []],
    ['the last running member', (s) => s.off('bc'), 'a', blockedBy(/has lost quorum/), []],
    ['a member of a silent cluster', (s) => s.off('abc'), 'a', blockedBy(/^no etcd member is reachable.*$/), []],
    ['a removed member whose cluster has no quorum', (s) => removeA(s).then(() => s.off('b')), 'a', { keptBy: [] }, []],
    ['the only member', (s) => s.recoverOnC(), 'c', { keptBy: [] }, []],
    ['the only member, which is stopped', (s) => s.recoverOnC({ othersReturn: false }).then(() => s.off('c')), 'c', { keptBy: [] }, []],
    ['a fenced member', (s) => s.recoverOnC(), 'a', { keptBy: [] }, []],
    ['a replaced member that is stopped', (s) => s.recoverOnC({ othersReturn: false }), 'a', { keptBy: [] }, []],
    ['a fenced member with the only reachable data', (s) => s.recoverOnC().then(() => s.off('c')), 'a', blockedBy(/^.*fenced.*$/), []],
  ])('as %s', async (_, prepare, host, outcome, changes) => {
    const s = await situation()
    await prepare(s)
    const shell = s.on(host)
    expect([await planDeparture(peerUrlOf(host), shell.survey), shell.changes]).toMatchObject([outcome, []])
    expect([await leaveCluster(peerUrlOf(host), shell.survey), shell.changes]).toEqual([outcome, changes])
  })

  it('does not count on the others if the removal fails', async () => {
    const shell = (await situation()).on('a', { gate: () => Promise.reject(new Error('etcdserver: unhealthy cluster')) })
    expect(await leaveCluster(peerUrlOf('a'), shell.survey)).toEqual(blockedBy(/unhealthy cluster/))
  })

  it('takes one shared ID for no proof, because a restore with etcdctl can repeat it', async () => {
    const s = await situation()
    await removeA(s)
    await leaveCluster(peerUrlOf('b'), s.on('b').survey)
    expect(await leaveCluster(peerUrlOf('a'), s.on('a').survey)).toEqual({ keptBy: [] })
  })
})
