import { describe, expect, it } from 'vitest'
import { quorumOf } from '../../../base/quorum.js'
import type { MemberState } from '../../etcd/cluster-state.js'
import { peerUrlOf } from '../../etcd/testdata/model/host.js'
import { situation } from '../../etcd/testdata/model/situations.js'
import { blocked, leaveCluster, planDeparture, removalBlockerOf } from './etcd-member.js'

/** Builds a cluster from a string such as "a b- c", where "-" marks an unhealthy member and "~" a learner. */
function cluster(text: string): Parameters<typeof removalBlockerOf>[0] {
  const members = text.split(' ').map(
    ([name, mark]): MemberState => ({
      id: name,
      name,
      endpoints: [],
      role: mark === '~' ? 'learner' : 'follower',
      healthy: mark !== '-',
    }),
  )
  const voters = members.filter(({ role }) => role !== 'learner')
  const healthy = voters.filter((member) => member.healthy).length
  const needed = quorumOf(voters.length)
  return { members, quorum: { voters: voters.length, needed, healthy, margin: healthy - needed } }
}

describe('removing an etcd member', () => {
  it.each([
    ['a', undefined],
    ['a b c', undefined],
    ['a b- c d e', undefined],
    ['a b', undefined],
    ['a b c- d~', 'etcd would lose quorum without this member because c is unhealthy'],
    ['a b- c', 'etcd would lose quorum without this member because b is unhealthy'],
    ['a b- c-', 'etcd has lost quorum (b, c are unhealthy), so no member can be removed'],
  ])('from %s: %s', (members, fault) => {
    expect(removalBlockerOf(cluster(members), 'a')).toBe(fault)
  })

  it('is allowed if that member is the unhealthy one', () => {
    expect(removalBlockerOf(cluster('a- b c'), 'a')).toBeUndefined()
  })
})

it('puts the lines of an error into one', () => {
  expect(blocked(new Error('no member:\n  a is down\n  b is down'))).toEqual({ keptBy: [], blocker: 'no member: a is down; b is down' })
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
    ['a stopped member without readable data', (s) => [s.off('abc'), s.damage('a')], 'a', { keptBy: [] }, []],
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

  it('does not count on a member that is down', async () => {
    const s = await situation({ members: 'abcd' })
    s.off('d')
    expect(await planDeparture(peerUrlOf('a'), s.on('a').survey)).toMatchObject({ keptBy: ['b', 'c'] })
  })

  it('counts on the members of a cluster whose database is full', async () => {
    const s = await situation()
    s.raise('a', 'NOSPACE')
    expect(await planDeparture(peerUrlOf('a'), s.on('a').survey)).toMatchObject({ keptBy: ['b', 'c'] })
  })

  it('does not count on a learner', async () => {
    const s = await situation({ members: 'a' })
    await s.interrupt('b', 'promote', (shell) => shell.rejoin(), { endpoints: 'a' })
    expect(await planDeparture(peerUrlOf('a'), s.on('a').survey)).toEqual({ keptBy: [] })
  })

  it('does not count on the others if they have no quorum after its removal', async () => {
    const s = await situation({ members: 'abcd' })
    await removeA(s)
    s.off('cd')
    expect(await planDeparture(peerUrlOf('a'), s.on('a').survey)).toEqual({ keptBy: [] })
  })

  it('does not count on a minority, even if it has a leader', async () => {
    const s = await situation({ members: 'abcd' })
    await removeA(s)
    const silent = () => ({ status: () => Promise.reject(new Error('timed out')) })
    const { survey } = s.patch(s.patch(s.on('a'), 'c', silent), 'd', silent)
    expect(await planDeparture(peerUrlOf('a'), survey)).toEqual({ keptBy: [] })
  })

  it('counts on no member if it knows neither its data nor the others', async () => {
    const s = await situation()
    s.off('abc')
    expect(await planDeparture(peerUrlOf('a'), s.on('a', { endpoints: 'a' }).survey)).toEqual({ keptBy: [] })
  })

  it('does not count on a successor, whose members have other IDs than those in its data', async () => {
    const s = await situation()
    await s.recoverOnC({ othersReturn: false })
    await s.rejoin('b', 'c')
    expect(await planDeparture(peerUrlOf('a'), s.on('a').survey)).toEqual({ keptBy: [] })
  })

  it('is blocked if the only member that responds returns no list', async () => {
    const s = await situation()
    s.off('bc')
    const reject = () => Promise.reject(new Error('rejected'))
    const { survey } = s.patch(s.on('a'), 'a', () => ({ view: reject, members: reject }))
    expect(await planDeparture(peerUrlOf('a'), survey)).toEqual(blockedBy(/^no etcd member is reachable/))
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
